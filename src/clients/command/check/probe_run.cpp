#include "src/clients/command/check/probe_run.hpp"

#include <cstring>
#include <thread>

#include "hansa/types/translation.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/base/text/split.hpp"
#include "src/clients/command/check/probe_files.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/submit/submit_job.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

using Steady = std::chrono::steady_clock;

// The probe's job gets none of this process's environment variables, so that it runs as a job from another site would.
Result<std::string> submit_probe(Context& context, const ProbeOptions& options, std::vector<std::string> words) {
  words.insert(words.begin(), std::string("./") + probe_name);
  ProbeOptions all{{"input", probe_name}, {"time", "5m"}, {"export", "NONE"}};
  all.insert(all.end(), options.begin(), options.end());
  return submit_quietly(context, {.script = "", .arguments = std::move(words), .default_name = "hansa-check"}, all);
}

// Searches the output for the probe's JSON line, because a vendor's library may print lines of its own.
std::optional<ProbeResult> result_in(const std::string& printed) {
  const auto begin = printed.rfind("{\"passed\":"), end = printed.find('\n', begin);
  if (end == std::string::npos) return std::nullopt;
  const auto line = nlohmann::json::parse(printed.substr(begin, end - begin), nullptr, false);
  if (!line.is_object()) return std::nullopt;
  ProbeResult result{.text = text_of(line, "text"),
                     .call = text_of(line, "call"),
                     .code = static_cast<int>(number_of(line, "code")),
                     .ids = text_of(line, "ids")};
  if (flag_of(line, "passed")) return result.verdict = ProbeResult::passed, result;
  result.text = result.text.empty() ? tr("{} returned the error {}", result.call, std::to_string(result.code))
                                    : result.call + ": " + result.text;
  return result;
}

std::string last_line_of(std::string text) {
  text.resize(trimmed_at_end(text).size());
  return text.substr(text.rfind('\n') + 1, 300);
}

// A job that its host failed to start goes back to PENDING, so the failure shows only in the job's reason.
bool was_not_started(const nlohmann::json& job) {
  return object_of(job, "reason_values").dump().contains("start_failed");
}

}  // namespace

ProbeJob::ProbeJob(Context& context, const ProbeOptions& options, const std::vector<std::string>& words)
    : daemon_(context.daemon), id_(submit_probe(context, options, words)), holds_(words.size() > 1) {}

ProbeJob::~ProbeJob() {
  if (id_ && (holds_ || must_be_cancelled_))
    static_cast<void>(daemon_.ask({.method = "POST", .target = "/v1/jobs/" + *id_ + "/cancel"}));
}

ProbeResult ProbeJob::result(std::chrono::seconds patience, const Interruptions& interruptions) {
  if (!id_) return {.text = id_.error().text, .call = "submit"};
  for (const auto deadline = Steady::now() + patience;; std::this_thread::sleep_for(std::chrono::milliseconds(200))) {
    if (interruptions.has_come()) return must_be_cancelled_ = true, ProbeResult();
    const auto job = read_json(daemon_, "/v1/jobs/" + *id_);
    if (!job) return must_be_cancelled_ = true, ProbeResult{.text = job.error().text, .job = *id_};
    const bool is_pending = text_of(*job, "state") == "PENDING", has_ended = !object_of(*job, "outcome").empty();
    if (is_pending && (was_not_started(*job) || Steady::now() > deadline)) {
      must_be_cancelled_ = true;
      if (was_not_started(*job)) return {.text = text_of(*job, "reason"), .call = "start", .job = *id_};
      return {.verdict = ProbeResult::skipped,
              .text = tr("it did not start in time: {}", text_of(*job, "reason")),
              .call = "wait",
              .job = *id_};
    }
    if (!has_ended && (is_pending || !holds_)) continue;
    const auto log = daemon_.ask({.target = "/v1/jobs/" + *id_ + "/logs" + (has_ended ? "?wait=30" : "")});
    auto result = result_in(log ? log->body : "");
    if (!result && !has_ended) continue;
    if (!result) result = {.text = text_of(*job, "reason") + ": " + last_line_of(log ? log->body : ""), .call = "job"};
    result->job = *id_;
    result->where = text_of(*job, "where");
    return *result;
  }
}

ProbeResult run_probe_here(const std::string& runtime, std::vector<std::string> environment) {
  const auto deadline = Steady::now() + std::chrono::minutes(2);
  const auto end =
      run_without_waiting({.words = {std::string("./") + probe_name, runtime}, .environment = std::move(environment)},
                          [&](pid_t) { return Steady::now() < deadline; });
  const std::string why = end.was_stopped ? tr("the probe did not end within two minutes")
                          : end.start_error != 0
                              ? std::strerror(end.start_error)
                              : tr("the probe ended with {}: {}", std::to_string(end.code), last_line_of(end.err));
  return result_in(end.out).value_or(ProbeResult{.text = why, .call = "job"});
}

}  // namespace hansa::client
