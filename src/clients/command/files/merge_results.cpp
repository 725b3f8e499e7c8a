#include "src/clients/command/files/merge_results.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <filesystem>
#include <fstream>

#include "hansa/types/missing_results.hpp"
#include "src/api/json/json_manifest.hpp"
#include "src/base/os/file_identity.hpp"
#include "src/clients/command/files/results.hpp"
#include "src/clients/command/files/sent_jobs.hpp"
#include "src/clients/command/http/problem.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_numbers.hpp"
#include "src/clients/command/jobs/missing_report.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/files/chunk.hpp"
#include "src/files/files.hpp"
#include "src/files/merge/write_back.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

constexpr const char* merged_whole = "merged";
constexpr const char* merged_with_losses = "merged with conflicts or missing results";

// Remembers a lost connection, so that the merge is not recorded as finished and can be repeated.
struct WatchedChunks final : staging::ChunkSource {
  explicit WatchedChunks(DaemonChunks of_job) : chunks(std::move(of_job)) {}
  Result<std::string> read(const ContentHash& hash) override {
    auto bytes = link ? chunks.read(hash) : link.error();
    if (!bytes && bytes.error().kind != ErrorKind::not_found) link = bytes.error();
    return bytes;
  }
  DaemonChunks chunks;
  Status link = success();
};

// Makes the log's path relative. A merge follows no link in a relative path, so the job can't redirect its log.
std::string place_inside(const std::string& folder, const std::filesystem::path& file) {
  std::error_code error;
  const auto place = (std::filesystem::weakly_canonical(file.parent_path(), error) / file.filename())
                         .lexically_relative(std::filesystem::weakly_canonical(folder, error));
  return place.empty() || staging::leads_out(place.native()) ? file.filename() : place;
}

// Expands a log's pattern. The values come from the site, so they must not lead the file into another folder.
std::string file_of_stream(const std::string& pattern, const SentJob& sent, nlohmann::json job) {
  if (pattern.empty() || pattern == "/dev/null" || !sent.home.has_folder()) return {};
  job["name"] = sent.name;
  auto name = expand_file_name(pattern, job);
  const auto own = pattern + (pattern.contains("%x") ? sent.name : "");
  if (std::ranges::count(name, '/') > std::ranges::count(own, '/')) std::ranges::replace(name, '/', '_');
  const auto file = (std::filesystem::path(sent.home.start_folder) / name).lexically_normal();
  return std::ranges::count(sent.logs_inside, pattern) > 0 ? place_inside(sent.home.folder, file) : file.string();
}

Result<staging::WriteBack> plan_merge(const SentJob& sent, const nlohmann::json& job, const nlohmann::json& outputs) {
  auto inputs = outputs.contains("sent") ? gateway::read_manifest(outputs["sent"]) : Manifest{};
  auto results = gateway::read_manifest(outputs);
  if (!inputs || !results) return (inputs ? results : inputs).error();
  constexpr staging::BundleLimits any{.bytes_max = UINT64_MAX, .entries_max = SIZE_MAX};
  auto sound = staging::check_manifest(*inputs, any, staging::BundleUse::inputs);
  if (sound) sound = staging::check_manifest(*results, any, staging::BundleUse::outputs);
  if (!sound) return sound.error();
  staging::WriteBack plan{.folder = sent.home.folder,
                          .job = escape(slurm_shown_id(job)),
                          .sent = std::move(*inputs),
                          .results = std::move(*results),
                          .stdout_file = file_of_stream(sent.home.stdout_path, sent, job),
                          .stderr_file = file_of_stream(sent.home.stderr_path, sent, job),
                          .streams_replace_before_ns = sent.appends_streams ? 0 : sent.submitted_ns,
                          .appends_streams = sent.appends_streams,
                          .umask = sent.home.umask,
                          .appended_names = sent.appended_names,
                          .extended_names = sent.extended_names,
                          .layout = sent.home};
  plan.home_folder = std::filesystem::path(plan.stdout_file).replace_filename("slurm-" + plan.job + ".home");
  for (const auto& line : MissingFiles(job).lines()) plan.log_lines += "hansa: missing: " + line + "\n";
  return plan;
}

std::vector<std::string> notes_of_merge(const std::string& file) {
  std::vector<std::string> notes;
  std::ifstream stream(file);
  for (std::string note; std::getline(stream, note, '\0') && !stream.eof();) notes.push_back(note);
  return notes;
}

bool tell_merged(const std::string& id, const staging::WrittenBack& written) {
  for (const auto& conflict : written.conflicts) complain(id + ": " + to_local_text(conflict));
  for (const auto& one : written.missing.named)
    complain(id + ": " + to_local_text(staging::about_file(one.path, one.why.why())));
  return written.conflicts.empty() && written.missing.empty();
}

// Returns false if there are conflicts or missing results. A lock lets only one merge of this user run at a time.
Result<bool> merge_run(Daemon& daemon, const SentJob& sent, const nlohmann::json& job) {
  const auto id = text_of(job, "id");
  const auto reply = daemon.ask({.target = "/v1/jobs/" + escape(id) + "/outputs"});
  const auto outputs = reply ? parse_answer(reply->body) : reply.error();
  auto plan = outputs ? plan_merge(sent, job, *outputs) : outputs.error();
  if (!plan) return plan.error();
  const auto version = read_json(daemon, "/v1/version");
  if (!version) return version.error();
  plan->joins_only_tables = flag_of(*version, "write_back_joins_only_tables");
  const auto record = folder_of_sent_job(id);
  const Fd turn(::open(staging::parent_of(record).c_str(), O_RDONLY | O_CLOEXEC));
  ::flock(turn.get(), LOCK_EX);
  const auto file = record + "/" + to_hex(staging::chunk_hash(id + sent.home.folder_id + reply->body));
  plan->notes = notes_of_merge(file);
  if (!plan->notes.empty() && plan->notes.back().starts_with(merged_whole)) return plan->notes.back() == merged_whole;
  const Fd notes(::open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  plan->keep_note = [&](const std::string& note) -> Status {
    if (write_all(notes.get(), note + '\0') && ::fdatasync(notes.get()) == 0) return success();
    return staging::file_error(ReasonCode::path_not_written, file, errno);
  };
  WatchedChunks source(DaemonChunks(daemon, id));
  const auto written = staging::write_back(*plan, source);
  if (!source.link) return source.link.error();
  const bool is_whole = tell_merged(id, written);
  if (auto noted = plan->keep_note(is_whole ? merged_whole : merged_with_losses); !noted) return noted.error();
  return is_whole;
}

Result<int> merge_job(Daemon& daemon, const std::string& name, bool with_earlier) {
  const auto reply = daemon.ask({.target = "/v1/jobs/" + escape(name)});
  const auto job = reply ? parse_answer(reply->body) : reply.error();
  const auto sent = job ? find_sent_job(text_of(*job, "id")) : job.error();
  if (!sent) return sent.error();
  if (const auto& home = sent->home; home.has_folder() && folder_is_gone(home.folder, home.folder_id))
    return refusal({ReasonCode::folder_gone, {{"path", staging::in_quotes(home.folder)}}});
  // Errors of earlier jobs are ignored: such a job may have left the site's history, or may still run.
  for (std::size_t i = 0; with_earlier && i < sent->earlier.size(); ++i)
    (void)merge_job(daemon, sent->earlier[i], false);
  auto runs = has_run(*job) ? std::map<int, nlohmann::json>() : tasks_of(daemon, *job);
  if (!runs) return runs.error();
  if (runs->empty()) runs->emplace(0, *job);
  bool is_whole = true;
  bool has_ended = number_of(*job, "array_tasks_waiting") <= 0;
  for (const auto& [index, run] : *runs) {
    has_ended = has_ended && flag_of(run, "outputs_home");
    const auto merged = flag_of(run, "outputs_home") ? merge_run(daemon, *sent, run) : Result<bool>(true);
    if (!merged) return merged.error();
    is_whole = is_whole && *merged && MissingFiles(run).count == 0;
  }
  if (!has_ended) return refusal(tr("{} has not ended: merge again after hansa wait", name));
  return is_whole ? 0 : exit_results_missing;
}

}  // namespace

Result<int> merge_results(Daemon& daemon, const std::string& job) {
  return merge_job(daemon, job, true);
}

}  // namespace hansa::client
