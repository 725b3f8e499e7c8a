#include "src/clients/command/submit/project_plan.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>

#include "hansa/types/job_home.hpp"
#include "hansa/types/job_system.hpp"
#include "hansa/types/modules.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_options/submit_json.hpp"
#include "src/api/json/job_remarks.hpp"
#include "src/api/json/secret_variables.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/submit/brought_modules.hpp"
#include "src/clients/command/submit/mount_groups.hpp"
#include "src/clients/command/submit/published_software.hpp"
#include "src/clients/command/submit/submit_environment.hpp"
#include "src/clients/command/submit/submit_mounts.hpp"
#include "src/clients/command/submit/travel_option.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

bool includes_mount(const MountForm& outer, const MountForm& inner) {
  return path_is_within(inner.path, outer.path) && (outer.writable || !inner.writable || outer.source != outer.path);
}

class ProjectPlanner {
 public:
  ProjectPlanner(Context& context, const Work& work, SubmitForm form, bool sends_modules)
      : context_(context),
        work_(work),
        form_(std::move(form)),
        sends_modules_(sends_modules),
        sites_(known_sites(context.daemon)) {}

  Result<ProjectPlan> plan(const Project& project, const std::vector<MountForm>& personal) && {
    const auto declared = form_.mounts;
    evidence_ = Evidence::of(project);
    evidence_.is_prepared = true;
    auto lacking = project.check_consent(form_);
    refuse_new_keys(project.settings_with_new_keys(), lacking);
    form_.mounts.insert(form_.mounts.begin(), personal.begin(), personal.end());
    const bool stays = is_asked_to_stay(form_);
    form_.travel.clear();
    for (int round = 0; round < rounds_max; ++round) {
      const auto before = form_.mounts.size();
      if (auto looked = look(); !looked) return looked.error();
      if (round == 0) propose_declared(declared, lacking);
      if (form_.mounts.size() == before) break;
    }
    check_limits();
    check_secrets();
    plan_.obstacles.merge(lasting_);
    if (stays) plan_.obstacles.insert(tr("was asked to stay"));
    if (declared.size() + static_cast<std::size_t>(std::ranges::count_if(plan_.mounts, &ProposedMount::is_new)) >
        mounts_per_job_max)
      return refusal(tr("the job needs more than {} mounts: name a folder that holds several of its paths with --mount",
                        std::to_string(mounts_per_job_max)));
    return std::move(plan_);
  }

  std::vector<MountForm> mounts_within(Consent consent, const Project& project) && {
    limit_ = std::move(consent);
    evidence_ = Evidence::of(project);
    project.check_consent(form_);
    for (const auto& mount : form_.mounts) declared_paths_.insert(mount.path);
    for (int round = 0; round < rounds_max && lasting_.empty(); ++round) {
      const auto before = form_.mounts.size();
      if (!look()) return {};
      if (form_.mounts.size() == before) break;
    }
    if (plan_.mounts.empty() || !lasting_.empty() || are_mounts_declared_elsewhere()) return {};
    check_limits();
    std::vector<MountForm> mounts;
    for (const auto& each : plan_.mounts) mounts.push_back(each.mount);
    return plan_.obstacles.empty() ? mounts : std::vector<MountForm>();
  }

 private:
  static constexpr int rounds_max = 24;

  // The job can go to a site that announces the same paths, and needs no copy there.
  bool are_mounts_declared_elsewhere() const {
    std::vector<Finding> paths;
    paths.reserve(plan_.mounts.size());
    for (const auto& each : plan_.mounts) paths.push_back({.path = each.mount.path});
    const auto sites = list_of(sites_, "sites");
    return std::any_of(sites.begin(), sites.end(), [&](const nlohmann::json& site) {
      return !flag_of(site, "self") && is_allowed_site(form_, text_of(site, "site")) && declares_all(site, paths);
    });
  }

  Status look() {
    const SubmitFolder folder(form_);
    nlohmann::ordered_json unused;
    const Bundle none;
    const SubmitParts parts{work_, form_, folder, none, evidence_};
    const auto survey = survey_job(context_, parts, unused);
    if (!survey) return survey.error();
    folder_ = survey->around.folder;
    kept_ = KeptModules(own_site(sites_), survey->needs);
    plan_.obstacles.clear();
    plan_.environment = survey->environment.parts;
    plan_.needs_apptainer = survey->needs.host_labels.contains(apptainer_label);
    if (folder.stays()) plan_.obstacles.insert(tr("has a folder that {}", tr(folder.obstacle())));
    plan_.host_programs = survey->host_programs;
    plan_.unknown_programs = survey->unknown_programs.empty() ? "" : calls_unknown_programs(*survey);
    plan_.unwatched_parts = uses_unwatched_parts(*survey);
    plan_.was_watched = survey->was_watched;
    for (const auto* findings : {&survey->needs.findings, &survey->mounted}) {
      for (const auto& finding : *findings) {
        if (finding.is_watched)
          (finding.access == PathAccess::written ? seen_written_ : seen_read_).insert(finding.path);
      }
    }
    propose_targets_of(folder.links_outside());
    propose_unpublished(parts, *survey);
    for (const auto& finding : survey->mounted) {
      if (const auto mount = allowed_mount_for(finding);
          mount && finding.access == PathAccess::written && mount->writable)
        propose(*mount, finding.text);
    }
    return success();
  }

  bool may_run_in_system() const {
    const auto sites = list_of(sites_, "sites");
    const auto runs_systems = [&](const nlohmann::json& site) {
      const auto abilities = list_of(site, "abilities");
      return !flag_of(site, "self") && is_allowed_site(form_, text_of(site, "site")) &&
             std::count(abilities.begin(), abilities.end(), std::string(systems_label)) > 0;
    };
    return !sends_modules_ && !plan_.needs_apptainer && !form_.architectures &&
           std::any_of(sites.begin(), sites.end(), runs_systems);
  }

  // The site's published system brings its modules and files along, so the user need not send them.
  void propose_unpublished(const SubmitParts& parts, const JobSurvey& survey) {
    const auto& needs = survey.needs;
    if (may_run_in_system()) {
      const PublishedSoftware published(context_.daemon, parts, survey);
      if (published.has_all(needs.modules)) return propose_for(published.beyond(needs.findings), plan_.obstacles);
    }
    if (!needs.modules.empty()) propose_modules(survey);
    propose_for(needs.findings, plan_.obstacles);
  }

  void propose_targets_of(const std::vector<std::string>& links) {
    std::vector<Finding> findings;
    findings.reserve(links.size());
    for (const auto& link : links)
      findings.push_back({NeedKind::path, tr("uses the link {}, which leaves the folder", staging::in_quotes(link)),
                          real_path(folder_ + "/" + link),
                          suggests_output(link) ? PathAccess::may_be_written : PathAccess::read});
    propose_for(findings, plan_.obstacles);
  }

  // Applies the checks of a real submission, as if the user had agreed to all mounts, and notes failures as obstacles.
  void check_limits() {
    form_.manner.test_only = true;
    for (auto& mount : form_.mounts) mount.has_consent = true;
    SubmitMounts mounts(context_.daemon, form_);
    if (!mounts.ask_site()) return;
    const SubmitFolder folder(form_);
    const auto told = context_.daemon.ask({.target = "/v1/version"});
    const auto limit = number_of(object_of(nlohmann::json::parse(told ? told->body : "{}", nullptr, false), "limits"),
                                 "folder_bytes_max");
    if (limit > 0 && static_cast<double>(folder.bytes()) > limit)
      plan_.obstacles.insert(tr("has a folder that {}", folder.obstacle()));
    std::string tie;
    nlohmann::ordered_json job;
    const auto looked = mounts.look_at_files(folder);
    if (looked) mounts.add_to(job, tie);
    if (!looked) tie = tr("would be refused: {}", to_local_text(reason_of(looked.error())));
    if (!tie.empty()) plan_.obstacles.insert(tie);
  }

  void check_secrets() {
    JobPayload payload;
    payload.script = work_.script;
    payload.arguments = work_.arguments;
    payload.environment = variables_to_send(work_, form_);
    const auto secrets = gateway::unnamed_secrets(payload, Withholding::credentials);
    if (const auto name = gateway::secrets_named_by(payload, secrets); !name.empty())
      plan_.obstacles.insert(tr("names the secret {} (to send it, {})", name, gateway::how_to_send_secrets(name)));
  }

  Status check_allowed(const std::string& path) const {
    const auto name = kept_.touched_by(path);
    return name.empty() ? success() : refusal(tr("the operator keeps the module {} at this site", name));
  }

  // Whether to propose the path as writable. If a watched run only read it, its name must suggest results.
  bool is_for_results(const std::string& path) const {
    if (!plan_.was_watched || is_within_any(path, seen_written_)) return true;
    const bool was_only_read = seen_read_.contains(path) || has_path_below(seen_read_, path);
    return !is_setting_or_library(path, folder_) && (!was_only_read || suggests_output(path.substr(path.rfind('/'))));
  }

  Result<MountForm> allowed_mount_for(const Finding& finding) const {
    auto mount = mount_for(finding);
    if (auto allowed = mount ? check_allowed(mount->source) : mount.error(); !allowed) return allowed.error();
    mount->writable = mount->writable && (is_for_results(mount->path) || !path_exists(mount->path));
    return mount;
  }

  void propose_for(const std::vector<Finding>& findings, std::set<std::string>& obstacles) {
    UsedPaths used{.paths_min = 5, .may_be_mounted = [&](const std::string& folder) {
                     return may_stand_for_its_files(folder, folder_) && !path_is_within(folder, folder_) &&
                            check_allowed(folder).ok();
                   }};
    std::map<std::string, std::string> reasons;
    for (const auto& finding : findings) {
      const auto mount = allowed_mount_for(finding);
      if (!mount) {
        obstacles.insert(finding.text + ": " + mount.error().text);
      } else if (mount->writable || finding.is_watched) {
        propose(*mount, finding.text);
      } else if (finding.kind != NeedKind::software && mount->path == staging::parent_of(finding.path) &&
                 std::filesystem::path(finding.path).has_extension() && path_exists(finding.path)) {
        // Mount only the file and its companions (genome.fa.fai for genome.fa), unless their folder holds little else.
        used.listed.insert(mount->path);
        reasons.emplace(finding.path, finding.text);
        for (const auto& path : companions_of(finding.path)) {
          if (check_mountable(path)) reasons.emplace(path, finding.text);
        }
      } else {
        reasons.emplace(mount->path, finding.text);
      }
    }
    for (const auto& each : reasons) used.whole.insert(each.first);
    for (const auto& path : group_into_mounts(used))
      propose({.source = path, .path = path}, reasons.lower_bound(reasons.contains(path) ? path : path + "/")->second);
  }

  void refuse_new_keys(const std::set<std::string>& paths, std::vector<MountForm>& lacking) {
    std::erase_if(lacking, [&](const MountForm& mount) {
      if (!paths.contains(real_path(mount.source))) return false;
      lasting_.insert(tr("mounts {}, which now holds keys: take them out, or agree to send them with --mount",
                         staging::in_quotes(mount.source)));
      return true;
    });
  }

  // Also proposes the mounts that were given on the command line, so that they are written into hansa.toml.
  void propose_declared(const std::vector<MountForm>& declared, std::vector<MountForm> mounts) {
    std::ranges::copy_if(declared, std::back_inserter(mounts), &MountForm::has_consent);
    for (const auto& mount : mounts) {
      const auto why = tr("names {}", staging::in_quotes(mount.source + mount.dataset));
      const bool is_private =
          mount.dataset.empty() && !staging::why_folder_is_not_sent(mount.source, from_environment("HOME")).empty();
      const auto allowed = is_private ? check_mountable(mount.source) : check_allowed(mount.source);
      if (allowed) add({mount, why, mount.has_consent && !mount.is_of_pyxis});
      if (!allowed) lasting_.insert(why + ": " + allowed.error().text);
    }
  }

  // Proposes mounts for the files of all the job's modules, or for none if one of them can't be sent.
  void propose_modules(const JobSurvey& survey) {
    const auto& modules = survey.needs.modules;
    if (!sends_modules_ && is_announced_elsewhere(modules, sites_)) return;
    const auto why = gateway::with_modules("", modules);
    const auto give_up = [&](const std::string& text) { plan_.obstacles.insert(why + ": " + text); };
    const auto files = files_of_modules(survey.needs, survey.around.variables);
    if (!files) return give_up(tr("their folders were not found in MODULEPATH, or belong to the system"));
    for (const auto& path : files->paths) {
      for (const auto& allowed : {check_allowed(path), check_mountable(path)}) {
        if (!allowed) return give_up(staging::in_quotes(path) + ": " + allowed.error().text);
      }
    }
    for (const auto& path : files->paths) propose({.source = path, .path = path}, tr("needs it for its modules"));
  }

  void propose(MountForm mount, const std::string& why) {
    if (plan_.mounts.size() > 8 * mounts_per_job_max) return;  // far too many: the plan will be refused anyway
    if (std::ranges::any_of(form_.mounts, [&](const auto& old) { return includes_mount(old, mount); })) return;
    if (is_within_any(mount.path, declared_paths_)) return;
    if (limit_ && !covers(*limit_, real_path(mount.source), mount.writable)) return void(lasting_.insert(why));
    std::erase_if(plan_.mounts, [&](const auto& old) {
      return !old.mount.has_consent && old.is_new && includes_mount(mount, old.mount);
    });
    form_.mounts.push_back(mount);
    add({std::move(mount), why});
  }

  void add(ProposedMount proposed) {
    const auto source = proposed.mount.source;
    if (plan_.mounts.size() <= mounts_per_job_max)
      proposed.size = files_below(source, filter_of({.folder = source, .is_editable = true}, folder_));
    plan_.mounts.push_back(proposed);
    std::vector<Finding> targets;
    for (const auto& target : proposed.size.outside) {
      if (!path_is_within(target, folder_))
        targets.push_back({NeedKind::path,
                           tr("reaches {} by a link in {}", staging::in_quotes(target), staging::in_quotes(source)),
                           target});
    }
    propose_for(targets, lasting_);
  }

  Context& context_;
  const Work& work_;
  SubmitForm form_;
  const bool sends_modules_;
  const nlohmann::json sites_;
  KeptModules kept_{nlohmann::json::object(), {}};
  std::string folder_;
  Evidence evidence_;
  std::set<std::string> seen_read_, seen_written_;  // the paths that watched runs read and wrote
  std::set<std::string> lasting_;                   // obstacles that a later round does not find again
  std::optional<Consent> limit_;          // set at a submission, where nobody is asked: any other mount is an obstacle
  std::set<std::string> declared_paths_;  // at a submission: the job's own mounts, which stay as they are
  ProjectPlan plan_;
};

}  // namespace

// Fails if modules are in use and the daemon does not answer, since only the site knows which modules must stay.
Result<ProjectPlan> plan_project(Context& context, const Project& project, const Work& work, SubmitForm form,
                                 bool sends_modules, const std::vector<MountForm>& personal) {
  if (!from_environment("MODULEPATH").empty() || !modules_loaded_by(work.script).empty()) {
    if (const auto reply = context.daemon.ask({.target = "/v1/sites"}); !reply) return reply.error();
  }
  return ProjectPlanner(context, work, std::move(form), sends_modules).plan(project, personal);
}

std::vector<MountForm> mounts_agreed_elsewhere(Context& context, const Project& project, const Work& work,
                                               const SubmitForm& form) {
  if (!form.in_folder || is_asked_to_stay(form) || form.travel == "always" || !form.workspace.empty() ||
      !from_environment("HANSA_FOLDER_COPY").empty())
    return {};
  auto consent = project.agreed_elsewhere();
  if (const auto folder = real_path("."); consent.empty() || is_private_folder(folder) || !is_utf8(folder)) return {};
  return ProjectPlanner(context, work, form, false).mounts_within(std::move(consent), project);
}

}  // namespace hansa::client
