#include "src/site/local_users/local_accounts.hpp"

#include "hansa/types/platform_user.hpp"
#include "messages/mounts.hpp"
#include "messages/notes.hpp"

namespace hansa {
namespace {

// The local account for a job of `user`, or "". Only root may submit for another account than its own.
std::string account_for(const Caller& caller, const std::string& user) {
  if (is_platform_user(user)) return {};
  if (user == caller.user) return caller.account;
  return caller.account == "root" && caller.is_operator ? user : "";
}

std::string why_no_folder(const Caller& caller, const JobHome& home) {
  if (home.account.empty()) return to_text(ReasonCode::folder_needs_account);
  if (caller.confined_to && ((*caller.confined_to)->folder != home.folder || (*caller.confined_to)->is_remote))
    return to_text(ReasonCode::folder_of_other_job);
  return {};
}

}  // namespace

Result<std::vector<std::string>> LocalAccounts::settle(const Caller& caller, JobRequest& request,
                                                       ScriptNeeds& needs) const {
  std::vector<std::string> notes;
  auto home = *request.home;
  const auto account = account_for(caller, request.user);
  const bool is_jobs_user = account == of_jobs.name;
  if (of_jobs.switch_user || is_jobs_user) {
    home.account = account;
  } else if (!account.empty()) {
    notes.push_back(to_text(Reason(ReasonCode::runs_as_other_account, {{"used", of_jobs.name}, {"account", account}})));
  }
  home.confined = caller.confined_to.has_value();
  home.runs_as_account = !home.account.empty() && home.account != "root" && !home.confined && runs_see_folders &&
                         (people_run_as_themselves || is_jobs_user);
  if (home.runs_as_account && request.user != caller.user && !find_account(account)) home = *request.home;
  if (home.mounts_files() && !home.is_remote && home.account.empty()) return refusal(ReasonCode::mounts_need_account);
  if (const auto why = why_no_folder(caller, home); home.has_folder() && !home.is_remote && !why.empty()) {
    notes.push_back(to_text(Reason(ReasonCode::starts_without_folder, {{"why", why}})));
    home.folder = home.start_folder = "";
    request.bundle_bytes = 0;
  }
  if (home.has_folder() && !home.is_remote) {
    if (caller.confined_to) home.folder_id = (*caller.confined_to)->folder_id;
    const auto identity = folders.identify(home);
    if (!identity) return identity.error();
    home.folder_id = *identity;
    const bool needs_look = runs_see_folders && !home.runs_as_account && of_jobs.switch_user;
    const auto in_place = needs_look ? folders.is_writable_by(of_jobs.name, home) : Result<bool>(runs_see_folders);
    if (!in_place) return in_place.error();
    // A job under another account may not be allowed to read its user's mounted files, so it must run in a copy.
    const bool has_no_sources = std::ranges::all_of(home.mounts, &std::string::empty, &Mount::source);
    home.in_place = *in_place && (home.runs_as_account || has_no_sources);
    if (request.bundle_bytes > folder_bytes_max || (home.confined && (*caller.confined_to)->folder_stays))
      home.folder_stays = true;
    if (home.folder_stays) request.bundle_bytes = 0;
    needs.home = needs.home || home.folder_stays;
  }
  if (!home.mail_types.empty() && !has_mailer) notes.emplace_back(to_text(ReasonCode::no_mailer));
  if (!home.runs_as_account && !home.has_users_files()) home.account.clear();
  if (home != *request.home) request.home = std::move(home);
  return notes;
}

Caller caller_of_run(const JobId& job, const JobRequest& request, CallFrom place) {
  Caller caller{.user = request.user, .account = request.home->account, .job = job};
  if (request.home->by_token) caller.kind = UserKind::token;
  caller.family_only = place == CallFrom::other_host || request.home->family_only || is_platform_user(request.user);
  if (place != CallFrom::home || !request.home->runs_as_account) caller.confined_to = request.home;
  return caller;
}

}  // namespace hansa
