#include "src/clients/command/submit/submit_needs.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/submit/brought_modules.hpp"
#include "src/clients/command/submit/job_survey.hpp"
#include "src/clients/command/submit/mount_proposal.hpp"
#include "src/clients/command/submit/project.hpp"
#include "src/clients/command/submit/published_software.hpp"
#include "src/clients/command/submit/submit_environment.hpp"
#include "src/clients/command/submit/travel_option.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

class NeedsOfSubmission {
 public:
  NeedsOfSubmission(Context& context, const SubmitParts& parts, const SubmitMisses& misses, JobSurvey& survey,
                    nlohmann::ordered_json& job)
      : context_(context), parts_(parts), form_(parts.form), misses_(misses), survey_(survey), job_(job) {}

  JobTies add() {
    auto advice = can_be_prepared() ? advice_to_prepare() : "";
    if (!survey_.environment.parts.empty()) bring_environment();
    for (const auto& [name, value] : needs_.variables) job_["environment"].emplace(name, shown_as_utf8(value));
    write_findings();
    if (write_programs()) explain_lack_of_evidence(advice);
    if (advice.empty()) advice = warning_of_unnoticed_end();
    if (advice.empty()) advice = warning_of_unwatched_parts();
    keep_out_of_differing_system();
    write_system_files();
    keep_user_for_mounts();
    write_machine();
    return {published_.with_modules(need_, needs_.modules), advice};
  }

 private:
  // A workflow step's script is a temporary file, so the advice is to watch the whole workflow instead.
  std::string command_to_watch() const {
    return needs_.is_workflow_step ? "hansa prepare --run --here -- WORKFLOW_COMMAND"
                                   : advised_command(parts_.work, options_to_watch(form_));
  }

  // With the user's standing consent, the site lets such a job go to hosts that run it in the published system.
  void explain_lack_of_evidence(std::string& advice) {
    const bool needs_no_watch = published_.differing_path().empty() && misses_.can_replace_evidence();
    need_ = needs_.findings.empty() ? "" : need_ + ", ";
    if (needs_no_watch && misses_.has_consent()) {
      need_ += tr("calls installed programs, so a host must run it in the site's published system");
      return;
    }
    need_ += calls_unknown_programs(survey_);
    advice = needs_no_watch
                 ? advice_of_standing_consent()
                 : tr("to let Hansa watch what the job uses, and send that along, run: {}", command_to_watch());
  }

  // Whether only personal settings keep the job here, as ~/.profile does for a login shell.
  bool lacks_only_standing_consent() const {
    if (misses_.has_consent() || needs_.findings.empty()) return false;
    const auto settings = personal_settings_in(plain_path(around_.home));
    const auto is_setting = [&](const Finding& finding) {
      const auto setting = std::ranges::find(settings, finding.path, &PersonalSetting::path);
      return setting != settings.end() && why_setting_stays(*setting).empty();
    };
    return std::ranges::all_of(needs_.findings, is_setting) && misses_.can_replace_evidence();
  }

  std::string advice_to_prepare() const {
    if (lacks_only_standing_consent()) return advice_of_standing_consent();
    const auto command = !needs_.is_workflow_step ? advised_command(parts_.work)
                         : around_.is_prepared    ? command_to_watch()
                                                  : "hansa prepare";
    return form_.is_remote
               ? tr("the job goes without files of this machine that it names; to send them next time, run: {}",
                    command)
               : tr("to see what keeps the job here, and to send that along, run: {}", command);
  }

  bool can_be_prepared() const {
    if (!form_.unagreed_path.empty()) return true;
    if (is_asked_to_stay(form_) || parts_.folder.is_of_parent()) return false;
    if (!std::ranges::all_of(form_.mounts, &MountForm::has_consent)) return true;
    if (form_.travel == "always") return false;
    if (!parts_.folder.links_outside().empty()) return true;
    auto findings = published_.beyond(needs_.findings);
    std::erase_if(findings, [](const Finding& finding) { return !mount_for(finding); });
    const auto modules =
        published_.has_all(needs_.modules) ? std::nullopt : files_of_modules(needs_, around_.variables);
    if (findings.empty() && !modules) return false;
    const auto sites = known_sites(context_.daemon);
    const KeptModules kept(own_site(sites), needs_);
    const auto may_go = [&](const std::string& path) { return kept.touched_by(path).empty(); };
    return std::ranges::any_of(findings, may_go, &Finding::path) ||
           (modules && std::ranges::all_of(modules->paths, may_go) && !is_announced_elsewhere(needs_.modules, sites));
  }

  // Prefers an environment other than Conda's base or pyenv's scripts, which are sent only to start the other one.
  std::string main_environment() const {
    for (const auto& folder : survey_.environments) {
      if (path_exists(folder + "/conda-meta") && !path_exists(folder + "/bin/conda")) return folder;
    }
    for (const auto& part : survey_.environment.parts) {
      if (path_exists(part.folder + "/bin/python")) return part.folder;
    }
    return survey_.environment.parts.front().folder;
  }

  void bring_environment() {
    const auto& environment = survey_.environment;
    const auto name = staging::in_quotes(main_environment());
    need_ = tr("uses the environment {}", name);
    // Copies of the job's folder omit Python environments. So one in that folder is uploaded even if the job runs here.
    const bool is_inside = std::ranges::any_of(survey_.environments,
                                               [&](const auto& f) { return path_is_within(f, survey_.folder_sent); });
    if (is_inside || form_.is_remote ||
        (!parts_.folder.is_of_parent() && may_leave(context_.daemon, form_, published_.beyond(needs_.findings)))) {
      const auto sent =
          send_environment(context_.daemon, environment, survey_.folder_sent, form_.manner.test_only, job_);
      if (sent) return;
      remark(tr("the environment {} can't travel: {}", name, sent.error().text));
    }
    if (overrules_findings(form_) && (form_.travel == "always" || needs_.named_environments.empty())) return;
    for (const auto& part : environment.parts) needs_.findings.push_back({NeedKind::software, need_, part.folder});
  }

  void write_findings() {
    if (needs_.same_path && need_.empty())
      need_ = tr("names its folder by the path {}", staging::in_quotes(around_.folder));
    for (const auto& finding : needs_.findings) {
      if (finding.path.empty() || (finding.kind == NeedKind::home && !survey_.keeps_home)) {
        job_["needs"]["home"] = true;
      } else {
        job_["needs"]["paths"].push_back(shown_as_utf8(finding.path));
      }
      needs_.same_path = needs_.same_path || finding.kind == NeedKind::parent;
    }
    if (needs_.findings.empty()) return;
    need_ = needs_.findings.front().text;
    for (std::size_t i = 1; i < std::min<std::size_t>(3, needs_.findings.size()); ++i) {
      if (need_.find(needs_.findings[i].text) == need_.npos) need_.append(", ").append(needs_.findings[i].text);
    }
  }

  // Adds the programs that a host must have, unless the daemon is too old for that (0.4.0). Returns true if the job
  // must stay at this site because it calls a program that was never watched under strace.
  bool write_programs() {
    if (is_asked_to_stay(form_) || (survey_.host_programs.empty() && survey_.unknown_programs.empty())) return false;
    const auto version = read_json(context_.daemon, "/v1/version");
    if (!version || !version->contains("travel_needs_evidence")) return false;
    for (const auto& name : survey_.host_programs) job_["needs"]["programs"].push_back(shown_as_utf8(name));
    if (form_.is_remote && form_.travel != "always")
      warn_laptop(survey_.unknown_programs.empty() ? uses_unwatched_parts(survey_) : calls_unknown_programs(survey_));
    if (parts_.folder.stays() || survey_.unknown_programs.empty() ||
        !waits_for_evidence(context_.daemon, *version, form_))
      return false;
    job_["needs"]["lacks_evidence"] = true;
    return true;
  }

  void keep_out_of_differing_system() {
    const auto& path = published_.differing_path();
    if (path.empty()) return;
    job_["needs"]["host_software"] = true;
    need_.append(need_.empty() ? "" : ", ")
        .append(tr("uses {}, which the site's published system does not have as it is here", staging::in_quotes(path)));
  }

  // Warns a remote user that the job may need unknown files. --quiet and --parsable store the warning with the job.
  void warn_laptop(const std::string& unknown) {
    if (unknown.empty()) return;
    const auto warning = tr("warning: the job {}; to see them, run: {}", unknown, command_to_watch());
    if (!form_.manner.parsable && !form_.manner.quiet) return remark(warning);
    job_["remarks"]["lines"].push_back(warning);
  }

  // A program in the job's folder is sent along. If it was never watched, the job may still leave, with a warning.
  std::string warning_of_unwatched_parts() const {
    const auto unwatched = uses_unwatched_parts(survey_);
    if (unwatched.empty() || !needs_.findings.empty() || is_asked_to_stay(form_)) return {};
    const auto version = read_json(context_.daemon, "/v1/version");
    if (!version || !waits_for_evidence(context_.daemon, *version, form_)) return {};
    return tr("warning: the job {}; to see them, run: {}", unwatched, command_to_watch());
  }

  // Snakemake's --cluster learns of a step's end from a file that the step leaves. A stopped run leaves none.
  std::string warning_of_unnoticed_end() const {
    const bool ends_with_file = needs_.is_workflow_step && parts_.work.script.contains(".jobfailed");
    if (!ends_with_file || !needs_.findings.empty() || !misses_.may_end_job()) return {};
    return tr(
        "warning: if another site stops this step for a missed file, Snakemake waits for it for ever; to have it run "
        "again here, submit the steps with sbatch --requeue");
  }

  // Exports USER if a mount's path holds the name. A host sets its own USER, and /scratch/$USER would miss the mount.
  void keep_user_for_mounts() {
    const auto user = around_.variables.find("USER");
    const auto has_name = [&](const MountForm& mount) {
      return !path_is_within(mount.path, around_.home) && (mount.path + "/").contains("/" + user->second + "/");
    };
    if (user == around_.variables.end() || std::ranges::none_of(form_.mounts, has_name)) return;
    auto& named = job_["environment"]["HANSA_EXPORT"];
    named = (named.is_string() ? named.get<std::string>() + "," : "") + "USER,LOGNAME";
  }

  // The list has a size limit, so it takes one file of each font and package, then data, and then source code.
  // Programs fail if a module is missing, but often go on without a table or a grid.
  void write_system_files() {
    constexpr std::size_t bytes_max = 32U << 10;
    std::map<std::string, std::string> lines;
    std::size_t bytes = 0;
    for (const int pass : {0, 1, 2}) {
      std::string_view last;
      for (const auto& [whole, path] : survey_.system_files) {
        const bool is_source = is_among(std::filesystem::path(path).extension().native(), " .py .pm .pl .rb .h .hpp ");
        const int rank = std::exchange(last, whole) != whole ? 0 : is_source ? 2 : 1;
        if (rank == pass && (bytes += whole.size() + path.size()) < bytes_max)
          lines[whole].append(whole).append("\t").append(path).append("\n");
      }
    }
    std::string text;
    for (const auto& each : lines) text += each.second;
    if (!text.empty()) job_["environment"][system_files_variable] = shown_as_utf8(text);
  }

  void write_machine() {
    if (needs_.same_path && !is_system_path(around_.folder)) labels_.insert(mounts_folder_label);
    if (needs_.same_path && is_system_path(around_.folder) && form_.travel != "always") job_["needs"]["home"] = true;
    if (form_.architectures) needs_.architectures.clear();
    if (needs_.glibc_minor > 0 && (survey_.has_own_folder || job_.contains("volumes"))) {
      const auto version = "2." + std::to_string(needs_.glibc_minor);
      labels_.insert(glibc_label + (">=" + version));
      if (need_.empty()) need_ = tr("has programs that need glibc {}", version);
    }
    if (need_.empty() && labels_.contains(apptainer_label)) need_ = tr("uses {}", "Apptainer");
    if (!labels_.empty()) job_["needs"]["host_labels"] = labels_;
    if (!needs_.architectures.empty()) job_["needs"]["architectures"] = needs_.architectures;
  }

  Context& context_;
  const SubmitParts& parts_;
  const SubmitForm& form_;
  const SubmitMisses& misses_;
  JobSurvey& survey_;
  nlohmann::ordered_json& job_;
  const Surroundings& around_ = survey_.around;
  JobNeeds& needs_ = survey_.needs;
  std::set<std::string>& labels_ = needs_.host_labels;
  const PublishedSoftware published_{context_.daemon, parts_, survey_};
  std::string need_;
};

}  // namespace

bool waits_for_evidence(Daemon& daemon, const nlohmann::json& version, const SubmitForm& form) {
  const bool is_at_site = text_of(version, "files") == "read" && !form.is_remote &&
                          (form.in_folder || !daemon.address().socket_path.empty());
  return is_at_site && flag_of(version, "travel_needs_evidence") && form.travel != "always" && form.workspace.empty() &&
         form.sites != std::vector{text_of(version, "site")};
}

Result<JobTies> add_needs(Context& context, const SubmitParts& parts, const SubmitMisses& misses,
                          nlohmann::ordered_json& job) {
  auto survey = survey_job(context, parts, job);
  if (!survey) return survey.error();
  return NeedsOfSubmission(context, parts, misses, *survey, job).add();
}

}  // namespace hansa::client
