#include "src/clients/command/submit/project_file.hpp"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_options/mounts/mount_option.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/base/toml/parse_toml.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/files/files.hpp"
#include "src/files/images/reference.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t project_bytes_max = 64u << 10;

Error wrong_in_project(const ProjectFile& project, const toml::source_region& where, const std::string& what) {
  return usage_error(staging::shown_path(project.path()) + ":" + std::to_string(where.begin.line) + ": " + what);
}

Error project_too_large(const std::string& path) {
  return usage_error(tr("{} is too large: it may have 64 KiB", staging::in_quotes(path)));
}

std::string in_users_language(const Error& error) {
  return to_local_text(reason_of(error));
}

// Of two entries for the same files, the writable one counts.
Status read_project_mounts(const toml::node& value, ProjectFile& project) {
  const auto* list = value.as_array();
  if (list == nullptr || !(list->empty() || list->is_homogeneous(toml::node_type::string)))
    return wrong_in_project(project, value.source(),
                            tr("mounts must be a list of texts, as in {}", R"(["~/data", "../runs:rw"])"));
  project.mounts_line = value.source().begin.line;
  for (const auto& entry : *list) {
    auto mount = parse_mount(entry.value_or(std::string()), project.folder);
    if (!mount) return wrong_in_project(project, entry.source(), in_users_language(mount.error()));
    auto writable = *mount;
    writable.writable = true;
    if (std::ranges::count(project.mounts, writable) == 0) project.mounts.push_back(std::move(*mount));
  }
  return success();
}

std::string image_from_folder(std::string image, const std::string& folder) {
  const auto named = images::parse_reference(image);
  if (!named || !named->is_archive() || named->path.starts_with('/')) return image;
  const auto& file = named->path;
  const auto at = image.find(file, image.starts_with(named->transport + ":") ? named->transport.size() : 0);
  const auto whole = file.starts_with("~/") ? from_environment("HOME") + file.substr(1) : folder + "/" + file;
  return at == image.npos ? image : image.replace(at, file.size(), plain_path(whole));
}

Status read_project_key(const std::string& key, const toml::node& value, ProjectFile& project) {
  if (key == "mounts") return read_project_mounts(value, project);
  auto* field = key == "image"    ? &project.image
                : key == "setup"  ? &project.setup
                : key == "travel" ? &project.travel
                                  : nullptr;
  const auto wrong = [&](const std::string& what) { return wrong_in_project(project, value.source(), what); };
  if (field == nullptr)
    return wrong(tr("unknown key {}: the keys are mounts, image, setup and travel", staging::in_quotes(key)));
  if (!value.is_string()) return wrong(tr("{} must be a text in quotes", key));
  *field = value.value_or(std::string());
  if (key == "image") *field = image_from_folder(*field, project.folder);
  SubmitForm tried;
  const auto applied = field->empty() ? success() : apply_submit_option(key, *field, tried);
  return applied ? success() : wrong(in_users_language(applied.error()));
}

// Writes the path relative to the project or to ~ where possible, so that hansa.toml also works for a colleague.
std::string portable_mount_text(MountForm mount, const std::string& folder) {
  if (mount.path != mount.source || !mount.dataset.empty()) return mount_text(mount);
  const auto home = plain_path(from_environment("HOME"));
  const auto above = staging::parent_of(folder);
  auto& path = mount.source;
  if (path_is_within(path, folder) || (above != home && path_is_within(path, above) && !path_is_within(home, above))) {
    path = std::filesystem::path(path).lexically_relative(folder);
    if (!path.starts_with("..")) path.insert(0, "./");
  } else if (home.size() > 1 && path_is_within(path, home)) {
    path.replace(0, home.size(), "~");
  }
  mount.path = path;
  return mount_text(mount);
}

}  // namespace

Result<ProjectFile> parse_project_file(const std::string& folder, const std::string& bytes) {
  ProjectFile project{.folder = folder};
  if (bytes.size() > project_bytes_max) return project_too_large(project.path());
  const auto saved = text_of_file(bytes);
  if (!is_utf8(saved) || saved.find('\0') != saved.npos)
    return usage_error(tr("{} is not UTF-8: save it as UTF-8", staging::in_quotes(project.path())));
  for (std::size_t at = 0; at < saved.size(); ++at) {
    if (saved.compare(at, 2, "\r\n") != 0) project.text += saved[at] == '\r' ? '\n' : saved[at];
  }
  const auto table = parse_toml(project.text, staging::shown_path(project.path()));
  if (!table) return usage_error(tr("this is not TOML ({})", harmless(in_users_language(table.error()))));
  for (const auto& [key, value] : *table) {
    if (auto read = read_project_key(std::string(key.str()), value, project); !read) return read.error();
  }
  return project;
}

Result<ProjectFile> find_project_file(const std::string& folder) {
  for (auto above = folder; !above.empty(); above = staging::parent_of(above)) {
    const auto path = above + "/hansa.toml";
    struct stat entry {};
    struct stat file {};
    if (::lstat(path.c_str(), &entry) != 0 || ::stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode)) continue;
    if (entry.st_uid != ::geteuid() || file.st_uid != ::geteuid()) {
      remark(tr("{} is ignored, because another user owns it", staging::in_quotes(path)));
      continue;
    }
    if (static_cast<std::size_t>(file.st_size) > project_bytes_max) return project_too_large(path);
    const auto bytes = staging::read_file(path, project_bytes_max);
    return bytes ? parse_project_file(above, *bytes) : bytes.error();
  }
  return ProjectFile{.folder = folder};
}

Status add_to_project_file(const ProjectFile& project, const std::vector<MountForm>& mounts) {
  const auto path = project.path();
  struct stat old {};
  const bool exists = ::lstat(path.c_str(), &old) == 0;
  if (exists && old.st_uid != ::geteuid())
    return refusal(tr("{} is ignored, because another user owns it", staging::in_quotes(path)));
  if (exists && mounts.empty()) return success();
  std::string entries;
  for (const auto& mount : mounts)
    entries.append("\n  ").append(nlohmann::json(portable_mount_text(mount, project.folder)).dump()).append(",");
  auto text = project.text;
  if (project.mounts_line == 0) {
    text.append(text.empty() || text.ends_with('\n') ? "" : "\n").append("mounts = [" + entries + "\n]\n");
  } else {
    std::size_t at = 0;
    for (auto line = project.mounts_line; line > 1; --line) at = text.find('\n', at) + 1;
    at = text.find('[', at) + 1;
    text.insert(at, text[at] == '\n' ? entries : entries + "\n  ");
  }
  if (const auto again = parse_project_file(project.folder, text); !again) return again.error();
  if (replace_file(path, text, {.draft = Draft::unique, .mode = S_ISREG(old.st_mode) ? old.st_mode & 0777 : 0644}))
    return success();
  return refusal(tr("{} can't be written: {}", staging::in_quotes(path), staging::errno_text(errno)));
}

}  // namespace hansa::client
