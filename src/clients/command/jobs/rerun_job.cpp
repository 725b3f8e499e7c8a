#include "src/clients/command/jobs/rerun_job.hpp"

#include "hansa/types/translation.hpp"
#include "messages/jobs.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"

namespace hansa::client {
namespace {

Result<Rerun> ask_for_rerun(Daemon& daemon, const std::string& job, bool continues) {
  const auto target = "/v1/jobs/" + escape(job) + (continues ? "/rerun?continue=true" : "/rerun");
  const auto reply = daemon.ask({.method = "POST", .target = target, .idempotency_key = random_key()});
  const auto answer = reply ? parse_answer(reply->body) : reply.error();
  if (!answer) return answer.error();
  const Rerun done{job, text_of(*answer, "new_job"), flag_of(*answer, "could_continue")};
  if (continues && !done.new_job.empty() && !answer->contains("could_continue"))
    remark(tr("this site's daemon is too old to continue from a checkpoint, so {} starts anew", done.new_job));
  return done;
}

// A task that has completed, or has saved nothing, is left out.
Result<std::vector<Rerun>> rerun_tasks_from_saves(Daemon& daemon, const std::string& array) {
  const auto job = read_json(daemon, "/v1/jobs/" + escape(array));
  const auto tasks = job ? tasks_of(daemon, *job, "id,state") : job.error();
  if (!tasks) return tasks.error();
  std::vector<Rerun> done;
  for (const auto& [number, task] : *tasks) {
    if (text_of(task, "state") == "COMPLETED") continue;
    const auto again = ask_for_rerun(daemon, text_of(task, "id"), true);
    again ? done.push_back(*again) : complain(again.error().text);
  }
  if (done.empty()) return not_found({ReasonCode::nothing_to_continue, {{"job", array}}});
  return done;
}

}  // namespace

Result<Rerun> rerun_from_start(Daemon& daemon, const std::string& job) {
  return ask_for_rerun(daemon, job, false);
}

Result<std::vector<Rerun>> rerun_from_save(Daemon& daemon, const std::string& job) {
  const auto done = ask_for_rerun(daemon, job, true);
  if (done) return std::vector{*done};
  if (done.error().kind == ErrorKind::usage) return rerun_tasks_from_saves(daemon, job);
  return done.error();
}

}  // namespace hansa::client
