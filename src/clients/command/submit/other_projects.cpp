// Evidence belongs to the user and the program, so a job in a new folder uses the runs that were watched elsewhere.
#include <algorithm>
#include <filesystem>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <tuple>
#include <utility>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/installed_programs.hpp"
#include "src/clients/command/submit/job_survey.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

using FilePath = std::filesystem::path;

// The paths of the user's other records, the newest first.
std::vector<std::string> records_beside(const std::string& own) {
  constexpr std::size_t records_max = 256;
  std::multimap<std::filesystem::file_time_type, std::string, std::greater<>> by_time;
  std::error_code error, gone;
  for (std::filesystem::directory_iterator entry(staging::parent_of(own), error); entry != end(entry);
       entry.increment(error)) {
    if (entry->path().extension() == FilePath(own).extension() && entry->path() != own)
      by_time.emplace(entry->last_write_time(gone), entry->path());
  }
  std::vector<std::string> paths;
  for (const auto& each : by_time) {
    if (paths.size() < records_max) paths.push_back(each.second);
  }
  return paths;
}

// Each submission comes here, so a record is parsed only if its text has one of the keys.
std::vector<Evidence> records_with(const std::vector<std::string>& keys, const std::string& own) {
  constexpr std::size_t records_max = 32, bytes_max = 16U << 20;
  std::vector<Evidence> records;
  for (const auto& path : records_beside(own)) {
    const auto text = staging::read_file(path, bytes_max);
    const auto is_in_text = [&](const std::string& key) {
      return text->find(nlohmann::json(shown_as_utf8(key)).dump()) != std::string::npos;
    };
    if (text && std::ranges::any_of(keys, is_in_text)) records.push_back(Evidence::of_text(*text));
    if (records.size() == records_max) break;
  }
  return records;
}

// A run in a nearby folder is the most alike, above all one in a folder beside the job's. Then the latest run wins.
auto likeness_of(const RunEvidence& run, const FilePath& folder) {
  const FilePath other(run.folder);
  const auto [own_rest, other_rest] = std::mismatch(folder.begin(), folder.end(), other.begin(), other.end());
  const bool is_as_deep = std::distance(own_rest, folder.end()) == std::distance(other_rest, other.end());
  return std::tuple(std::distance(folder.begin(), own_rest), is_as_deep, run.ended_s);
}

// The run as it applies to a job in `folder`.
RunEvidence moved_to(const std::string& folder, RunEvidence run) {
  const auto moved = [&](const std::string& path) {
    return plain_path(folder / FilePath(path).lexically_relative(run.folder));
  };
  // The run may have reached a path by "..", which leads elsewhere from here. A file at that place voids the evidence.
  for (const auto& finding : run.findings) {
    if (!finding.path.empty() && moved(finding.path) != finding.path) run.missing_paths.insert(moved(finding.path));
  }
  // A job in a subfolder no longer has the files that the run's calculations shared.
  for (const auto& path : run.shared_files) {
    if (path_is_within(folder, run.folder) && !path_is_within(path, folder))
      run.findings.push_back({.path = path, .is_watched = true});
  }
  std::erase_if(run.missing_paths, [&](const std::string& path) { return path_is_within(path, folder); });
  for (const auto& [path, stamp] : std::exchange(run.binary_files, {})) run.binary_files[moved(path)] = stamp;
  return run;
}

// `pick` returns a record's run for the job, or null.
std::optional<RunEvidence> most_alike_run(const std::vector<Evidence>& records, const std::string& folder,
                                          const std::function<const RunEvidence*(const Evidence&)>& pick) {
  std::optional<RunEvidence> best;
  for (const auto& record : records) {
    const auto* picked = pick(record);
    if (picked == nullptr || (picked->folder.empty() && picked->ended_s == 0)) continue;
    auto run = *picked;
    if (run.folder.empty()) run.folder = record.project_folder;
    if (!best || likeness_of(run, folder) > likeness_of(*best, folder)) best = std::move(run);
  }
  return best ? std::optional(moved_to(folder, std::move(*best))) : std::nullopt;
}

// Another installation of a program may read other files, so the name alone is not enough.
const RunEvidence* run_of_program(const std::string& name, const std::string& path, const Evidence& record) {
  const auto found = record.programs.find(name);
  if (found == record.programs.end()) return nullptr;
  const auto& files = found->second.program_files;
  return files.empty() || files.contains(real_path(path)) ? &found->second : nullptr;
}

// In another folder the same script calls other files. Its run refutes only the guesses that it was compared with.
bool names_only_known_paths(const JobSurvey& survey, const RunEvidence& run) {
  return std::ranges::all_of(survey.needs.findings, [&](const Finding& finding) {
    return finding.is_watched || finding.path.empty() || run.named_paths.contains(finding.path);
  });
}

}  // namespace

Evidence with_runs_of_other_projects(Evidence evidence, const Work& work, const JobSurvey& survey) {
  if (evidence.path.empty() || evidence.stands_alone) return evidence;
  auto programs = survey.needs.programs;
  std::erase_if(programs, [&](const auto& each) {
    return evidence.programs.contains(each.first) || !needs_evidence(each.second);
  });
  const bool lacks_job = evidence.run_of(work) == nullptr;
  auto keys = lacks_job ? std::vector{job_hash(work), script_key(work)} : std::vector<std::string>();
  for (const auto& each : programs) keys.push_back(each.first);
  if (keys.empty()) return evidence;
  const auto records = records_with(keys, evidence.path);
  const auto& folder = survey.around.folder;
  for (const auto& each : programs) {
    const auto pick = [&](const Evidence& record) { return run_of_program(each.first, each.second, record); };
    if (auto run = most_alike_run(records, folder, pick)) evidence.programs[each.first] = std::move(*run);
  }
  auto run = most_alike_run(records, folder, [&](const Evidence& record) { return record.run_of(work); });
  if (!lacks_job || !run) return evidence;
  if (!names_only_known_paths(survey, *run)) run->job_hash = "of another job";
  run->unused_programs.clear();  // a list of commands may differ from folder to folder
  evidence.jobs[job_hash(work)] = std::move(*run);
  return evidence;
}

}  // namespace hansa::client
