#include "src/clients/command/files/results.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "src/api/json/json_manifest.hpp"
#include "src/clients/command/jobs/job_numbers.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/files/chunk.hpp"
#include "src/files/glob.hpp"
#include "src/files/paths.hpp"
#include "src/files/stream_path.hpp"
#include "src/files/unpack.hpp"

namespace hansa::client {
namespace {

bool lies_below(const std::string& folder, const std::string& path) {
  return path.starts_with(folder) && path.size() > folder.size() && path[folder.size()] == '/';
}

bool is_free(const Manifest& manifest, const std::string& place) {
  return std::none_of(manifest.entries.begin(), manifest.entries.end(), [&](const ManifestEntry& entry) {
    const bool in_the_way = entry.kind != EntryKind::folder && lies_below(entry.path, place);
    return entry.path == place || lies_below(place, entry.path) || in_the_way;
  });
}

struct NamedStream {
  std::string_view entry;
  std::string pattern;  // from --output or --error; may be empty
  std::string otherwise;
};

// Renames a log in the manifest by the user's pattern, but never over a file that the job left. If the name is taken or
// the pattern is invalid, the log gets the default name. If that is taken too, the log is not renamed.
std::string name_stream(Manifest& manifest, const NamedStream& stream, const nlohmann::json& job,
                        const std::string& folder) {
  const auto entry = std::find_if(manifest.entries.begin(), manifest.entries.end(),
                                  [&](const ManifestEntry& e) { return e.path == stream.entry; });
  if (entry == manifest.entries.end()) return {};
  const auto& pattern = stream.pattern.empty() ? stream.otherwise : stream.pattern;
  const auto place = staging::place_of_stream(expand_file_name(pattern, job));
  if (place && place->empty()) {
    manifest.entries.erase(entry);
    return {};
  }
  const bool is_taken = place && !folder.empty() && staging::is_taken(folder, *place);
  if (place && is_free(manifest, *place) && !is_taken) {
    entry->path = *place;
  } else if (is_free(manifest, stream.otherwise)) {
    entry->path = stream.otherwise;
  }
  return entry->path;
}

}  // namespace

Result<std::string> DaemonChunks::read(const ContentHash& hash) {
  const auto reply = daemon_.ask({.target = "/v1/jobs/" + escape(job_) + "/chunks/" + to_hex(hash)});
  if (!reply) return reply.error();
  return staging::open_chunk(hash, reply->body);
}

StreamNames name_streams(Manifest& manifest, const StreamNames& patterns, const nlohmann::json& job,
                         const std::string& folder) {
  StreamNames names;
  names.out = name_stream(manifest, {staging::stdout_entry, patterns.out, "stdout"}, job, folder);
  names.err = name_stream(manifest, {staging::stderr_entry, patterns.err, "stderr"}, job, folder);
  return names;
}

Status keep_only(Manifest& manifest, const std::vector<std::string>& patterns) {
  std::vector<staging::Glob> globs;
  for (const auto& pattern : patterns) {
    auto glob = staging::Glob::parse(pattern);
    if (!glob) return usage_error(tr("--only: {}", glob.error().text));
    globs.push_back(std::move(*glob));
  }
  if (globs.empty()) return success();
  std::erase_if(manifest.entries, [&](const ManifestEntry& entry) {
    return std::none_of(globs.begin(), globs.end(),
                        [&](const staging::Glob& glob) { return glob.matches(entry.path); });
  });
  return success();
}

std::vector<std::string> unmatched(const Manifest& manifest, const std::vector<std::string>& patterns) {
  std::vector<std::string> left;
  for (const auto& pattern : patterns) {
    const auto glob = staging::Glob::parse(pattern);
    const bool matches = glob && std::any_of(manifest.entries.begin(), manifest.entries.end(),
                                             [&](const ManifestEntry& entry) { return glob->matches(entry.path); });
    if (!matches) left.push_back(pattern);
  }
  return left;
}

Result<ResultFiles> results_at_home(Daemon& daemon, const nlohmann::json& job, const FetchSelection& wish) {
  const auto target = "/v1/jobs/" + escape(text_of(job, "id")) + "/outputs";
  auto reply = daemon.ask({.target = target});
  const bool is_latest = !reply && reply.error().kind == ErrorKind::refused && number_of(job, "epoch") > 0;
  if (is_latest) reply = daemon.ask({.target = target + "?latest=1"});
  if (!reply) return reply.error();
  const auto json = nlohmann::json::parse(reply->body, nullptr, false);
  if (wish.deleted && !json.contains("deleted"))
    return ResultFiles{.remarks = {tr("the job deleted no files, or they are no longer kept")}};
  auto manifest = gateway::read_manifest(wish.deleted ? json["deleted"] : json);
  if (!manifest) return manifest.error();
  name_streams(*manifest, {text_of(json, "stdout_path"), text_of(json, "stderr_path")}, job, wish.folder);
  if (auto kept = keep_only(*manifest, wish.only); !kept) return kept.error();
  ResultFiles files{.is_latest = is_latest};
  files.manifest = std::move(*manifest);
  return files;
}

Result<Fetched> bring(Daemon& daemon, const nlohmann::json& job, const ResultFiles& files, const std::string& folder) {
  const auto id = text_of(job, "id");
  if (files.at_host) return bring_from_host(daemon, id, files, folder);
  DaemonChunks chunks(daemon, id);
  staging::UnpackOptions options;
  options.use = staging::BundleUse::outputs;
  options.limits.bytes_max = std::uint64_t{1} << 50;
  options.limits.entries_max = 65'536;
  std::vector<staging::Refused> left_out;
  options.left_out = &left_out;
  if (auto written = staging::unpack(files.manifest, folder, chunks, options); !written) return written.error();
  Fetched fetched;
  for (const auto& one : left_out) fetched.left_out.push_back(to_local_text(one.why));
  for (const auto& entry : files.manifest.entries) fetched.files += entry.kind == EntryKind::file;
  fetched.bytes = files.manifest.size_bytes();
  return fetched;
}

}  // namespace hansa::client
