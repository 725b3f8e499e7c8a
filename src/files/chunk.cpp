#include "src/files/chunk.hpp"

#include <sodium.h>
#include <zstd.h>

#include <algorithm>
#include <memory>

#include "hansa/types/ids.hpp"
#include "messages/transfers.hpp"
#include "src/files/buffer.hpp"

namespace hansa::staging {
namespace {

constexpr int compression_level = 3;

struct FreeContext {
  void operator()(ZSTD_CCtx* context) const { ZSTD_freeCCtx(context); }
  void operator()(ZSTD_DCtx* context) const { ZSTD_freeDCtx(context); }
};

Error bad_frame(const ContentHash& hash, const Reason& what) {
  return corrupt({ReasonCode::chunk_invalid, {{"hash", to_hex(hash)}, {"why", what}}});
}

// What the frame says that it holds, or the most that it may when it does not say; 0 for a frame that is none.
Result<std::size_t> room_for(const ContentHash& hash, std::string_view zstd) {
  const auto frame_bytes = ZSTD_findFrameCompressedSize(zstd.data(), zstd.size());
  if (ZSTD_isError(frame_bytes) || frame_bytes != zstd.size()) return bad_frame(hash, ReasonCode::chunk_not_a_frame);
  const auto claimed = ZSTD_getFrameContentSize(zstd.data(), zstd.size());
  if (claimed == ZSTD_CONTENTSIZE_ERROR) return bad_frame(hash, ReasonCode::chunk_not_a_frame);
  if (claimed == ZSTD_CONTENTSIZE_UNKNOWN) return static_cast<std::size_t>(chunk_bytes_max);
  if (claimed > chunk_bytes_max) return bad_frame(hash, ReasonCode::chunk_unpacks_too_large);
  return static_cast<std::size_t>(claimed);
}

// Checks the frame's own checksum if it has one.
Result<std::string> unpack_frame(const ContentHash& hash, std::string_view zstd) {
  const auto room = room_for(hash, zstd);
  if (!room.ok()) return room.error();
  thread_local const std::unique_ptr<ZSTD_DCtx, FreeContext> context(ZSTD_createDCtx());
  std::string bytes;
  resize_to_fill(bytes, *room);
  const auto size = ZSTD_decompressDCtx(context.get(), bytes.data(), bytes.size(), zstd.data(), zstd.size());
  if (ZSTD_isError(size))
    return bad_frame(hash, {ReasonCode::chunk_not_unpacked, {{"error", ZSTD_getErrorName(size)}}});
  bytes.resize(size);
  return bytes;
}

// RFC 8878, 3.1.1.1.1: bit 2 of the frame header descriptor, which follows the magic number.
bool has_checksum(std::string_view zstd) {
  return zstd.size() > 4 && (static_cast<unsigned char>(zstd[4]) & 4) != 0;
}

// Of those that are whole chunks, where two or more can be hashed side by side; else none.
std::array<std::optional<ContentHash>, hash_lanes> hashes_in_lanes(std::span<const Result<std::string>> chunks) {
  const auto is_whole = [](const auto& bytes) { return bytes.ok() && bytes->size() == chunk_bytes_max; };
  if (chunks.size() > hash_lanes || std::count_if(chunks.begin(), chunks.end(), is_whole) < 2) return {};
  std::array<std::string_view, hash_lanes> messages;
  messages.fill(**std::find_if(chunks.begin(), chunks.end(), is_whole));
  for (std::size_t i = 0; i < chunks.size(); ++i) {
    if (is_whole(chunks[i])) messages[i] = *chunks[i];
  }
  const auto hashes = hash_side_by_side(messages);
  std::array<std::optional<ContentHash>, hash_lanes> found;
  for (std::size_t i = 0; hashes && i < chunks.size(); ++i) {
    if (is_whole(chunks[i])) found[i] = (*hashes)[i];
  }
  return found;
}

}  // namespace

ContentHash chunk_hash(std::string_view bytes) {
  // Before it, libsodium hashes with its slowest code. Hashing needs nothing else of it.
  [[maybe_unused]] static const int fast = sodium_init();
  ContentHash hash;
  crypto_generichash(hash.bytes.data(), hash.bytes.size(), reinterpret_cast<const unsigned char*>(bytes.data()),
                     bytes.size(), nullptr, 0);
  return hash;
}

std::string seal_chunk(std::string_view bytes) {
  thread_local const std::unique_ptr<ZSTD_CCtx, FreeContext> context(ZSTD_createCCtx());
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_compressionLevel, compression_level);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1);
  std::string frame;
  resize_to_fill(frame, ZSTD_compressBound(bytes.size()));
  frame.resize(ZSTD_compress2(context.get(), frame.data(), frame.size(), bytes.data(), bytes.size()));
  return frame;
}

Result<std::string> open_chunk(const ContentHash& hash, std::string_view zstd) {
  return std::move(open_chunks(std::array{SealedChunk{hash, zstd}}).front());
}

std::vector<Result<std::string>> open_chunks(std::span<const SealedChunk> chunks) {
  std::vector<Result<std::string>> opened;
  for (const auto& chunk : chunks) opened.push_back(unpack_frame(chunk.hash, chunk.zstd));
  const auto quick = hashes_in_lanes(opened);
  for (std::size_t i = 0; i < chunks.size(); ++i) {
    const auto& hash = chunks[i].hash;
    if (!opened[i].ok() || (i < quick.size() && quick[i] == hash)) continue;
    if (chunk_hash(*opened[i]) != hash) opened[i] = bad_frame(hash, ReasonCode::chunk_hash_differs);
  }
  return opened;
}

bool opens_quicker_with_others(std::string_view zstd) {
  return has_hash_lanes() && ZSTD_getFrameContentSize(zstd.data(), zstd.size()) == chunk_bytes_max;
}

Result<std::string> reopen_chunk(const ContentHash& hash, std::string_view zstd) {
  return has_checksum(zstd) ? unpack_frame(hash, zstd) : open_chunk(hash, zstd);
}

}  // namespace hansa::staging
