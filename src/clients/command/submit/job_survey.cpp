#include "src/clients/command/submit/job_survey.hpp"

#include <sys/utsname.h>

#include <algorithm>
#include <filesystem>

#include "hansa/types/architecture.hpp"
#include "hansa/types/modules.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/elf_file.hpp"
#include "src/api/job_options/script_paths.hpp"
#include "src/api/json/json_script.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/submit/submit_environment.hpp"
#include "src/clients/command/submit/travel_option.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

constexpr const char* empty_job_folder = "/nonexistent/job";
constexpr std::size_t compiled_files_max = 2'000;

std::set<std::string> architecture_here() {
  utsname machine{};
  ::uname(&machine);
  if (architecture_named(machine.machine).empty()) return {};
  return {machine.machine};
}

class JobSurveyor {
 public:
  JobSurveyor(Context& context, const SubmitParts& parts, nlohmann::ordered_json& job)
      : context_(context), parts_(parts), form_(parts.form), job_(job), survey_{surroundings()} {}

  Result<JobSurvey> survey() && {
    if (auto read = read_texts(); !read) return read.error();
    survey_.has_own_folder = has_own_folder();
    survey_.keeps_home = is_named_by_export("HOME");
    survey_.environments = environments_used();
    if (survey_.environments.contains(activated_environment(around_.variables)))
      activated_ = activated_environment(around_.variables);
    if (runs_without_image_) add_evidence(parts_.evidence, parts_.work, survey_);
    const auto is_sure = [&](const Finding& finding) { return is_beyond_doubt(finding); };
    if (context_.has_slurms_name || std::ranges::any_of(needs_.findings, is_sure)) job_["needs"]["strict"] = true;
    keep_findings_that_count();
    survey_compiled_files();
    if (!survey_.environments.empty() || !(needs_.single_files.empty() || parts_.folder.stays())) take_environment();
    settle_by_mounts(context_.daemon, form_.mounts, survey_);
    if (needs_.host_labels.contains(brought_modules_label)) {
      job_["needs"]["modules"] = needs_.modules;
      needs_.architectures = architecture_here();
    }
    if (overrules_findings(form_))
      std::erase_if(needs_.findings, [&](const Finding& f) { return form_.travel == "always" || !is_left_behind(f); });
    return std::move(survey_);
  }

 private:
  bool has_own_folder() const { return !parts_.folder.path().empty() && !parts_.folder.is_of_parent(); }
  const std::vector<ManifestEntry>& files() const {
    return has_own_folder() ? parts_.folder.files() : parts_.bundle.manifest.entries;
  }

  Surroundings surroundings() const {
    Surroundings around{.folder = has_own_folder() ? parts_.folder.path() : empty_job_folder,
                        .start_folder = form_.chdir.empty() ? parts_.bundle.workdir : form_.chdir,
                        .home = from_environment("HOME"),
                        .variables = exported(form_.export_words, parts_.work.environment),
                        .container_mounts = form_.container_mounts,
                        .has_workspace = !form_.workspace.empty(),
                        .is_prepared = parts_.evidence.is_prepared};
    around.variables.try_emplace("PATH", "/usr/local/bin:/usr/bin:/bin");  // what a job with --export=NONE gets
    std::error_code error;
    if (!parts_.bundle.manifest.empty())
      around.folder = plain_path(std::filesystem::absolute(parts_.bundle.base, error));
    if (form_.passed_through.chdir) around.start_folder = *form_.passed_through.chdir;
    for (const auto& entry : files()) {
      if (entry.kind != EntryKind::folder) around.sent_files.insert(entry.path);
    }
    if (has_own_folder() && !parts_.folder.stays()) around.left_out = parts_.folder.left_out();
    for (const auto& mount : form_.mounts) {
      if (mount.source == mount.path) around.mounted.insert(mount.path);
    }
    for (const auto& output : form_.output_datasets) around.output_folders.insert(around.folder + "/" + output.second);
    return around;
  }

  Status read_texts() {
    const auto has_no_variant = [&](const std::string& model) {
      return std::ranges::count(form_.variants, model, &VariantForm::model) == 0;
    };
    if (form_.variants.empty() || std::ranges::any_of(form_.models, has_no_variant))
      read_text(parts_.work, around_, {});
    if (const auto& setup = form_.passed_through.setup) read_setup(wrapped_command(*setup));
    for (std::size_t i = 0; i < form_.variants.size(); ++i) {
      const auto& variant = form_.variants[i];
      const auto work = variant.script.empty() ? parts_.work : read_script(variant.script, parts_.work.arguments);
      if (!work) return work.error();
      if (!variant.script.empty()) gateway::add_script(job_["variants"][i], work->script);
      auto around = around_;
      for (const auto& [name, value] : variant.environment) around.variables[name] = value;
      if (const auto own = read_text(*work, around, variant); !own.empty() && !form_.architectures)
        job_["variants"][i]["architectures"] = own;
    }
    return success();
  }

  // Adds the needs of the --setup command. Paths that it creates in ~ don't count, as it creates them at a host too.
  void read_setup(const Work& work) {
    auto found = form_.image.empty() ? find_needs(work, around_) : needs_in_image(work, around_);
    std::erase_if(found.findings, [&](const Finding& finding) {
      return finding.kind == NeedKind::home && !finding.path.empty() &&
             (!path_exists(finding.path) || path_is_within(plain_path(around_.home + "/.local/bin"), finding.path));
    });
    std::ranges::move(found.findings, std::back_inserter(needs_.findings));
    for (const auto& name : found.modules) add_module(name, needs_.modules);
    if (!found.modules.empty()) job_["needs"]["modules"] = needs_.modules;
    std::ranges::move(found.module_paths, std::back_inserter(needs_.module_paths));
    needs_.same_path = needs_.same_path || found.same_path;
    if (found.host_labels.contains(apptainer_label)) needs_.host_labels.insert(apptainer_label);
  }

  // Adds the needs of one script, and returns the architectures of the programs that it calls.
  std::set<std::string> read_text(const Work& work, const Surroundings& around, const VariantForm& variant) {
    const bool has_image = !form_.image.empty() || !variant.image.empty();
    auto found = has_image ? needs_in_image(work, around) : find_needs(work, around);
    std::ranges::move(found.findings, std::back_inserter(needs_.findings));
    for (const auto& name : found.modules) add_module(name, needs_.modules);
    const bool chooses_environment = !environment_chosen_by(work.script).empty();
    if (!has_image && (chooses_environment || !found.makes_environment)) makes_own_environment_ = false;
    // Send the list of modules even if it is empty, or the site would guess them from the script's text.
    if (chooses_environment || !found.modules.empty() || !modules_loaded_by(work.script).empty())
      job_["needs"]["modules"] = needs_.modules;
    auto text = work.script + "\n";
    for (const auto& argument : work.arguments) text.append(argument).append(" ");
    if (needs_pmi(text)) job_["needs"]["pmi"] = true;
    if (found.calls_srun && !leaves_ranks_to_default(text, true)) job_["passed_through"]["calls-srun"] = "1";
    runs_without_image_ = runs_without_image_ || !has_image;
    if (!has_image) needs_.glibc_minor = std::max(needs_.glibc_minor, found.glibc_minor);
    needs_.same_path = needs_.same_path || found.same_path;
    needs_.installs_packages = needs_.installs_packages || found.installs_packages;
    needs_.installs_for_user = needs_.installs_for_user || found.installs_for_user;
    if (found.installs_packages) needs_.install_target = found.install_target;
    if (!has_image && !found.makes_environment) needs_.programs.merge(found.programs);
    if (!has_image && !found.makes_environment) needs_.possible_programs.merge(found.possible_programs);
    if (!has_image) needs_.own_programs.merge(found.own_programs);
    needs_.optional_programs.merge(found.optional_programs);
    needs_.is_workflow_step = needs_.is_workflow_step || found.is_workflow_step;
    needs_.environments.merge(found.environments);
    needs_.host_labels.merge(found.host_labels);
    needs_.variables.merge(found.variables);
    std::ranges::move(found.module_paths, std::back_inserter(needs_.module_paths));
    if (!has_image && !found.makes_environment && !parts_.folder.is_of_parent()) {
      needs_.named_environments.merge(found.named_environments);
      needs_.single_files.merge(found.single_files);
    }
    if (form_.variants.empty()) needs_.architectures = found.architectures;
    return found.architectures;
  }

  bool is_named_by_export(const char* name) const {
    return std::ranges::count(split(export_marker(form_.export_words), ','), name) > 0;
  }

  // The needs of a job with an image, which supplies programs and modules. The user's files that the job names still
  // count if it runs in its submission folder, because at its own site it would then see them.
  JobNeeds needs_in_image(const Work& work, Surroundings around) const {
    if (!is_named_by_export("PATH")) around.variables["PATH"] = "/usr/bin:/bin";
    auto found = find_needs(work, around);
    found.modules.clear();
    std::erase_if(found.host_labels, [](const auto& label) { return label != apptainer_label; });
    if (!has_own_folder()) std::erase_if(found.findings, [](const Finding& f) { return f.kind != NeedKind::site; });
    std::erase_if(found.findings, [&](const Finding& finding) {
      std::error_code no_file;
      return std::filesystem::equivalent(finding.path, form_.image, no_file);  // that file travels as the image
    });
    drop_findings_of_image(context_.daemon, around, found.findings);
    for (const auto& folder : found.environments)
      found.findings.push_back({.text = tr("uses the environment {}", staging::in_quotes(folder))});
    return found;
  }

  // Whether the job needs something that no named file can supply: a cache, a path from a watched run, an environment
  // that it activates by name, or a part of the activated environment that is not sent.
  bool is_left_behind(const Finding& finding) const {
    if (finding.is_cache || finding.is_watched) return !parts_.folder.is_of_parent();
    if (finding.kind != NeedKind::environment) return !activated_.empty() && is_left_out_of(activated_, finding.path);
    return !activated_.empty() || (!makes_own_environment_ && !parts_.folder.is_of_parent());
  }

  // Whether the finding surely ties the job to this site. A path that this machine lacks may exist at the host, and a
  // job without a folder may be content with any home folder or cache.
  bool is_beyond_doubt(const Finding& finding) const {
    const auto& path = finding.path;
    if (is_left_behind(finding) || (!activated_.empty() && path_is_within(path, activated_))) return true;
    if (is_within_any(path, needs_.named_environments)) return true;
    if (overrules_findings(form_) || parts_.folder.is_of_parent()) return false;
    if (!has_own_folder()) {
      return finding.kind == NeedKind::home && path_exists(path) && path != plain_path(around_.home) &&
             !path_is_within(path, plain_path(around_.home + "/.cache"));
    }
    if (finding.kind == NeedKind::site) return !parts_.folder.stays();
    return path_exists(path) || path_exists(path.substr(0, path.rfind('/')));
  }

  // A job without a folder takes the activated environment along only if it calls one of that environment's programs.
  std::set<std::string> environments_used() {
    if (!runs_without_image_ || parts_.folder.stays()) return {};
    const auto activated = activated_environment(around_.variables);
    const auto is_of_it = [&](const Finding& finding) {
      return finding.kind == NeedKind::environment || path_is_within(finding.path, activated);
    };
    const bool is_called = std::ranges::any_of(needs_.findings, is_of_it) || needs_.environments.contains(activated) ||
                           (needs_.same_path && path_is_within(activated, around_.folder));
    auto folders = has_own_folder() ? needs_.environments : std::set<std::string>();
    if (!activated.empty() && (is_called || !parts_.folder.path().empty())) folders.insert(activated);
    folders.insert(needs_.named_environments.begin(), needs_.named_environments.end());
    return folders;
  }

  // Drops most findings of a job without a submission folder: its paths and programs are those of the site that runs
  // it. If a job submits it from a copy of a folder, it has no home folder at any site, so paths in ~ are dropped too.
  void keep_findings_that_count() {
    auto& findings = needs_.findings;
    if (around_.has_workspace) std::erase_if(findings, [](const Finding& f) { return f.kind == NeedKind::home; });
    if (!has_own_folder()) {
      needs_.same_path = false;
      std::erase_if(findings, [&](const Finding& f) {
        return f.kind != (parts_.folder.is_of_parent() ? NeedKind::site : NeedKind::home) && !is_left_behind(f);
      });
    }
    if (const auto& links = parts_.folder.links_outside(); !links.empty())
      findings.push_back({.text = tr("uses the link {}, which leaves the folder", staging::in_quotes(links.front()))});
    if (parts_.folder.stays()) findings.clear();
    if (is_asked_to_stay(form_)) findings = {{.text = tr("was asked to stay")}};
    if (const auto& path = form_.unagreed_path; !path.empty())
      findings = {{.text = tr("would send {}, which needs your consent", staging::in_quotes(path))}};
  }

  // Takes the architectures from the binaries in the job's folder, which the job may call in ways that its script does
  // not show. This machine's architecture is always added, since binaries for other ones may be mere data.
  void survey_compiled_files() {
    if (!needs_.architectures.empty()) return;
    std::size_t looked_at = 0;
    for (const auto& entry : files()) {
      if (entry.kind != EntryKind::file || ((entry.mode & 0111) == 0 && !is_library_name(entry.path))) continue;
      if (++looked_at > compiled_files_max) break;
      if (const auto elf = read_elf(around_.folder + "/" + entry.path)) needs_.architectures.insert(elf->architecture);
    }
    if (!needs_.architectures.empty()) needs_.architectures.merge(architecture_here());
  }

  void take_environment() {
    survey_.folder_sent = has_own_folder() ? around_.folder : empty_job_folder;
    settle_by_environment(context_.daemon, survey_);
    needs_.architectures = architecture_here();
  }

  Context& context_;
  const SubmitParts& parts_;
  const SubmitForm& form_;
  nlohmann::ordered_json& job_;
  JobSurvey survey_;
  const Surroundings& around_ = survey_.around;
  JobNeeds& needs_ = survey_.needs;
  bool runs_without_image_ = false;
  bool makes_own_environment_ = true;  // every variant creates its own environment, or has an image
  std::string activated_;              // the folder of the activated environment, if the job uses it
};

}  // namespace

Result<JobSurvey> survey_job(Context& context, const SubmitParts& parts, nlohmann::ordered_json& job) {
  return JobSurveyor(context, parts, job).survey();
}

}  // namespace hansa::client
