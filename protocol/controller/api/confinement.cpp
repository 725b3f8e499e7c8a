#include "protocol/controller/api/confinement.hpp"

#include "messages/jobs.hpp"

namespace hansa {

bool leads_to_a_run(JobAct act) {
  return act != JobAct::cancel && act != JobAct::hold;
}

static bool has_files_of(const JobHome& run, const JobHome& other) {
  return run.folder == other.folder && run.is_remote == other.is_remote &&
         (other.mounts.empty() || run.mounts == other.mounts);
}

// A sandboxed run must not trigger another job that runs under the user's real account: it may have edited that job's
// files. A caller with a token must have the job's own account, since one user's tokens may map to different accounts.
Status may_use_account(const Caller& caller, JobAct act, const SiteName& site, const JobId& id, const JobHome& home) {
  if (caller.is_operator || (!home.runs_as_account && (!home.has_users_files() || home.is_remote))) return success();
  if (caller.confined_to && home.runs_as_account && id != caller.job) {
    return refusal(
        {ReasonCode::job_of_other_account,
         {{"job", format_job(site, id)}, {"account", home.account}, {"act", to_word(act)}, {"site", site.value}}});
  }
  const bool is_token = !caller.token.empty() && caller.kind != UserKind::by_name;
  const bool needs_account = is_token || act == JobAct::rerun || act == JobAct::update;
  const bool is_within = !caller.confined_to || has_files_of(**caller.confined_to, home);
  if (!needs_account || (caller.account == home.account && is_within)) return success();
  return refusal({ReasonCode::job_needs_its_account,
                  {{"job", format_job(site, id)}, {"account", home.account}, {"act", to_word(act)}}});
}

// A job inherits the restrictions of the run that submits it. Else that run's host could read files at home through it.
static void pass_on_bounds(const Caller& caller, JobHome& home) {
  home.family_only = home.family_only || caller.family_only;
  if (caller.family_only || (caller.confined_to && home.runs_as_account)) home.runs_as_account = home.in_place = false;
}

void mark_new_job(const Caller& caller, Shared<JobRequest>& request) {
  const bool is_token = caller.kind == UserKind::token || caller.kind == UserKind::namesake;
  if (!is_token && caller.job.number == 0 && request->home->parent == 0) return;
  auto& home = request.edit().home.edit();
  if (is_token && request->user == caller.user) {
    home.by_token = true;
    home.by_namesake = caller.kind == UserKind::namesake;
  }
  home.parent = caller.job.number;
  home.confined = home.confined || caller.family_only;
  pass_on_bounds(caller, home);
}

// A confined job's stdout and stderr must stay in its folder. An update can move them only by renaming the job (%x).
void confine_after(const Caller& caller, const ActOnJob& call, JobHome& home) {
  const bool renames = call.change->name && (caller.family_only || home.runs_as_account);
  home.confined = home.confined || (call.act == JobAct::update ? renames : home.runs_as_account);
  pass_on_bounds(caller, home);
}

}  // namespace hansa
