#include "src/files/merge/tool_settings.hpp"

#include <algorithm>
#include <span>

#include "src/base/text/folded_text.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

// Each entry is "name" or "folder/name", with at most one * in each part. Everything below a match counts too.
constexpr std::string_view settings_of_tools[] = {
    // Shells and sessions.
    ".profile", ".profile.d", ".bashrc*", ".bash_profile", ".bash_login", ".bash_logout", ".bash_aliases",
    ".bash_completion*", ".zshenv*", ".zprofile*", ".zshrc*", ".zlogin*", ".zlogout*", ".config/zsh", ".cshrc",
    ".tcshrc", ".cshdirs", ".login", ".logout", ".kshrc", ".mkshrc", ".config/fish", ".xinitrc", ".xserverrc",
    ".xprofile", ".xsession", ".xsessionrc", ".pam_environment", ".config/autostart", ".config/systemd",
    ".config/environment.d",
    // Tools that act when a shell enters the folder.
    ".envrc*", ".direnv", ".direnvrc", ".config/direnv", ".autoenv*", ".env.leave", "mise.toml", "mise.*.toml", ".mise",
    ".mise.*", ".miserc.toml", ".config/mise", "mise/config*.toml", "mise/conf.d", "mise/tasks", "mise-tasks",
    ".mise-tasks", ".rtx*.toml", ".tool-versions",
    // Editors.
    ".vscode/tasks.json", ".vscode/launch.json", ".vscode/settings.json", ".vscode/mcp.json", ".vscode/extensions",
    "*.code-workspace", ".devcontainer", ".devcontainer.json", ".idea", "*.run.xml", ".zed", ".config/zed", ".vimrc*",
    "_vimrc*", ".gvimrc", "_gvimrc", ".exrc", "_exrc", ".lvimrc", ".vim", ".config/vim", ".nvimrc", "_nvimrc",
    ".nvim.lua", ".lazy.lua", ".config/nvim", ".emacs", ".emacs.*", "_emacs", ".config/emacs", ".dir-locals*.el",
    "_dir-locals*.el",
    // Interpreters and debuggers.
    ".rprofile", "rprofile.site", ".renviron*", ".octaverc", ".config/octave", ".gdbinit", ".gdbearlyinit",
    ".config/gdb", ".lldbinit*", ".pdbrc*", "site-packages/*.pth", "dist-packages/*.pth",
    "site-packages/sitecustomize*", "dist-packages/sitecustomize*", "site-packages/usercustomize*",
    "dist-packages/usercustomize*",
    // Version control.
    ".gitconfig*", ".config/git", ".githooks", ".husky", ".huskyrc*", "husky.config.*", ".config/husky",
    ".pre-commit-config.*", ".hg/hgrc*", ".hg/sharedpath", ".hgrc", ".config/hg"};

// Some file systems ignore case, invisible characters, and dots and spaces at the end.
std::vector<std::string> folded_names(const std::string& path) {
  auto names = split_path(path);
  for (auto& name : names) {
    name = folded_text(name);
    name.erase(name.find_last_not_of(". ") + 1);
  }
  return names;
}

bool fits_name(std::string_view pattern, std::string_view name) {
  const auto star = pattern.find('*');
  if (star == pattern.npos) return pattern == name;
  return name.starts_with(pattern.substr(0, star)) && name.substr(star).ends_with(pattern.substr(star + 1));
}

// A symbolic link named like the folder of a pattern matches too, because its target may hold the listed name.
bool begins_with_setting(std::span<const std::string> names, EntryKind kind, std::string_view pattern) {
  const auto slash = pattern.find('/');
  if (!fits_name(pattern.substr(0, slash), names[0])) return false;
  return slash == pattern.npos ||
         (names.size() > 1 ? fits_name(pattern.substr(slash + 1), names[1]) : kind == EntryKind::link);
}

}  // namespace

bool is_read_by_tools(const std::string& path, EntryKind kind) {
  const auto names = folded_names(path);
  for (std::span rest(names); !rest.empty(); rest = rest.subspan(1)) {
    if (std::ranges::any_of(settings_of_tools, [&](auto each) { return begins_with_setting(rest, kind, each); }))
      return true;
  }
  return false;
}

bool is_project_file(const std::string& path) {
  const auto names = folded_names(path);
  return std::find(names.begin(), names.end(), "hansa.toml") != names.end();
}

}  // namespace hansa::staging
