#include "src/staging/results/submission_folder.hpp"

#include <algorithm>
#include <filesystem>

#include "src/bundle/stream_path.hpp"

namespace hansa::staging {
namespace {

// A confined job's streams stay within its folder.
std::string stream_file(const std::string& pattern, const JobHome& home, const StreamFacts& facts) {
  const auto file = (std::filesystem::path(home.start_folder) / expand_stream_path(pattern, facts)).lexically_normal();
  if (pattern.empty() || file == "/dev/null") return {};
  if (!home.confined) return file;
  // Not ".profile" in a home folder.
  if (home.folder_stays)
    return expand_stream_path(pattern == home.stdout_path ? "slurm-%j.out" : "slurm-%j.err", facts);
  const auto place = place_of_stream(file.lexically_relative(home.folder));
  return place ? *place : std::string();
}

}  // namespace

WriteBack plan_write_back(const PullOutputs& command, JobPayload payload, Manifest results) {
  const auto& job = command.run.job;
  const auto& home = *command.request->home;
  const StreamFacts facts{job, command.request->name, command.request->user, command.host.value};
  const bool replaces = payload.passed_through["open-mode"] != "append" && !home.confined;
  WriteBack plan{.folder = home.folder,
                 .job = std::to_string(job.number) + (job.task == JobId::no_task ? "" : "_" + std::to_string(job.task)),
                 .sent = std::move(payload.inputs),
                 .stdout_file = stream_file(payload.stdout_path, home, facts),
                 .stderr_file = stream_file(payload.stderr_path, home, facts),
                 .streams_replace_before_ns = replaces ? command.submitted.unix_ms * 1'000'000 : 0};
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
