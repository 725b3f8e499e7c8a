#include "src/client/submit/submit_needs.hpp"

#include <sys/utsname.h>

#include <algorithm>
#include <filesystem>

#include "hansa/types/architecture.hpp"
#include "hansa/types/modules.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_remarks.hpp"
#include "src/api/json_script.hpp"
#include "src/bundle/files.hpp"
#include "src/client/submit/submit_environment.hpp"
#include "src/client/submit/submit_mounts.hpp"
#include "src/client/submit/travel_option.hpp"
#include "src/client/text/json_read.hpp"
#include "src/job_description/needs/elf_file.hpp"
#include "src/job_description/script_paths.hpp"
#include "src/os/find_program.hpp"

namespace hansa::client {
namespace {

constexpr const char* empty_job_folder = "/nonexistent/job";
constexpr std::size_t compiled_files_max = 2'000;

// Empty for one that Hansa does not know.
std::set<std::string> architecture_here() {
  utsname machine{};
  ::uname(&machine);
  if (architecture_named(machine.machine).empty()) return {};
  return {machine.machine};
}

class NeedsOfSubmission {
 public:
  NeedsOfSubmission(Context& context, const SubmitParts& parts, nlohmann::ordered_json& job)
      : context_(context), parts_(parts), form_(parts.form), job_(job), around_(surroundings()) {}

  Result<std::string> add() {
    if (auto read = read_texts(); !read) return read.error();
    const auto environments = environments_used();
    if (environments.contains(activated_environment(around_.variables)))
      activated_ = activated_environment(around_.variables);
    drop_mounted_findings(form_, needs_);
    const auto is_sure = [&](const Finding& finding) { return is_beyond_doubt(finding); };
    if (context_.has_slurms_name || std::ranges::any_of(needs_.findings, is_sure)) job_["needs"]["strict"] = true;
    keep_findings_that_count();
    survey_compiled_files();
    if (!environments.empty()) bring_environment(environments);
    if (overrules_findings(form_))
      std::erase_if(needs_.findings, [&](const Finding& f) { return form_.travel == "always" || !is_left_behind(f); });
    write_findings();
    write_machine();
    return gateway::with_modules(need_, needs_.modules);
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
                        .container_mounts = form_.container_mounts};
    std::error_code error;
    if (!parts_.bundle.manifest.empty())
      around.folder = plain_path(std::filesystem::absolute(parts_.bundle.base, error));
    if (form_.passed_through.chdir) around.start_folder = *form_.passed_through.chdir;
    for (const auto& entry : files()) {
      if (entry.kind != EntryKind::folder) around.sent_files.insert(entry.path);
    }
    return around;
  }

  Status read_texts() {
    const auto has_no_variant = [&](const std::string& model) {
      return std::ranges::count(form_.variants, model, &VariantForm::model) == 0;
    };
    if (form_.variants.empty() || std::ranges::any_of(form_.models, has_no_variant)) read_text(parts_.work, {});
    for (std::size_t i = 0; i < form_.variants.size(); ++i) {
      const auto& variant = form_.variants[i];
      const auto work = variant.script.empty() ? parts_.work : read_script(variant.script, parts_.work.arguments);
      if (!work) return work.error();
      if (!variant.script.empty()) gateway::add_script(job_["variants"][i], work->script);
      if (const auto own = read_text(*work, variant); !own.empty() && !form_.architectures)
        job_["variants"][i]["architectures"] = own;
    }
    return success();
  }

  // Returns the architectures of the programs that it calls.
  std::set<std::string> read_text(const Work& work, const VariantForm& variant) {
    auto around = around_;
    for (const auto& [name, value] : variant.environment) around.variables[name] = value;
    const bool has_image = !form_.image.empty() || !variant.image.empty();
    auto found = has_image ? needs_in_image(work, around) : find_needs(work, around);
    std::ranges::move(found.findings, std::back_inserter(needs_.findings));
    for (const auto& name : found.modules) add_module(name, needs_.modules);
    const bool chooses_environment = !environment_chosen_by(work.script).empty();
    if (!has_image && (chooses_environment || !found.makes_environment)) makes_own_environment_ = false;
    // Without a list, the site judges by the script's text alone.
    if (chooses_environment || !found.modules.empty() || !modules_loaded_by(work.script).empty())
      job_["needs"]["modules"] = needs_.modules;
    auto text = work.script + "\n";
    for (const auto& argument : work.arguments) text.append(argument).append(" ");
    if (needs_pmi(text)) job_["needs"]["pmi"] = true;
    runs_without_image_ = runs_without_image_ || !has_image;
    if (!has_image) needs_.glibc_minor = std::max(needs_.glibc_minor, found.glibc_minor);
    needs_.same_path = needs_.same_path || found.same_path;
    needs_.installs_packages = needs_.installs_packages || found.installs_packages;
    needs_.environments.merge(found.environments);
    if (form_.variants.empty()) needs_.architectures = found.architectures;
    return found.architectures;
  }

  bool is_named_by_export(const char* name) const {
    return std::ranges::count(split(export_marker(form_.export_words), ','), name) > 0;
  }

  // Programs and modules are the image's. At home, a job that runs in its folder still sees its user's files.
  JobNeeds needs_in_image(const Work& work, Surroundings around) const {
    if (!is_named_by_export("PATH")) around.variables["PATH"] = "/usr/bin:/bin";
    auto found = find_needs(work, around);
    found.modules.clear();
    if (!has_own_folder()) std::erase_if(found.findings, [](const Finding& f) { return f.kind != NeedKind::site; });
    drop_findings_of_image(context_.daemon, around, found.findings);
    for (const auto& folder : found.environments)
      found.findings.push_back({.text = tr("uses the environment {}", staging::in_quotes(folder))});
    return found;
  }

  // The job wants an environment by its name, or a part of the activated one that stays. Naming files can't help.
  bool is_left_behind(const Finding& finding) const {
    if (finding.kind != NeedKind::environment) return !activated_.empty() && is_left_out_of(activated_, finding.path);
    return !activated_.empty() || (!makes_own_environment_ && !parts_.folder.is_of_parent());
  }

  // A path that this machine lacks may be the host's. A job without a folder may want just any home folder or cache.
  bool is_beyond_doubt(const Finding& finding) const {
    const auto& path = finding.path;
    if (is_left_behind(finding) || (!activated_.empty() && path_is_within(path, activated_))) return true;
    if (overrules_findings(form_) || parts_.folder.is_of_parent()) return false;
    if (!has_own_folder()) {
      return finding.kind == NeedKind::home && path_exists(path) && path != plain_path(around_.home) &&
             !path_is_within(path, plain_path(around_.home + "/.cache"));
    }
    if (finding.kind == NeedKind::site) return !parts_.folder.stays();
    return path_exists(path) || path_exists(path.substr(0, path.rfind('/')));
  }

  // A job without a folder brings the activated one only if it calls a program of it.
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
    return folders;
  }

  // A job that starts in an empty folder names paths and programs for whichever site runs it. One that is submitted
  // from a copy has no home folder anywhere.
  void keep_findings_that_count() {
    auto& findings = needs_.findings;
    if (!has_own_folder()) {
      needs_.same_path = false;
      std::erase_if(findings, [&](const Finding& f) {
        return f.kind != (parts_.folder.is_of_parent() ? NeedKind::site : NeedKind::home) && !is_left_behind(f);
      });
    }
    if (const auto& link = parts_.folder.link_outside(); !link.empty())
      findings.push_back({.text = tr("uses the link {}, which leaves the folder", staging::in_quotes(link))});
    if (parts_.folder.stays()) findings.clear();
    if (is_asked_to_stay(form_)) findings = {{.text = tr("was asked to stay")}};
  }

  // The job may call them in a way that can't be read. Those for other machines than this one may be mere data.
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

  void bring_environment(const std::set<std::string>& folders) {
    auto around = around_;
    if (!has_own_folder()) around.folder = empty_job_folder;
    auto environment = inspect_environments(folders, around);
    auto& findings = needs_.findings;
    const auto name = staging::in_quotes(*folders.begin());
    std::erase_if(findings, [&](const Finding& finding) { return environment.holds(finding.path); });
    std::ranges::move(environment.findings, std::back_inserter(findings));
    if (needs_.installs_packages) findings.push_back({.text = tr("installs packages into the environment {}", name)});
    need_ = tr("uses the environment {}", name);
    needs_.architectures = architecture_here();
    needs_.glibc_minor = std::max(needs_.glibc_minor, environment.glibc_minor);
    needs_.same_path = has_own_folder();
    labels_ = environment.host_labels;
    // A copy of the folder lacks an environment inside it, also at home.
    const bool is_inside =
        std::ranges::any_of(folders, [&](const auto& f) { return path_is_within(f, around.folder); });
    if (is_inside || form_.is_remote ||
        (!parts_.folder.is_of_parent() && may_leave(context_.daemon, form_, findings))) {
      const auto sent = send_environment(context_.daemon, environment, around.folder, form_.manner.test_only, job_);
      if (sent) return;
      remark(tr("the environment {} can't travel: {}", name, sent.error().text));
    }
    for (const auto& part : environment.parts) findings.push_back({NeedKind::software, need_, part.folder});
  }

  // Another site gives the job another home folder, unless --export names HOME.
  void write_findings() {
    const bool keeps_home = is_named_by_export("HOME");
    if (needs_.same_path && need_.empty())
      need_ = tr("names its folder by the path {}", staging::in_quotes(around_.folder));
    for (const auto& finding : needs_.findings) {
      if (finding.path.empty() || (finding.kind == NeedKind::home && !keeps_home)) {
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

  void write_machine() {
    if (needs_.same_path && !is_system_path(around_.folder)) labels_.insert(mounts_folder_label);
    if (needs_.same_path && is_system_path(around_.folder) && form_.travel != "always") job_["needs"]["home"] = true;
    if (form_.architectures) needs_.architectures.clear();
    if (needs_.glibc_minor > 0 && (has_own_folder() || job_.contains("volumes"))) {
      const auto version = "2." + std::to_string(needs_.glibc_minor);
      labels_.insert(glibc_label + (">=" + version));
      if (need_.empty()) need_ = tr("has programs that need glibc {}", version);
    }
    if (!labels_.empty()) job_["needs"]["host_labels"] = labels_;
    if (!needs_.architectures.empty()) job_["needs"]["architectures"] = needs_.architectures;
  }

  Context& context_;
  const SubmitParts& parts_;
  const SubmitForm& form_;
  nlohmann::ordered_json& job_;
  const Surroundings around_;
  JobNeeds needs_;  // of all variants
  bool runs_without_image_ = false;
  bool makes_own_environment_ = true;  // or has that of an image, in every variant
  std::set<std::string> labels_;
  std::string activated_;  // the folder of the activated environment, if the job uses it
  std::string need_;
};

}  // namespace

Result<std::string> add_needs(Context& context, const SubmitParts& parts, nlohmann::ordered_json& job) {
  return NeedsOfSubmission(context, parts, job).add();
}

}  // namespace hansa::client
