#include "src/clients/command/verbs/prepare_misses.hpp"

#include <unistd.h>

#include <algorithm>

#include "hansa/types/job_home.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/shared/local_users.hpp"
#include "src/clients/command/submit/missed_plan.hpp"
#include "src/clients/command/submit/plan_offer.hpp"
#include "src/clients/command/submit/published_software.hpp"
#include "src/clients/command/submit/submit_environment.hpp"
#include "src/clients/command/submit/submit_misses.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/credentials.hpp"

namespace hansa::client {
namespace {

void print_left_out(const std::map<std::string, std::string>& reasons) {
  for (const auto& [path, why] : reasons) print(tr("{} is not sent: {}\n", staging::in_quotes(path), why));
}

Outcome tell_nothing_changed() {
  print(tr("nothing was changed; to agree, run this again with --yes\n"));
  return 0;
}

void print_personal_settings(const Project& project, bool coloured) {
  ProjectPlan plan;
  std::map<std::string, std::string> left_out;
  for (const auto& setting : settings_of_user(project)) {
    if (auto why = why_setting_stays(setting); !why.empty()) {
      left_out[setting.path] = std::move(why);
      continue;
    }
    const auto size = files_below(setting.path, [](const auto& below, bool) { return staging::holds_secrets(below); });
    plan.mounts.push_back({{.source = setting.path, .path = setting.path},
                           setting.is_library ? tr("may load a library from it") : tr("may read it as a setting"),
                           true,
                           size});
  }
  print_plan(plan, project.file().folder, coloured);
  print_left_out(left_out);
}

void warn_if_consent_has_no_effect(Daemon& daemon) {
  const auto version = read_json(daemon, "/v1/version");
  if (version && !flag_of(*version, "travel_checks_misses"))
    return remark(tr("this has no effect yet, because your site's operator has not turned on travel_checks_misses"));
  if (version && !has_published_system(daemon))
    remark(tr("installed programs still need a watched run, because your site has not published its system"));
}

Result<nlohmann::json> own_job_named_in(Daemon& daemon, std::vector<std::string> words) {
  const auto equals = words.front().find('=');
  if (equals != std::string::npos) words.push_back(words.front().substr(equals + 1));
  words.erase(words.begin());
  if (words.size() != 1) return usage_error(tr("name one job, as in hansa prepare --missed wujiang-1042"));
  if (auto named = check_jobs(words); !named) return named.error();
  auto job = read_json(daemon, "/v1/jobs/" + escape(words.front()));
  if (job && text_of(*job, "user") != user_name_at(daemon))
    return refusal(tr("{} is a job of {}, who must agree to send its files", text_of(*job, "id"),
                      staging::shown_path(text_of(*job, "user"))));
  return job;
}

// The command then works as if its user had called it there.
Result<Project> enter_project_of(const nlohmann::json& job) {
  const auto submission = object_of(job, "submission");
  const auto folder = text_of(submission, submission.contains("submitted_from") ? "submitted_from" : "folder");
  if (::chdir(folder.c_str()) == 0) return Project::of_current_folder();
  return refusal(
      tr("the job's folder {} can't be entered: {}", staging::in_quotes(folder), staging::errno_text(errno)));
}

MissedPlan plan_in_project(Daemon& daemon, const Project& project, const nlohmann::json& job,
                           std::set<std::string> paths) {
  MissedByJob missed{.paths = std::move(paths), .folder = real_path("."), .has_system = has_published_system(daemon)};
  if (!object_of(job, "array_counts").empty() || !text_of(job, "task").empty()) missed.tasks = 2;
  const auto consent = project.recorded();
  std::ranges::copy_if(project.file().mounts, std::back_inserter(missed.mounts), [&](const MountForm& mount) {
    return covers(consent, real_path(mount.source), mount.writable);
  });
  return plan_for_missed(missed, KeptModules(own_site(known_sites(daemon)), {}));
}

// A missed setting is likely to be missed in the user's other projects too.
Status add_to_standing_consent(const Project& project, const std::vector<ProposedMount>& mounts) {
  Consent settings;
  for (const auto& each : mounts) {
    const auto& path = each.mount.source;
    if (is_hidden_in_home(path, plain_path(from_environment("HOME"))) && path.find("/.cache/") == std::string::npos &&
        !(path + "/").ends_with("/.git/") && path.find("/.git/") == std::string::npos &&
        why_setting_stays({path}).empty())
      settings[path] = false;
  }
  const auto record = project.standing_record();
  return settings.empty() || !record.exists() ? success() : record.add(settings, project.file().folder);
}

// A job's mounts are fixed at its submission.
void tell_how_to_run_again(const nlohmann::json& job) {
  print(tr("jobs that you submit from {} now take these files along. To run this job with them, submit it again\n",
           staging::in_quotes(real_path("."))));
  if (object_of(job, "array_counts").empty() && text_of(job, "task").empty()) return;
  const auto array = text_of(job, "number");
  print(
      tr("the array's waiting tasks still lack the files, so they stay at this site. If they are held, end them with "
         "hansa-scancel --state=PENDING {} and submit them again, or let them run as they are with hansa release {}\n",
         array, array));
}

}  // namespace

std::string standing_consent_withdrawn() {
  return tr("new jobs no longer take your personal settings along, and get no second run without --requeue\n");
}

bool would_standing_consent_cover(const std::set<std::string>& paths) {
  const auto project = Project::of_current_folder();
  if (!project || project->standing_record().exists()) return false;
  return std::ranges::any_of(settings_of_user(*project), [&](const PersonalSetting& setting) {
    const auto leads_to_it = [&](const std::string& path) { return path_is_within(setting.path, path); };
    return std::ranges::any_of(paths, leads_to_it) && why_setting_stays(setting).empty();
  });
}

Outcome prepare_all_projects(Context& context, const Project& project, const std::vector<std::string>& words,
                             bool agrees) {
  if (words == std::vector<std::string>{"--forget"}) {
    project.standing_record().remove();
    return print(standing_consent_withdrawn()), 0;
  }
  if (!words.empty()) return usage_error(tr("--all-projects takes no script, and no option but --yes or --forget"));
  print_personal_settings(project, context.coloured);
  print(
      tr("If you agree, this holds in all your projects:\n"
         "- Your jobs take such settings and libraries along to other sites, also those that you make later.\n"
         "- A run that is stopped for a missed file is repeated at this site, unless the job has --no-requeue.\n"
         "  What the job does outside its files, such as sending mail, may then happen twice.\n"));
  if (!agrees && !agrees_at_terminal(tr("agree? [y/N] "))) return tell_nothing_changed();
  if (auto recorded = project.standing_record().add({}, project.file().folder); !recorded) return recorded.error();
  print(tr("your consent is recorded; to withdraw it, run: {}\n", "hansa prepare --all-projects --forget"));
  warn_if_consent_has_no_effect(context.daemon);
  return 0;
}

Outcome prepare_missed(Context& context, const std::vector<std::string>& words, bool agrees) {
  const auto job = own_job_named_in(context.daemon, words);
  if (!job) return job.error();
  auto paths = files_missed_by(context.daemon, *job);
  if (paths.empty()) {
    print(
        tr("no host has reported that {} missed a file which exists here. Not every host can notice that; "
           "to watch a run at this site, use: hansa prepare --run SCRIPT\n",
           text_of(*job, "id")));
    return 0;
  }
  const auto project = enter_project_of(*job);
  if (!project) return project.error();
  const auto plan = plan_in_project(context.daemon, *project, *job, std::move(paths));
  if (project->file().mounts.size() + plan.mounts.size() > mounts_per_job_max)
    return refusal(tr("the job needs more than {} mounts: name a folder that holds several of its paths with --mount",
                      std::to_string(mounts_per_job_max)));
  print_plan({.mounts = plan.mounts}, project->file().folder, context.coloured);
  print_left_out(plan.left_out);
  if (plan.mounts.empty()) return print(tr("to keep the job at this site, submit it with --travel never\n")), 0;
  const auto agreed = offer_mounts(*project, plan.mounts, agrees);
  if (!agreed) return agreed.error();
  if (!*agreed) return tell_nothing_changed();
  if (auto added = add_to_standing_consent(*project, plan.mounts); !added) return added.error();
  tell_how_to_run_again(*job);
  return 0;
}

}  // namespace hansa::client
