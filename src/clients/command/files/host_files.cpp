// Which files of a run its host has, for `hansa fetch` of a job that runs, and for what was not collected.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/json/json_run_files.hpp"
#include "src/clients/command/files/results.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t pages_max = 20'000;  // stops a faulty host from listing for ever

struct HostListing {
  ResultFiles files;
  StreamNames patterns;
  std::size_t inputs_left = 0;
};

std::string query_of(const FetchSelection& wish) {
  std::string query = wish.from_host ? "?results=0" : "?results=1";
  for (const auto& pattern : wish.only) query += "&only=" + escape(pattern);
  return query;
}

bool is_untouched_input(const nlohmann::json& file, double started_s) {
  return flag_of(file, "is_input") && number_of(file, "changed_ns") < started_s * 1e9;
}

// A name that is not UTF-8 is written with escapes.
void add_file(const nlohmann::json& file, ResultFiles& files) {
  const auto raw = gateway::unescape_path(text_of(file, "path")).value_or("");
  ManifestEntry entry{.path = is_utf8(raw) ? raw : text_of(file, "path")};
  const auto named = staging::in_quotes(entry.path);
  if (auto plain = staging::check_path(entry.path, 4'096); !plain) {
    files.remarks.push_back(tr("{} can't be written here: {}", named, plain.error().text));
    return;
  }
  const auto kind = text_of(file, "kind");
  if (kind == "other") {
    files.remarks.push_back(tr("{} is a pipe, a socket or a device, which can't be fetched", named));
    return;
  }
  if (entry.path != raw) files.host_paths[entry.path] = raw;
  entry.kind = kind == "folder" ? EntryKind::folder : kind == "link" ? EntryKind::link : EntryKind::file;
  entry.mode = static_cast<std::uint32_t>(std::strtoul(text_of(file, "mode").c_str(), nullptr, 8)) & 0777;
  entry.target = gateway::unescape_path(text_of(file, "target")).value_or("");
  if (entry.kind == EntryKind::file) entry.size_bytes = file.value("size_bytes", std::uint64_t{0});
  if (file.contains("modified_ns")) entry.modified_ns = file.value("modified_ns", std::int64_t{0});
  files.manifest.entries.push_back(std::move(entry));
}

// Returns the cursor of the next page, or an empty text after the last page.
std::string add_page(const nlohmann::json& page, bool all_inputs, double started_s, HostListing& listing) {
  for (const auto& file : list_of(page, "files")) {
    if (!all_inputs && is_untouched_input(file, started_s)) {
      ++listing.inputs_left;
    } else {
      add_file(file, listing.files);
    }
  }
  for (const auto& problem : list_of(page, "problems")) {
    if (problem.is_string()) listing.files.remarks.push_back(problem.get<std::string>());
  }
  listing.patterns = {text_of(page, "stdout_path"), text_of(page, "stderr_path")};
  return text_of(page, "next");
}

Result<HostListing> read_listing(Daemon& daemon, const nlohmann::json& job, const FetchSelection& wish) {
  const auto target = "/v1/jobs/" + escape(text_of(job, "id")) + "/files" + query_of(wish);
  const auto outcome = job.value("outcome", nlohmann::json());
  const auto started = text_of(outcome, "started");
  const double started_s = parse_utc(started.empty() ? text_of(job, "started") : started).value_or(0);
  const bool all_inputs = !wish.from_host || !wish.only.empty();
  HostListing listing;
  listing.files.at_host = true;
  std::string next;
  for (std::size_t pages = 0; pages < pages_max; ++pages) {
    const auto reply = daemon.ask({.target = target + (next.empty() ? "" : "&after=" + escape(next))});
    if (!reply) return reply.error();
    const auto page = parse_answer(reply->body);
    if (!page) return page.error();
    next = add_page(*page, all_inputs, started_s, listing);
    if (next.empty()) return listing;
  }
  return refusal(tr("the run's folder has too many files to list: select some with --only"));
}

// Removes the files that the origin already has with the same size. If it has no list of results, none are removed.
Status leave_out_what_is_home(Daemon& daemon, const nlohmann::json& job, Manifest& manifest) {
  const auto reply = daemon.ask({.target = "/v1/jobs/" + escape(text_of(job, "id")) + "/outputs"});
  if (!reply && reply.error().kind == ErrorKind::not_found) return success();
  if (!reply) return reply.error();
  const auto home = parse_answer(reply->body);
  if (!home) return home.error();
  std::map<std::string, double> sizes;
  for (const auto& entry : list_of(*home, "entries")) sizes[text_of(entry, "path")] = number_of(entry, "size_bytes");
  std::erase_if(manifest.entries, [&](const ManifestEntry& entry) {
    const auto found = sizes.find(entry.path);
    return found != sizes.end() && found->second == static_cast<double>(entry.size_bytes);
  });
  return success();
}

// Drops an empty standard output or error, unless the user named a file for it. Collected results follow the same rule.
void leave_out_empty_streams(Manifest& manifest, const StreamNames& patterns) {
  std::erase_if(manifest.entries, [&](const ManifestEntry& entry) {
    if (entry.size_bytes > 0) return false;
    return (entry.path == staging::stdout_entry && patterns.out.empty()) ||
           (entry.path == staging::stderr_entry && patterns.err.empty());
  });
}

// Applies --only to a log here, because the host filters only the other files and does not know the log's local name.
Status select_stream(ResultFiles& files, const std::string& name, std::string_view path, const FetchSelection& wish) {
  if (name.empty()) return success();
  files.host_paths[name] = path;
  Manifest alone{{{.path = name}}};
  if (auto kept = keep_only(alone, wish.only); !kept) return kept;
  if (alone.empty())
    std::erase_if(files.manifest.entries, [&](const ManifestEntry& entry) { return entry.path == name; });
  return success();
}

}  // namespace

Result<ResultFiles> files_at_host(Daemon& daemon, const nlohmann::json& job, const FetchSelection& wish) {
  auto listing = read_listing(daemon, job, wish);
  if (!listing) return listing.error();
  auto& files = listing->files;
  if (wish.from_host && wish.only.empty() && flag_of(job, "outputs_home")) {
    if (auto left = leave_out_what_is_home(daemon, job, files.manifest); !left) return left.error();
  }
  leave_out_empty_streams(files.manifest, listing->patterns);
  const auto names = name_streams(files.manifest, listing->patterns, job, wish.folder);
  if (auto out = select_stream(files, names.out, staging::stdout_entry, wish); !out) return out.error();
  if (auto err = select_stream(files, names.err, staging::stderr_entry, wish); !err) return err.error();
  if (listing->inputs_left > 0) {
    files.remarks.push_back(tr("inputs that did not change are left out ({}): select them with --only",
                               std::to_string(listing->inputs_left)));
  }
  return std::move(files);
}

}  // namespace hansa::client
