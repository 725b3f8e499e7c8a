// The chunk store as the packer's sink and the unpacker's source; both end early when their operation is dropped.
#pragma once

#include <functional>

#include "messages/transfers.hpp"
#include "src/files/pack.hpp"
#include "src/files/unpack.hpp"
#include "src/site/staging/context.hpp"
#include "src/site/staging/operations.hpp"
#include "src/site/staging/store/chunk_store.hpp"

namespace hansa::staging {

class StoreSink final : public ChunkSink {
 public:
  StoreSink(ChunkStore& chunks, const Operation& op) : chunks_(chunks), op_(op) {}

  Status put(const ContentHash& hash, std::string_view bytes) override {
    if (op_.cancelled) return internal_error(ReasonCode::transfer_cancelled);
    auto stored = chunks_.put_bytes(hash, bytes);
    const bool fails_for_good =
        !stored.ok() && stored.error().kind == ErrorKind::internal && op_.disk_failures >= disk_failures_max;
    if (!fails_for_good) return stored;
    return refusal(quoting(ReasonCode::file_not_stored, "error", reason_of(stored.error())));
  }

 private:
  ChunkStore& chunks_;
  const Operation& op_;
};

class StoreSource final : public ChunkSource {
 public:
  // Gives only chunks that are present for `site`, which named them. `read` is told of each chunk that was.
  StoreSource(const Context& context, SiteName site, const Operation& op, std::function<void(const ContentHash&)> read)
      : context_(context), site_(std::move(site)), op_(op), read_(std::move(read)) {}

  Result<std::string> read(const ContentHash& hash) override {
    if (op_.cancelled) return internal_error(ReasonCode::transfer_cancelled);
    if (!context_.missing_for(site_, {hash}).empty())
      return not_found({ReasonCode::chunk_missing, {{"chunk", to_hex(hash)}}});
    auto bytes = context_.chunks.read(hash);
    if (bytes.ok()) read_(hash);
    return bytes;
  }

 private:
  const Context& context_;
  const SiteName site_;
  const Operation& op_;
  const std::function<void(const ContentHash&)> read_;
};

}  // namespace hansa::staging
