// The part of ApiService that reaches a run at its host: for its files, its steps and signals.
#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "hansa/types/job_rights.hpp"
#include "hansa/types/sessions/workspace.hpp"
#include "messages/run_files.hpp"
#include "messages/sessions.hpp"
#include "protocol/wire/codec.hpp"
#include "src/files/glob.hpp"
#include "src/files/paths.hpp"
#include "src/site/requests/api_service.hpp"
#include "src/site/requests/operator_audit.hpp"

namespace hansa {
namespace {

using staging::Glob;

class PayloadFiles {
 public:
  explicit PayloadFiles(const std::optional<EncodedPayload>& encoded) {
    auto payload = encoded ? decode<JobPayload>(**encoded) : Result<JobPayload>(JobPayload{});
    if (payload) payload_ = std::move(*payload);
    for (const auto& entry : payload_.inputs.entries) inputs_[entry.path] = entry.size_bytes;
    for (const auto& pattern : payload_.outputs) {
      if (auto glob = Glob::parse(pattern)) results_.push_back(std::move(*glob));
    }
  }

  const JobPayload& payload() const { return payload_; }
  bool is_input(const RunFile& file) const {
    const auto input = inputs_.find(file.path);
    return input != inputs_.end() && input->second == file.size_bytes;
  }
  bool is_result(const RunFile& file) const {
    return staging::is_reserved(file.path) ||
           std::any_of(results_.begin(), results_.end(), [&](const Glob& glob) { return glob.matches(file.path); });
  }

 private:
  JobPayload payload_;
  std::map<std::string, std::uint64_t> inputs_;
  std::vector<Glob> results_;
};

RunFilesAnswer answer_with(RunFilePage page, const PayloadFiles& known, bool results) {
  if (results) std::erase_if(page.files, [&](const RunFile& file) { return !known.is_result(file); });
  RunFilesAnswer answer{.page = std::move(page),
                        .is_input = {},
                        .stdout_path = known.payload().stdout_path,
                        .stderr_path = known.payload().stderr_path};
  for (const auto& file : answer.page.files) answer.is_input.push_back(known.is_input(file));
  return answer;
}

// A workspace's files are private to their user, even from operators, administrators and read-only tokens.
bool is_others_workspace(const Caller& caller, const JobRequest& request, const std::string& path) {
  return path.contains(workspace_folder) &&
         (caller.family_only || caller.reads_only || !is_user_of(caller, request.user, *request.home));
}

}  // namespace

Result<ApiService::Found> ApiService::find_run(const Caller& caller, const JobName& name) const {
  auto found = find(caller, name);
  if (!found) return found;
  if (found->placed.files_at.empty()) {
    return refusal(found->placed.ended ? Reason(ReasonCode::job_never_ran) : Reason(ReasonCode::job_not_placed));
  }
  return found;
}

void ApiService::list_run_files(const Caller& caller, const JobName& job, RunFilesQuery query,
                                std::function<void(Result<RunFilesAnswer>)> answer) {
  for (const auto& pattern : query.patterns) {
    if (const auto glob = Glob::parse(pattern); !glob) return answer(glob.error());
  }
  const auto found = find_run(caller, job);
  if (!found) return answer(found.error());
  const auto known = std::make_shared<const PayloadFiles>(parts_.directory->payload_of(found->id));
  auto patterns = std::move(query.patterns);
  if (query.results && patterns.empty()) patterns = known->payload().outputs;
  // Always list the folder with stdout and stderr: only the client knows whether their names match the patterns.
  if (query.results || !patterns.empty()) patterns.emplace_back(staging::reserved_folder);
  parts_.staging->run_files().list(
      {.job = found->id, .epoch = found->placed.epoch}, found->placed.files_at, patterns, query.after,
      [known, caller, request = found->placed.request, results = query.results, answer = std::move(answer)](auto page) {
        if (!page) return answer(page.error());
        std::erase_if(page->files,
                      [&](const RunFile& file) { return is_others_workspace(caller, *request, file.path); });
        answer(answer_with(std::move(*page), *known, results));
      });
}

void ApiService::read_run_files(const Caller& caller, const JobName& job, std::vector<FileSlice> slices,
                                std::function<void(Result<FileSlices>)> answer) {
  const auto found = find_run(caller, job);
  if (!found) return answer(found.error());
  for (const auto& slice : slices) {
    if (is_others_workspace(caller, *found->placed.request, slice.path))
      return answer(refusal(ReasonCode::workspace_private));
  }
  parts_.staging->run_files().read({.job = found->id, .epoch = found->placed.epoch}, found->placed.files_at, slices,
                                   std::move(answer));
}

// Asks the host of a running job, or reads the outcome of an ended one. Anybody who may see the job may ask.
template <class Answer>
void ApiService::ask_host_or_outcome(const Caller& caller, const JobName& job, const AskHost<Answer>& ask_host,
                                     Answer (*of_outcome)(const Outcome&), std::function<void(Result<Answer>)> answer) {
  auto viewer = caller;
  viewer.is_operator = true;
  auto found = find(viewer, job);
  if (!found || !sees_every_job(caller) || !sees_work_of(caller, found->placed.request->user))
    found = find(caller, job);
  if (!found) return answer(found.error());
  if (found->placed.accepted && !found->placed.ended)
    return ask_host({.job = found->id, .epoch = found->placed.epoch}, found->placed.host, std::move(answer));
  parts_.controller(caller, GetJob{.job = job}, [of_outcome, answer = std::move(answer)](const ApiReply& reply) {
    if (!reply) return answer(reply.error());
    const auto* view = std::get_if<JobView>(&*reply);
    answer(view != nullptr && view->outcome ? of_outcome(*view->outcome) : Answer{});
  });
}

void ApiService::list_steps(const Caller& caller, const JobName& job, std::function<void(Result<RunSteps>)> answer) {
  ask_host_or_outcome<RunSteps>(
      caller, job, std::bind_front(&staging::RunFiles::steps, &parts_.staging->run_files()),
      [](const Outcome& outcome) { return *outcome.steps; }, std::move(answer));
}

void ApiService::read_use(const Caller& caller, const JobName& job, std::function<void(Result<RunUse>)> answer) {
  ask_host_or_outcome<RunUse>(
      caller, job, std::bind_front(&staging::RunFiles::use, &parts_.staging->run_files()),
      [](const Outcome& outcome) { return RunUse{.summary = *outcome.use}; }, std::move(answer));
}

void ApiService::signal_job(const Caller& caller, const JobName& job, const RunSignal& signal,
                            std::function<void(Status)> answer) {
  const auto found = find(caller, job);
  if (!found) return answer(found.error());
  if (!found->placed.accepted || found->placed.ended) return answer(refusal(ReasonCode::job_not_running));
  if (auto note = note_of_job(caller, "signal", job, *parts_.directory)) parts_.audit(std::move(*note));
  parts_.staging->run_files().signal({.job = found->id, .epoch = found->placed.epoch}, found->placed.host, signal,
                                     std::move(answer));
}

}  // namespace hansa
