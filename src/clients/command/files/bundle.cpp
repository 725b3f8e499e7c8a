#include "src/clients/command/files/bundle.hpp"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <nlohmann/json.hpp>
#include <set>
#include <system_error>
#include <thread>

#include "hansa/types/translation.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_manifest.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/files/chunk.hpp"
#include "src/files/inputs/pack_inputs.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t hashes_per_question = 20'000;

// Each answer waits for the daemon's disk, which syncs what came meanwhile as one. Large chunks keep it busy with few.
std::size_t connections_for(const Manifest& manifest, std::size_t chunks) {
  constexpr std::uint64_t small_bytes = 256u << 10;
  return manifest.size_bytes() < chunks * small_bytes ? 16 : 4;
}

Result<std::vector<ContentHash>> ask_missing(Daemon& daemon, const std::vector<ContentHash>& hashes) {
  auto list = nlohmann::ordered_json::array();
  for (const auto& hash : hashes) list.push_back(to_hex(hash));
  const nlohmann::ordered_json question{{"hashes", std::move(list)}};
  const auto reply = daemon.ask({.method = "POST", .target = "/v1/chunks/missing", .json = &question});
  if (!reply) return reply.error();
  const auto json = nlohmann::json::parse(reply->body, nullptr, false);
  std::vector<ContentHash> missing;
  if (!json.is_object() || !json.contains("missing"))
    return internal_error(
        tr("the daemon's answer can't be read: check with hansa version that hansa and hansad have the same version"));
  for (const auto& item : json["missing"]) {
    auto hash = parse_hash(item.is_string() ? item.get<std::string>() : "");
    if (!hash) return hash.error();
    missing.push_back(*hash);
  }
  return missing;
}

Status send_chunk(Daemon& daemon, const ContentHash& hash, const staging::PackedChunks& chunks) {
  const auto bytes = chunks.read(hash);
  if (!bytes) return bytes.error();
  const auto sealed = staging::seal_chunk(*bytes);
  const auto sent = daemon.ask(
      {.method = "PUT", .target = "/v1/chunks/" + to_hex(hash), .body = sealed, .content_type = "application/zstd"});
  return sent ? success() : Status(sent.error());
}

// Over several connections: each answer waits for the daemon's disk. What another one can't send is left to this one,
// which then can, or says why not.
Status send_chunks(Daemon& daemon, const std::vector<ContentHash>& hashes, const staging::PackedChunks& chunks,
                   std::size_t connections) {
  std::atomic<std::size_t> next = 0;
  std::mutex mutex;
  std::vector<ContentHash> left;
  const auto help = [&] {
    Daemon connection(daemon.address());
    for (auto i = next++; i < hashes.size(); i = next++) {
      if (send_chunk(connection, hashes[i], chunks)) continue;
      const std::lock_guard lock(mutex);
      return left.push_back(hashes[i]);
    }
  };
  std::vector<std::jthread> helpers;
  try {
    while (helpers.size() + 1 < std::min(connections, hashes.size()))
      helpers.emplace_back(named_thread("upload", help));
  } catch (const std::system_error&) {  // this user may have no more threads
  }
  Status sent = success();
  for (auto i = next++; sent && i < hashes.size(); i = next++) sent = send_chunk(daemon, hashes[i], chunks);
  if (!sent) next = hashes.size();
  helpers.clear();
  for (std::size_t i = 0; sent && i < left.size(); ++i) sent = send_chunk(daemon, left[i], chunks);
  return sent;
}

}  // namespace

nlohmann::ordered_json Bundle::json() const {
  auto json = gateway::manifest_json(manifest);
  json.erase("size_bytes");
  return json;
}

Status upload(Daemon& daemon, const Bundle& bundle) {
  std::set<ContentHash> distinct;
  for (const auto& entry : bundle.manifest.entries) {
    for (const auto& hash : bundle.manifest.stored_chunks(entry)) distinct.insert(hash);
  }
  const std::vector<ContentHash> hashes(distinct.begin(), distinct.end());
  const staging::PackedChunks chunks(bundle.base, bundle.manifest, bundle.followed);
  const auto connections = connections_for(bundle.manifest, hashes.size());
  for (std::size_t at = 0; at < hashes.size(); at += hashes_per_question) {
    const auto end = std::min(hashes.size(), at + hashes_per_question);
    const auto missing = ask_missing(
        daemon, {hashes.begin() + static_cast<std::ptrdiff_t>(at), hashes.begin() + static_cast<std::ptrdiff_t>(end)});
    if (!missing) return missing.error();
    if (auto sent = send_chunks(daemon, *missing, chunks, connections); !sent) return sent;
  }
  return success();
}

}  // namespace hansa::client
