// ChunkReceiver: sends the requests of Downloads, verifies and stores arriving chunks, and tells their listeners.
//
// Threading: on_data() from any thread; all else from the loop.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <vector>

#include "protocol/wire/bulk_messages.hpp"
#include "src/site/staging/context.hpp"
#include "src/site/staging/transfer/chunk_listener.hpp"
#include "src/site/staging/transfer/downloads.hpp"

namespace hansa::staging {

class ChunkReceiver {
 public:
  using ListenerOf = std::function<ChunkListener&(const TransferKey&)>;

  ChunkReceiver(const Context& context, Downloads& downloads, ListenerOf listener_of)
      : context_(context), downloads_(downloads), listener_of_(std::move(listener_of)) {}

  void on_data(const SiteName& from, ChunkData data);
  void on_missing(const SiteName& from, const ChunkMissing& missing);
  // Sends the requests that are due, and returns the time of the next call.
  Instant tick(Instant now);

 private:
  struct Fetched {
    SiteName from;
    std::shared_ptr<ChunkData> data;
    std::size_t readers = 0;
  };

  void take(const SiteName& from, const std::shared_ptr<ChunkData>& data);
  std::size_t readers_of(const PeerChunk& chunk) const;
  Instant store_gathered(Instant now);
  void store(std::vector<Fetched> fetched);
  void tell_arrived(const PeerChunk& chunk, std::size_t bytes);
  void ask_again(const PeerChunk& chunk);
  void ask_later(const PeerChunk& chunk, const Error& why);

  const Context& context_;
  Downloads& downloads_;
  const ListenerOf listener_of_;
  std::atomic<std::uint64_t> queued_bytes_{0};  // of chunks that came and wait to be stored
  std::vector<Fetched> gathered_;               // full-size chunks, which are faster to hash together
  Instant gathered_since_;
};

}  // namespace hansa::staging
