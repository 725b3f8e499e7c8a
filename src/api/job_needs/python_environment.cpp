#include "src/api/job_needs/python_environment.hpp"

#include <algorithm>
#include <filesystem>
#include <memory>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/elf_file.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/ignore_files.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t environment_parts_max = 32;
constexpr std::size_t environment_findings_max = 16;
constexpr std::string_view names_left_out = " pkgs conda-bld pip.conf .condarc ";

std::vector<std::string> names_below(const std::string& folder) {
  const auto opened = staging::open_folder(folder);
  return opened ? staging::names_in(opened->get()) : std::vector<std::string>();
}

std::vector<std::string> lines_of_file(const std::string& path) {
  const auto text = staging::read_file(path, 1u << 20);
  return split_at_any(text ? text_of_file(*text) : "", "\r\n");
}

// The installation from which a venv was made; empty for any other environment.
std::string base_of_venv(const std::string& folder) {
  for (const auto& line : lines_of_file(folder + "/pyvenv.cfg")) {
    if (line.starts_with("home") && line.find('/') != line.npos)
      return staging::parent_of(plain_path(line.substr(line.find('/'))));
  }
  return {};
}

// What one file in site-packages adds to Python's search path: pip, uv, setuptools, hatch and poetry write these.
std::vector<std::string> editable_paths(const std::string& packages, const std::string& name) {
  const bool is_finder = name.starts_with('_') && name.find("editable") != name.npos && name.ends_with(".py");
  if (!is_finder && !name.ends_with(".pth") && !name.ends_with(".egg-link")) return {};
  std::vector<std::string> paths;
  for (const auto& line : lines_of_file(packages + "/" + name)) {
    for (const auto& word : is_finder ? split_at_any(line, "'\"") : std::vector{line}) {
      if (is_finder && (!word.starts_with('/') || word.size() == 1)) continue;
      const auto path = plain_path(fs::path(packages) / word);
      std::error_code error;
      if (fs::is_directory(path, error)) {
        paths.push_back(path);
      } else if (path_exists(path) || path_exists(path + ".py")) {
        paths.push_back(staging::parent_of(path));
      }
    }
  }
  return paths;
}

class EnvironmentInspector {
 public:
  explicit EnvironmentInspector(const Surroundings& around) : around_(around) {}

  void add_environment(const std::string& folder) {
    add_part({.folder = folder});
    add_part({.folder = real_path(folder)});  // its scripts may use the resolved path
    if (const auto base = base_of_venv(folder); !is_on_every_machine(base)) add_part({.folder = base});
    for (const auto& packages : folder.ends_with("/site-packages") ? std::vector{folder} : package_folders(folder)) {
      for (const auto& name : names_below(packages)) {
        for (const auto& path : editable_paths(packages, name)) {
          if (is_there_too(path)) continue;
          if (is_left_out_of(folder, path)) {
            note_outside(path);
          } else {
            add_part({.folder = path, .is_editable = true});
          }
        }
      }
    }
  }

  PythonEnvironment inspect() && {
    for (const auto& part : found_.parts) walk(part);
    return std::move(found_);
  }

 private:
  bool is_there_too(const std::string& path) const {
    return is_on_every_machine(path) || path_is_within(path, around_.folder) || found_.holds(path) ||
           std::ranges::any_of(found_.parts,
                               [&](const auto& part) { return part.is_editable && path_is_within(path, part.folder); });
  }

  void add_part(const EnvironmentPart& part) {
    const auto& folder = part.folder;
    if (std::ranges::find(found_.parts, folder, &EnvironmentPart::folder) != found_.parts.end()) return;
    const bool is_private =
        !staging::why_folder_is_not_sent(folder, around_.home).empty() || folder.ends_with("/.local");
    if (is_private || is_system_path(folder) || folder == around_.folder || !is_utf8(folder) ||
        found_.parts.size() == environment_parts_max)
      return note_outside(folder);
    found_.parts.push_back(part);
  }

  void note_outside(const std::string& path) {
    if (found_.findings.size() > environment_findings_max) return;
    const bool is_last = found_.findings.size() == environment_findings_max;
    found_.findings.push_back({.kind = NeedKind::software,
                               .text = tr("uses an environment that needs {}", staging::in_quotes(path)),
                               .path = is_last ? "" : path});
  }

  // The directory listing gives each entry's type, so most files need no stat() call.
  void walk(const EnvironmentPart& part) {
    const auto stays = filter_of(part, around_.folder);
    std::error_code error;
    for (fs::recursive_directory_iterator entry(part.folder, error), end; entry != end; entry.increment(error)) {
      const auto& path = entry->path().native();
      const auto relative = path.substr(part.folder.size() + 1);
      const bool is_link = entry->is_symlink(error);
      if (stays(relative, !is_link && entry->is_directory(error)) || path.ends_with("/__pycache__")) {
        entry.disable_recursion_pending();
      } else if (is_link) {
        follow_link(path);
      } else if (is_library_name(relative) || relative.starts_with("bin/")) {
        read_compiled(path);
      }
    }
  }

  void follow_link(const fs::path& link) {
    std::error_code error;
    const auto target = plain_path(link.parent_path() / fs::read_symlink(link, error));
    if (is_on_every_machine(target) && is_python_name(fs::path(target).filename().native()))
      found_.host_labels.insert(interpreter_label(target, fs::canonical(target, error).filename().native()));
    if (!is_there_too(target) && path_exists(target)) note_outside(target);
  }

  void read_compiled(const fs::path& file) {
    const auto elf = read_elf(file);
    if (!elf) return;
    found_.glibc_minor = std::max(found_.glibc_minor, elf->glibc_minor);
    auto folders = elf->library_folders;
    if (const auto more = around_.variables.find("LD_LIBRARY_PATH"); more != around_.variables.end())
      std::ranges::move(split_at_any(more->second, ":"), std::back_inserter(folders));
    for (auto& folder : folders) folder = plain_path(file.parent_path() / folder);
    if (std::ranges::all_of(folders, [&](const auto& folder) { return is_there_too(folder); })) return;
    for (const auto& library : elf->libraries) {
      const auto has_it = [&](const std::string& folder) { return path_exists(fs::path(folder) / library); };
      if (const auto first = std::ranges::find_if(folders, has_it); first != folders.end() && !is_there_too(*first))
        note_outside(fs::path(*first) / library);
    }
  }

  const Surroundings& around_;
  PythonEnvironment found_;
};

}  // namespace

bool PythonEnvironment::holds(const std::string& path) const {
  return std::ranges::any_of(parts, [&](const auto& part) {
    return !part.is_editable && path_is_within(path, part.folder) && !is_left_out_of(part.folder, path);
  });
}

bool is_left_out_of(const std::string& installation, const std::string& path) {
  if (installation.empty() || !path.starts_with(installation + "/")) return false;
  const auto relative = path.substr(installation.size() + 1);
  const auto top = relative.substr(0, relative.find('/'));
  return top == "envs" || is_among(top, names_left_out);
}

std::string activated_environment(const JobVariables& variables) {
  for (const auto* name : {"VIRTUAL_ENV", "CONDA_PREFIX"}) {
    const auto found = variables.find(name);
    if (found != variables.end() && found->second.starts_with('/') && path_exists(found->second))
      return plain_path(found->second);
  }
  return {};
}

std::string environment_of_program(const std::string& path) {
  for (const auto& folder : {staging::parent_of(path), path}) {
    for (const std::string_view ending : {"/bin", "/condabin", "/etc/profile.d"}) {
      if (!folder.ends_with(ending) || is_on_every_machine(folder)) continue;
      if (auto top = folder.substr(0, folder.size() - ending.size()); staging::is_python_environment(top)) return top;
    }
  }
  return {};
}

PythonEnvironment inspect_environments(const std::set<std::string>& folders, const Surroundings& around) {
  EnvironmentInspector inspector(around);
  for (const auto& folder : folders) inspector.add_environment(folder);
  return std::move(inspector).inspect();
}

// An excluded folder is still sent, empty, if it is the mount point of another part or of the job's folder.
PartFilter filter_of(const EnvironmentPart& part, const std::string& job_folder) {
  const auto ignored = std::make_shared<staging::IgnoreFiles>(part.folder);
  const auto job_files =
      path_is_within(job_folder, part.folder) ? (job_folder + "/").substr(part.folder.size() + 1) : "/";
  return [=](const std::string& relative, bool is_folder) {
    if (relative.starts_with(job_files)) return true;
    if (job_files.starts_with(relative + "/")) return false;
    if (!part.is_editable) {
      const bool is_in_other_environment = relative.starts_with("envs/") && relative.find('/', 5) != relative.npos;
      return is_in_other_environment || is_among(relative, names_left_out);
    }
    const auto above = staging::parent_of(relative);
    if (!above.empty() && staging::is_python_environment(part.folder + "/" + above)) return true;
    if (is_folder && staging::is_python_environment(part.folder + "/" + relative)) return false;
    return ("/" + relative).ends_with("/.git") || staging::holds_secrets(relative) ||
           ignored->ignores(relative, is_folder);
  };
}

std::vector<std::string> package_folders(const std::string& prefix) {
  std::vector<std::string> folders;
  for (const auto& name : names_below(prefix + "/lib")) {
    if (name.starts_with("python")) folders.push_back(fs::path(prefix) / "lib" / name / "site-packages");
  }
  return folders;
}

}  // namespace hansa::client
