#include "src/files/merge/self_running_files.hpp"

#include <algorithm>
#include <fstream>

#include "hansa/types/letter_case.hpp"
#include "src/files/merge/git_settings.hpp"
#include "src/files/merge/tool_settings.hpp"

namespace hansa::staging {
namespace {

namespace fs = std::filesystem;

bool makes_repository(std::string_view name) {
  return name == "head" || name == "objects" || name == "commondir";
}

fs::file_type type_at(const fs::path& path) {
  std::error_code ignored;
  return fs::symlink_status(path, ignored).type();
}

bool is_there(const fs::path& path) {
  const auto type = type_at(path);
  return type != fs::file_type::not_found && type != fs::file_type::none;
}

// Reads one byte more than git_settings_bytes_max, so that the caller can tell a file that is too long.
std::string beginning_of(const fs::path& file) {
  std::string text(git_settings_bytes_max + 1, '\0');
  text.resize(static_cast<std::size_t>(std::ifstream(file).read(text.data(), std::ssize(text)).gcount()));
  return text;
}

bool holds_harmful_settings(const fs::path& file) {
  if (type_at(file) != fs::file_type::regular) return is_there(file);
  const auto text = beginning_of(file);
  return text.size() > git_settings_bytes_max || harmless_git_settings(text).lines_left_out > 0;
}

bool holds_hooks(const fs::path& folder) {
  if (type_at(folder) != fs::file_type::directory) return is_there(folder);
  std::error_code error;
  for (fs::directory_iterator each(folder, error), end; !error && each != end; each.increment(error)) {
    if (each->path().extension() != ".sample" && !each->path().filename().native().starts_with('.')) return true;
  }
  return static_cast<bool>(error);
}

bool would_run_as_repository(const fs::path& folder) {
  return holds_hooks(folder / "hooks") || is_there(folder / "commondir") || is_there(folder / "rebase-merge") ||
         holds_harmful_settings(folder / "config") || holds_harmful_settings(folder / "config.worktree");
}

// `rest` is a path within a repository, in lower case, and `name` its first part.
ResultRisk risk_in_repository(std::string_view name, std::string_view rest, EntryKind kind) {
  if (name == "config" || name == "config.worktree")
    return rest == name && kind == EntryKind::file ? ResultRisk::git_settings : ResultRisk::runs;
  const bool is_inert = rest == name ? kind == EntryKind::folder : rest.ends_with(".sample");
  return name == "hooks" && !is_inert ? ResultRisk::runs : ResultRisk::none;
}

}  // namespace

void SelfRunningFiles::expect(const fs::path& path) {
  fs::path walked;
  for (const auto& part : fs::path(in_lower_case(path.native()))) {
    walked /= part;
    if (makes_repository(part.native())) expected_.insert(walked);
  }
}

SelfRunningFiles::Repository SelfRunningFiles::repository_at(const fs::path& folder) {
  const auto [known, is_new] = known_.try_emplace(folder, Repository::none);
  if (!is_new) return known->second;
  const auto framed = "/" + in_lower_case(folder.native()) + "/";
  if (!is_strict_ && framed.find("/.git/") == std::string::npos) return Repository::none;
  const auto had = [&](const char* name) { return is_there(folder_ / folder / name); };
  const auto gets = [&](const char* name) {
    return expected_.contains(in_lower_case((folder / name).native())) || had(name);
  };
  const auto is_repository = [](const auto& has) { return has("HEAD") && (has("objects") || has("commondir")); };
  if (framed.ends_with("/.git/") || is_repository(had)) return known->second = Repository::sound;
  if (!is_repository(gets)) return Repository::none;
  return known->second = would_run_as_repository(folder_ / folder) ? Repository::armed : Repository::sound;
}

ResultRisk SelfRunningFiles::risk_of(const fs::path& path, EntryKind kind) {
  if (is_project_file(path) || (is_strict_ && is_read_by_tools(path, kind))) return ResultRisk::runs;
  const auto lower = in_lower_case(path.native());
  std::string_view name;
  for (std::size_t at = 0; at < lower.size(); at += name.size() + 1) {
    const auto rest = std::string_view(lower).substr(at);
    name = rest.substr(0, rest.find('/'));
    // `commondir` tells git where to find hooks, and `rebase-merge` holds commands that a continued rebase runs.
    const bool leads_on = is_strict_ && (name == "commondir" || name == "rebase-merge");
    const auto risk = leads_on ? ResultRisk::runs : risk_in_repository(name, rest, kind);
    if (risk == ResultRisk::none && !makes_repository(name)) continue;
    const auto repository = repository_at(path.native().substr(0, at == 0 ? 0 : at - 1));
    if (repository == Repository::armed) return ResultRisk::runs;
    if (repository == Repository::sound && risk != ResultRisk::none) return risk;
  }
  if (!is_strict_ || name != ".git" || kind == EntryKind::folder) return ResultRisk::none;
  return kind == EntryKind::file ? ResultRisk::git_pointer : ResultRisk::runs;
}

std::vector<std::string> self_running_among(const fs::path& folder, const Manifest& results) {
  SelfRunningFiles files(folder, true);
  std::vector<std::string> paths;
  for (const auto& entry : results.entries) {
    const auto risk = entry.kind == EntryKind::folder ? ResultRisk::none : files.risk_of(entry.path, entry.kind);
    const auto on_disk = folder / entry.path;
    if (risk == ResultRisk::runs || (risk == ResultRisk::git_settings && holds_harmful_settings(on_disk)) ||
        (risk == ResultRisk::git_pointer && !points_inside(entry.path, beginning_of(on_disk))))
      paths.push_back(entry.path);
  }
  return paths;
}

bool points_inside(const fs::path& path, std::string_view text) {
  constexpr std::string_view key = "gitdir: ";
  if (!text.starts_with(key) || text.find('\0') != text.npos) return false;
  const fs::path target = text.substr(key.size(), text.find_last_not_of("\r\n") + 1 - key.size());
  // The target must be in normal form: a ".." after a name could leave the folder if that name is a link.
  return !target.empty() && target.is_relative() && target == target.lexically_normal() &&
         *(path.parent_path() / target).lexically_normal().begin() != "..";
}

}  // namespace hansa::staging
