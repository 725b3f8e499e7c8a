#include "src/site/staging/transfer/bulk_lane.hpp"

#include "protocol/wire/codec.hpp"
#include "src/site/staging/transfer/downloads.hpp"

namespace hansa {
namespace {

Haste haste_of_bulk(const BulkMessage& message) {
  const auto by_size = [](const std::string& bytes) {
    return bytes.size() > staging::small_chunk_bytes_max ? Haste::background : Haste::ordinary;
  };
  if (const auto* chunk = std::get_if<ChunkData>(&message)) return by_size(chunk->zstd);
  if (const auto* file = std::get_if<FileData>(&message)) return by_size(file->zstd);
  const bool asks_for_files = std::holds_alternative<ChunkGet>(message) || std::holds_alternative<VolumeGet>(message) ||
                              std::holds_alternative<FileGet>(message);
  return asks_for_files ? Haste::ordinary : Haste::urgent;
}

}  // namespace

bool BulkLane::send(const SiteName& to, BulkMessage message) {
  const auto haste = haste_of_bulk(message);
  return transport_ &&
         transport_->send(to, Lane::bulk, encode_frame(spoken_versions.oldest, std::move(message)), haste);
}

}  // namespace hansa
