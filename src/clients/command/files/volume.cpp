#include "src/clients/command/files/volume.hpp"

#include <cstdlib>
#include <filesystem>
#include <future>
#include <utility>

#include "src/base/os/thread_name.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/files/chunk.hpp"
#include "src/files/volumes/known_chunks.hpp"

namespace hansa::client {
namespace {

// The file that caches a folder's chunk hashes. Empty if they are not cached, as for an image.
std::filesystem::path known_chunks_file(const staging::VolumeSource& source) {
  const auto cache = users_cache_folder();
  if (source.kind == VolumeKind::image || cache.empty()) return {};
  return staging::known_chunks_path(cache, source.folder);
}

// Sends one batch of chunks while the next is read.
class VolumeUpload final : public staging::ChunkSink {
 public:
  explicit VolumeUpload(Daemon& daemon) : daemon_(daemon) {}

  Status put(const ContentHash& hash, std::string_view bytes) override {
    constexpr std::size_t batch_chunks = 512;
    batch_.emplace(to_hex(hash), bytes);
    bytes_ += bytes.size();
    if (bytes_ < 2 * chunk_bytes_max && batch_.size() < batch_chunks) return success();
    if (auto sent = wait(); !sent) return sent;
    in_flight_ = std::exchange(batch_, {});
    bytes_ = 0;
    sending_ = std::async(named_thread("volume upload", [this] { return send(in_flight_); }));
    return success();
  }

  Status finish() {
    const auto sent = wait();
    return sent ? send(batch_) : sent;
  }

 private:
  using Batch = std::map<std::string, std::string>;  // each chunk's bytes by its hash

  Status wait() { return sending_.valid() ? sending_.get() : success(); }

  Status send(const Batch& batch) {
    nlohmann::ordered_json question{{"hashes", nlohmann::ordered_json::array()}};
    for (const auto& chunk : batch) question["hashes"].push_back(chunk.first);
    const auto reply = daemon_.ask({.method = "POST", .target = "/v1/volumes/chunks/missing", .json = &question});
    const auto answer = reply ? parse_answer(reply->body) : reply.error();
    if (!answer) return answer.error();
    for (const auto& hash : list_of(*answer, "missing")) {
      const auto chunk = batch.find(hash.is_string() ? hash.get<std::string>() : "");
      if (chunk == batch.end()) continue;
      const auto frame = staging::seal_chunk(chunk->second);
      const auto sent = daemon_.ask({.method = "PUT",
                                     .target = "/v1/volumes/chunks/" + chunk->first,
                                     .body = frame,
                                     .content_type = "application/zstd"});
      if (!sent) return sent.error();
    }
    return success();
  }

  Daemon& daemon_;
  Batch batch_;
  std::size_t bytes_ = 0;
  Batch in_flight_;
  std::future<Status> sending_;  // declared last, so that its destructor joins the thread before the batches go
};

Result<Volume> ask_for_volume(Daemon& daemon, std::string_view method, const ContentHash& hash) {
  const auto reply = daemon.ask({.method = method, .target = "/v1/volumes/" + to_hex(hash)});
  const auto answer = reply ? parse_answer(reply->body) : reply.error();
  if (!answer) return answer.error();
  return Volume{.hash = hash,
                .bytes = static_cast<std::uint64_t>(number_of(*answer, "bytes")),
                .files = static_cast<std::uint64_t>(number_of(*answer, "files"))};
}

Result<Volume> pack_and_send(Daemon& daemon, const staging::VolumeSource& source, staging::KnownChunks& known) {
  const auto limits = ask_volume_limits(daemon);
  if (!limits) return limits.error();
  VolumeUpload sink(daemon);
  const auto hash = staging::pack_volume(source, *limits, sink, known);
  if (!hash) return hash.error();
  if (auto sent = sink.finish(); !sent) return sent.error();
  return ask_for_volume(daemon, "PUT", *hash);
}

}  // namespace

std::string users_cache_folder() {
  if (const char* cache = std::getenv("XDG_CACHE_HOME"); cache != nullptr && cache[0] == '/') return cache;
  const char* home = std::getenv("HOME");
  return home != nullptr ? home + std::string("/.cache") : "";
}

Result<Volume> send_volume(Daemon& daemon, const staging::VolumeSource& source) {
  const auto file = known_chunks_file(source);
  auto known = staging::load_known_chunks(file);
  auto volume = pack_and_send(daemon, source, known);
  if (!volume && volume.error().kind == ErrorKind::not_found) {  // the daemon has lost chunks of the last upload
    known.clear();
    volume = pack_and_send(daemon, source, known);
  }
  if (!volume) return volume;
  staging::save_known_chunks(file, known);
  volume->kind = source.kind;
  return volume;
}

void forget_chunks_of(const staging::VolumeSource& source) {
  std::error_code ignored;
  std::filesystem::remove(known_chunks_file(source), ignored);
}

Result<staging::VolumeLimits> ask_volume_limits(Daemon& daemon) {
  const auto reply = daemon.ask({.target = "/v1/volumes"});
  const auto answer = reply ? parse_answer(reply->body) : reply.error();
  if (!answer) return answer.error();
  return staging::VolumeLimits{static_cast<std::uint64_t>(number_of(*answer, "bytes_max")),
                               static_cast<std::uint64_t>(number_of(*answer, "files_max"))};
}

Result<Volume> find_volume(Daemon& daemon, const ContentHash& hash) {
  return ask_for_volume(daemon, "GET", hash);
}

}  // namespace hansa::client
