#include "src/clients/command/submit/consent_check.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/clients/command/files/fetch_report.hpp"
#include "src/clients/command/files/submit_files.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/ignore_files.hpp"
#include "src/files/inputs/pack_inputs.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/paths.hpp"
#include "src/files/stream_path.hpp"

namespace hansa::client {
namespace {

struct PathInUse {
  std::string real;
  std::vector<std::string> option;  // the words with which the user can name it
  bool is_typed = false;
  bool is_written = false;
  bool is_kept_back = false;  // excluded by .hansaignore, or because it holds credentials
};

using PathsInUse = std::vector<PathInUse>;

// The file to which a log would be written. Links in its folder's path are followed, but a link at its own name is not.
std::string real_file_of_log(const std::string& pattern, const SubmitForm& form, const std::string& folder) {
  const auto name = staging::expand_stream_path(
      pattern, [&](char letter) { return letter == 'x' ? staging::without_slashes(form.name) : std::string("0"); });
  const auto file = (std::filesystem::path(start_folder_of(form, folder)) / name).lexically_normal();
  return real_path(file.parent_path()) + "/" + file.filename().string();
}

// A directive can move even a log that the user typed: --chdir changes its folder, and -J changes what %x stands for.
PathInUse log_in_use(const char* option, const std::string& pattern, const std::string& typed_pattern,
                     const SubmitForm& form, const std::string& folder) {
  const auto& typed = form.only_typed();
  PathInUse log{.real = real_file_of_log(pattern, form, folder), .option = {option, pattern}, .is_written = true};
  if (!typed_pattern.empty())
    log.is_typed = staging::parent_of(log.real) == staging::parent_of(real_file_of_log(pattern, typed, folder));
  if (typed.passed_through.chdir && path_is_within(log.real, real_path(*typed.passed_through.chdir)))
    log.is_typed = true;
  if (const auto start = form.passed_through.chdir.value_or(form.chdir); !start.empty())
    log.option.insert(log.option.end(), {"--chdir", start});
  if (form.name == "..") log.option.insert(log.option.end(), {"-J", form.name});
  return log;
}

// Logs need consent only if this command will write them, on a machine that the site can't reach. Otherwise the job
// runs with its user's files, and its script could write to the same paths anyway.
void add_logs(const SubmitForm& form, const std::string& folder, PathsInUse& paths) {
  if (!form.is_remote || folder.empty()) return;
  const auto& typed = form.only_typed();
  const auto out = form.stdout_path.empty() ? "slurm-%j.out" : form.stdout_path;
  if (out != "/dev/null") paths.push_back(log_in_use("-o", out, typed.stdout_path, form, folder));
  if (!form.stderr_path.empty() && form.stderr_path != "/dev/null")
    paths.push_back(log_in_use("-e", form.stderr_path, typed.stderr_path, form, folder));
}

void add_variant_scripts(const SubmitForm& form, PathsInUse& paths) {
  for (const auto& variant : form.variants) {
    if (variant.script.empty()) continue;
    const auto real = real_path(std::filesystem::absolute(variant.script));
    paths.push_back(
        {.real = real,
         .option = {"--variant", variant.model + ":script=" + variant.script},
         .is_typed = std::ranges::count(form.only_typed().variants, variant.script, &VariantForm::script) > 0,
         .is_kept_back = staging::holds_secrets(real) || staging::IgnoreFiles(real_path(".")).keeps_back(real)});
  }
}

PathInUse workdir_in_use(const SubmitForm& form) {
  return {.real = real_path(std::filesystem::absolute(form.workdir)),
          .option = {"--workdir", form.workdir},
          .is_typed = form.workdir == form.only_typed().workdir};
}

// Returns a test of whether a path in the bundle was selected on the command line, and not just by a directive.
std::function<bool(const std::string&)> typed_selection(const SubmitForm& form, const Bundle& bundle) {
  const auto& typed = form.only_typed();
  auto inputs = typed.inputs;
  if (!typed.workdir.empty()) inputs.push_back(bundle.workdir.empty() ? "." : bundle.workdir);
  const auto globs = staging::parse_inputs(bundle.base, inputs);
  if (inputs.empty() || !globs) return [](const auto&) { return false; };
  return [globs = *globs](const std::string& path) {
    return globs.empty() || std::ranges::any_of(globs, [&](const auto& glob) { return glob.matches(path); });
  };
}

void add_inputs(const SubmitForm& form, const Bundle& bundle, PathsInUse& paths) {
  const auto is_selected = typed_selection(form, bundle);
  const auto base = real_path(std::filesystem::absolute(bundle.base));
  for (const auto& entry : bundle.manifest.entries) {
    if (entry.kind != EntryKind::file || is_selected(entry.path)) continue;
    if (const auto target = bundle.followed.find(entry.path); target != bundle.followed.end()) {
      paths.push_back(
          {.real = target->second, .option = {"--links", "follow"}, .is_typed = form.only_typed().links == "follow"});
    } else {
      const auto top = entry.path.substr(0, entry.path.find('/'));
      paths.push_back({.real = staging::join_paths(base, entry.path), .option = {"--input", top}});
    }
  }
}

std::string command_that_allows(const Context& context, const PathsInUse& paths) {
  auto command = context.command;
  std::set<std::vector<std::string>> options;
  for (const auto& path : paths) options.insert(path.option);
  for (const auto& option : options) {
    for (const auto& word : option) command.append(" ").append(as_shell_word(word));
  }
  for (const auto& word : context.all) command.append(" ").append(as_shell_word(word));
  return harmless(shown_as_utf8(command));
}

Error lack_of_consent(const Context& context, const PathsInUse& paths) {
  std::string what;
  for (const bool is_written : {false, true}) {
    std::vector<std::string> files;
    for (const auto& path : paths) {
      if (path.is_written == is_written) files.push_back(path.real);
    }
    if (files.empty()) continue;
    what += what.empty() ? "" : "; ";
    what += is_written ? tr("the script's directives would write {}", some_paths(files))
                       : tr("the script's directives would send {}", some_paths(files));
  }
  return refusal(tr("{}. That needs your consent; to give it, run: {}", what, command_that_allows(context, paths)));
}

}  // namespace

Result<Bundle> pack_with_consent(Context& context, const Project& project, const Work& work, const SubmitForm& form,
                                 const SubmitFolder& folder) {
  const auto own_folder = project.own_folder(work);
  // Files in a home folder need the user's consent even if the script lies in that folder.
  const bool is_private = is_private_folder(own_folder);
  std::optional<Consent> consent;  // read only when a path lies outside the job's folder
  const auto is_allowed = [&](const PathInUse& path) {
    const bool is_of_job =
        path_is_within(path.real, own_folder) && !path.is_kept_back && (path.is_written || !is_private);
    if (path.is_typed || is_of_job) return true;
    return covers(consent ? *consent : consent.emplace(project.recorded()), path.real, path.is_written);
  };
  const auto workdir = form.workdir.empty() ? PathInUse{.is_typed = true} : workdir_in_use(form);
  const bool may_read = workdir.is_typed || (is_allowed(workdir) && !is_private_folder(workdir.real));
  auto bundle = may_read ? pack_bundle(context.daemon, form) : Bundle{};
  if (!bundle) return bundle;
  PathsInUse paths;
  if (!bundle->manifest.empty()) add_inputs(form, *bundle, paths);
  add_variant_scripts(form, paths);
  add_logs(form, folder.path(), paths);
  std::erase_if(paths, is_allowed);
  if (!may_read) paths.push_back(workdir);
  if (!paths.empty()) return lack_of_consent(context, paths);
  return bundle;
}

std::vector<std::string> logs_inside_folder(const SubmitForm& form, const JobHome& home) {
  std::vector<std::string> patterns;
  for (const auto& pattern : {home.stdout_path, home.stderr_path}) {
    if (!pattern.empty() && path_is_within(real_file_of_log(pattern, form, home.folder), home.folder))
      patterns.push_back(pattern);
  }
  return patterns;
}

}  // namespace hansa::client
