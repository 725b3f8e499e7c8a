#include "src/site/staging/results/recollect.hpp"

#include <algorithm>

#include "protocol/wire/codec.hpp"
#include "src/files/chunk.hpp"
#include "src/files/inputs/pack_inputs.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/run_files/run_stream.hpp"
#include "src/site/staging/store/holders.hpp"

namespace hansa::staging {
namespace {

class WantedChunks final : public ChunkSink {
 public:
  WantedChunks(ChunkStore& chunks, const std::vector<ContentHash>& wanted) : chunks_(chunks), wanted_(wanted) {}

  Status put(const ContentHash& hash, std::string_view bytes) override {
    return std::binary_search(wanted_.begin(), wanted_.end(), hash) ? chunks_.put_bytes(hash, bytes) : success();
  }

 private:
  ChunkStore& chunks_;
  const std::vector<ContentHash>& wanted_;
};

}  // namespace

void Recollector::recollect(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  if (incomplete_.contains(run)) return;
  const auto encoded = collected_.get_encoded(collected_holder(run));
  const auto manifest = encoded.ok() ? decode<Manifest>(*encoded) : Result<Manifest>(encoded.error());
  if (!manifest.ok()) return;
  const auto own = chunk_hash(*encoded);
  const bool has_list = chunks_.has(own) || chunks_.put_bytes(own, *encoded).ok();
  const auto missing = chunks_.missing(chunks_of(*manifest));
  if (!missing.empty()) store_missing(run, *manifest, missing);
  if (!has_list || !chunks_.missing(missing).empty()) incomplete_.insert(run);
}

void Recollector::store_missing(const RunKey& run, const Manifest& manifest, const std::vector<ContentHash>& missing) {
  WantedChunks wanted(chunks_, missing);
  for (const auto stream : {LogStream::out, LogStream::err}) {
    ManifestEntry entry{.path = std::string(stream == LogStream::out ? stdout_entry : stderr_entry)};
    const auto file = open_stream(folders_, run, stream);
    if (file.ok()) static_cast<void>(pack_file(file->get(), entry, wanted));  // even a partial read may help
  }
  const auto folder = folders_.folder_of(run);
  if (!folder.ok() || folder->empty()) return;
  const PackedChunks files(*folder, manifest);
  for (const auto& hash : missing) {
    const auto bytes = files.read(hash);
    if (bytes.ok()) static_cast<void>(wanted.put(hash, *bytes));
  }
}

void Recollector::forget(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  incomplete_.erase(run);
}

}  // namespace hansa::staging
