#include "src/site/staging/results/submission_folder.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>

#include "src/files/inputs/appended_names.hpp"
#include "src/files/stream_path.hpp"
#include "src/site/staging/results/handed_on.hpp"

namespace hansa::staging {
namespace {

bool uses_letter(const std::string& pattern, std::string_view letters) {
  bool uses = false;
  expand_stream_path(pattern, [&](char letter) {
    uses = uses || letters.contains(letter);
    return std::string("1");
  });
  return uses;
}

// Whether a running job, not the user, may have chosen the names of stdout and stderr. A job that only requeued itself
// keeps the user's names, unless they contain the job's name (%x).
bool streams_are_confined(const JobHome& home) {
  const bool has_job_name = uses_letter(home.stdout_path, "x") || uses_letter(home.stderr_path, "x");
  return home.confined && (home.parent != 0 || !home.family_only || has_job_name);
}

// The file for stdout or stderr. A name that a run may have chosen must stay within the submission folder.
std::string stream_file(const std::string& pattern, const JobHome& home, const StreamFacts& facts) {
  const auto file = (std::filesystem::path(home.start_folder) / expand_stream_path(pattern, facts)).lexically_normal();
  if (pattern.empty() || file == "/dev/null") return {};
  if (!streams_are_confined(home)) return file;
  const auto place = place_of_stream(file.lexically_relative(home.folder));
  if (place && !home.folder_stays) return *place;  // folder_stays may mean $HOME, with its ".profile"
  return expand_stream_path(pattern == home.stdout_path ? "slurm-%j.out" : "slurm-%j.err", facts);
}

// The temporary home's files go beside the log. Each run of a restarted job gets its own folder.
std::string folder_for_home(const PullOutputs& command, const WriteBack& plan) {
  auto name = "slurm-" + plan.job + ".home";
  if (command.request->home->restarts > 0) name += "." + std::to_string(command.run.epoch.value);
  return std::filesystem::path(plan.stdout_file.empty() ? plan.stderr_file : plan.stdout_file).replace_filename(name);
}

// Whether stdout and stderr may change existing files. If a running job may have chosen their names, each must be a
// file that was sent to the host, or have the job's number in its name.
bool may_change_logs(const JobHome& home, const WriteBack& plan, const StreamFacts& facts) {
  const auto may_change = [&](const std::string& file) {
    const std::string name = std::filesystem::path(file).filename();
    const auto has = [&](const char* number) { return name.contains(expand_stream_path(number, facts)); };
    const bool is_own = home.parent == 0 && (has("%j") || has("%A"));
    return file.empty() || is_own || std::ranges::count(plan.sent.entries, file, &ManifestEntry::path) > 0;
  };
  return !streams_are_confined(home) || (may_change(plan.stdout_file) && may_change(plan.stderr_file));
}

}  // namespace

WriteBack plan_write_back(const PullOutputs& command, JobPayload payload, Manifest results) {
  const auto& job = command.run.job;
  const auto& home = *command.request->home;
  const StreamFacts facts{job, command.request->name, command.request->user, command.host.value};
  if (command.request->hands_files_on()) {  // its work folder is not a copy of the submission folder
    for (auto* files : {&payload.inputs, &results})
      *files = files_where(std::move(*files), std::not_fn(is_of_work_folder));
  }
  const bool appends = payload.passed_through.appends();
  WriteBack plan{.folder = home.folder,
                 .job = std::to_string(job.number) + (job.task == JobId::no_task ? "" : "_" + std::to_string(job.task)),
                 .sent = std::move(payload.inputs),
                 .stdout_file = stream_file(payload.stdout_path, home, facts),
                 .stderr_file = stream_file(payload.stderr_path, home, facts)};
  if (may_change_logs(home, plan, facts)) {
    plan.appends_streams = appends;
    // A later run replaces the log of the run before. A first run replaces only a file older than its submission.
    if (!appends)
      plan.streams_replace_before_ns = home.restarts > 0 ? INT64_MAX : command.submitted.unix_ms * 1'000'000;
  }
  plan.home_folder = folder_for_home(command, plan);
  plan.appended_names = appended_names(payload.script);
  plan.extended_names = extended_names(payload.script);
  plan.results = std::move(results);
  return plan;
}

Reason remark_on(const std::vector<Reason>& conflicts) {
  constexpr std::size_t named_max = 5;
  Reason remark;
  for (std::size_t i = 0; i < std::min(named_max, conflicts.size()); ++i) remark.add(conflicts[i]);
  if (conflicts.size() > named_max) remark.add({ReasonCode::and_more, {{"count", conflicts.size() - named_max}}});
  return remark;
}

}  // namespace hansa::staging
