#include "src/api/job_needs/need_collector.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/elf_file.hpp"
#include "src/api/job_needs/python_environment.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t findings_max = 256;
constexpr std::size_t named_path_bytes_max = 1'000;
constexpr std::size_t files_read_max = 1'000;
constexpr std::size_t bytes_spent_max = 8u << 20;

// Whether `path` looks like a real path at this site, and not like a pattern such as awk's /error/. Its top folder must
// exist here, or have a name such as /scratch, which may be mounted only on compute nodes.
bool is_path_of_site(const std::string& path) {
  const auto parts = split_at_any(path, "/");
  if (parts.empty() || is_on_every_machine(path)) return false;
  if (parts[0] == "tmp") return parts.size() > 1 && path_exists("/tmp/" + parts[1]);
  if (path_is_within(path, "/var/tmp")) return parts.size() > 2 && path_exists("/var/tmp/" + parts[2]);
  return is_among(parts[0], " apps data datasets gpfs lustre nfs project projects public scratch share shared work ") ||
         path_exists("/" + parts[0]);
}

// Cuts the path off before its first component with a wildcard.
std::string known_part(const std::string& path) {
  const auto pattern = path.find_first_of("*?{[\\");
  return pattern == path.npos ? path : path.substr(0, std::max<std::size_t>(1, path.rfind('/', pattern)));
}

}  // namespace

std::string without_marks(std::string text) {
  std::erase_if(text, [](char c) { return c == from_folder || c == from_home; });
  return text;
}

TextScope TextScope::for_file(const std::string& path) const {
  TextScope inside{.folder = folder, .variables = variables, .file = path, .depth = depth + 1};
  inside.variables["0"] = from_folder + path;
  return inside;
}

void TextScope::set_arguments(const std::vector<std::string>& arguments) {
  for (std::size_t i = 0; i < 9; ++i) variables[std::to_string(i + 1)] = i < arguments.size() ? arguments[i] : "";
  auto& all = variables["@"] = "";
  for (const auto& argument : arguments) all.append(argument).append(" ");
}

std::string TextScope::variable(const std::string& name) const {
  if (name == "PWD") return folder;
  const auto found = variables.find(name);
  return found == variables.end() ? "" : found->second;
}

std::string TextScope::resolve(const std::string& word) const {
  if (word.starts_with('/') || word.starts_with(from_folder) || word.starts_with(from_home)) return word;
  return folder + "/" + word;
}

std::string TextScope::path_of(const std::string& word) const {
  return plain_path(without_marks(resolve(word)));
}

std::string TextScope::search(const std::vector<std::string>& folders, const std::string& name) const {
  for (const auto& each : folders) {
    auto path = resolve(each).append("/").append(name);
    std::error_code error;
    if (std::filesystem::is_regular_file(without_marks(path), error)) return path;
  }
  return {};
}

std::string NeedCollector::note_path(const std::string& word, const TextScope& scope, PathUse use) {
  if (word.empty() || word.size() > named_path_bytes_max || word.starts_with("//")) return {};
  // A path such as $(conda info --base)/envs/ml names an environment, although its beginning is unknown.
  if (word.starts_with(unknown_text) && word.find("/envs/") != word.npos && around_.variables.contains("CONDA_PREFIX"))
    add({.kind = NeedKind::environment, .text = tr("names {}", staging::in_quotes(without_marks(word)))}, scope);
  const auto marked = scope.resolve(word);
  const auto path = plain_path(without_marks(marked));
  if (!path_is_within(path, around_.folder)) {
    // Skip relative words, since any word could be a file name. The working directory was noted at the job's `cd`.
    if (marked == word || word.find("..") != word.npos || is_left_out_of(scope.variable("CONDA_PREFIX"), path))
      note_outside(word, marked, scope, use);
    return mounted_file(path);
  }
  const auto root = from_folder + around_.folder;
  if (!marked.starts_with(root) || staging::leads_out(plain_path("." + marked.substr(root.size()))))
    needs.same_path = true;
  return note_inside(path, scope, use);
}

std::string NeedCollector::mounted_file(const std::string& path) const {
  std::error_code error;
  const bool is_one = is_within_any(path, around_.mounted) && std::filesystem::is_regular_file(path, error);
  return is_one && environment_of_program(path).empty() && !is_startup_file(path, around_.home) ? path : "";
}

void NeedCollector::note_outside(const std::string& word, const std::string& marked, const TextScope& scope,
                                 PathUse use) {
  const auto path = known_part(plain_path(without_marks(marked)));
  if (use == PathUse::mentioned && (word.find('/') == word.npos || !path_exists(path))) return;
  if (scope.is_startup && (!path_exists(path) || scope.only_assigns)) return;
  const auto kind = marked.front() == from_home     ? NeedKind::home
                    : marked.front() == from_folder ? NeedKind::parent
                                                    : NeedKind::path;
  if (kind == NeedKind::path && !is_path_of_site(path)) return;
  auto shown = staging::in_quotes(kind == NeedKind::parent && marked != word ? without_marks(word) : path);
  if (kind == NeedKind::home) shown = tr("{} (by ~ or $HOME)", shown);
  for (const auto& [name, value] : around_.variables) {
    if (kind != NeedKind::path || value.size() < 2 || !path_is_within(word, value) || !variables_used.contains(name))
      continue;
    shown = tr("{} (by ${})", shown, name);
    break;
  }
  const auto access = use == PathUse::written ? PathAccess::written : scope.access;
  const bool is_file = path == scope.path_of(word) && !word.ends_with('/') &&
                       (access == PathAccess::written || std::filesystem::path(path).has_extension());
  add({kind, tr("names {}", shown), path, access, scope.only_assigns, is_file}, scope);
}

std::string NeedCollector::note_software(const std::string& path, const std::string& name, const TextScope& scope) {
  if (path.empty()) return {};
  const auto plain = plain_path(without_marks(path));
  if (path_is_within(plain, around_.folder)) return note_path(path, scope, PathUse::read);
  if (!is_on_every_machine(plain)) {
    const auto text = tr("takes {} from {}", staging::shown_path(name), staging::in_quotes(plain));
    add({.kind = NeedKind::software, .text = text, .path = plain}, scope);
  }
  return mounted_file(plain);
}

void NeedCollector::note_mounts(const std::string& list, const TextScope& scope) {
  for (const auto& mount : split_paths(list, ",")) {
    const auto source = mount.substr(0, std::min(mount.find(':'), named_path_bytes_max));
    if (!mount.contains(unknown_text) && needs.container_mounts.size() < findings_max) {
      const auto resolved = scope.resolve(source.starts_with("~/") ? around_.home + source.substr(1) : source);
      needs.container_mounts.push_back(without_marks(resolved + mount.substr(source.size())));
    }
    const auto path = known_part(plain_path(without_marks(scope.resolve(source))));
    if (path_is_within(path, around_.folder)) {
      note_inside(path, scope, PathUse::handled);
    } else if (!is_on_every_machine(path) && path != "/tmp") {
      add({.text = tr("names {} in --container-mounts", staging::in_quotes(path)), .path = path}, scope);
    }
  }
}

void NeedCollector::note_file_of_commands(const std::string& word, const TextScope& scope) {
  constexpr std::size_t words_max = 10'000;
  if (word.size() <= named_path_bytes_max && files_of_commands.size() < words_max)
    files_of_commands.insert(scope.path_of(word));
}

void NeedCollector::note_address(std::string_view line, const TextScope& scope) {
  if (const auto address = callbacks_.address_in(line); !address.empty())
    add({.text = tr("calls the address {}", staging::shown_path(address))}, scope);
}

bool NeedCollector::note_compiled(const std::string& file, const TextScope& scope) {
  const auto elf = read_elf(file);
  if (!elf || !read_.emplace(file, 0).second || read_.size() > files_read_max) return elf.has_value();
  needs.architectures.insert(elf->architecture);
  needs.glibc_minor = std::max(needs.glibc_minor, elf->glibc_minor);
  auto folders = split_at_any(scope.variable("LD_LIBRARY_PATH"), ":");
  const TextScope beside{.folder = from_folder + staging::parent_of(file), .variables = {}};
  for (const auto& folder : elf->library_folders) folders.push_back(beside.resolve(folder));
  for (const auto& library : elf->libraries) {
    const auto own = note_software(scope.search(folders, library), library, scope);
    if (!own.empty()) note_compiled(own, scope);
  }
  return true;
}

void NeedCollector::add(Finding finding, const TextScope& scope) {
  auto& all = needs.findings;
  if (!scope.file.empty()) {
    const auto above = scope.file.starts_with(around_.folder + "/") ? around_.folder.size() + 1 : 0;
    finding.text = tr("{} in {}", finding.text, staging::shown_path(scope.file.substr(above)));
  }
  const auto is_same = [&](const Finding& old) { return old.kind == finding.kind && old.path == finding.path; };
  if (const auto old = std::ranges::find_if(all, is_same); old != all.end()) {
    old->access = std::max(old->access, finding.access);
    old->is_prefix = old->is_prefix && finding.is_prefix;
    old->is_file = old->is_file || finding.is_file;
    old->is_cache = old->is_cache || finding.is_cache;
    return;
  }
  if (all.size() > findings_max) return;
  // At the limit, add a last finding without a path. No other site can meet it, so the job stays at this site.
  if (all.size() == findings_max) finding = {.text = finding.text};
  all.push_back(std::move(finding));
}

std::vector<std::string> NeedCollector::split_paths(std::string_view text, std::string_view marks) const {
  std::vector<std::string> parts(1);
  while (!text.empty()) {
    const auto piece = text.substr(0, text.starts_with(around_.folder) ? around_.folder.size() : 1);
    if (marks.find(piece.front()) == marks.npos) {
      parts.back() += piece;
    } else if (!parts.back().empty()) {
      parts.emplace_back();
    }
    text.remove_prefix(piece.size());
  }
  if (parts.back().empty()) parts.pop_back();
  return parts;
}

std::optional<std::string> NeedCollector::read_once(const std::string& file, std::size_t bytes_max) {
  if (file.empty() || read_.size() >= files_read_max || !read_.emplace(file, bytes_max).second) return std::nullopt;
  std::error_code error;
  const auto size = std::filesystem::file_size(file, error);
  if (error) return std::nullopt;
  std::string text(std::min<std::uintmax_t>(size, bytes_max), '\0');
  std::ifstream(file, std::ios::binary).read(text.data(), std::ssize(text));
  text = text_of_file(std::move(text));
  if (text.find('\0') != text.npos || !spend(text.size())) return std::nullopt;
  return text;
}

bool NeedCollector::spend(std::size_t bytes) {
  bytes_spent_ += bytes;
  return bytes_spent_ <= bytes_spent_max;
}

}  // namespace hansa::client
