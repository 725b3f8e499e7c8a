#include "src/node/shim/as_at_home.hpp"

#include <fcntl.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "hansa/types/site_abilities.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {
namespace {

std::string file_name_in(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}

// An earlier job's log is moved to this name during the run and restored afterwards, so the write-back sees no change.
std::string name_of_old_log(const std::string& name) {
  return ".hansa-part-" + name;
}

// If the script may compress its log, the log must not be a hard link: gzip, bzip2, pigz and xz refuse such files.
bool may_compress_files(const RunSpec& spec) {
  const auto script = read_file_at(AT_FDCWD, spec.script.c_str()).value_or("");
  const auto names = {"gzip ", "bzip2 ", "pigz ", "xz "};
  return std::ranges::any_of(names, [&](const char* name) { return script.contains(name); });
}

}  // namespace

// With a guest disk, open the work folder through the mount that has the logs, since a hard link can't cross mounts.
FolderAsAtHome::FolderAsAtHome(const RunSpec& spec, int control_folder, int logs_on_disk, FolderStreams& streams)
    : spec_(spec),
      work_(::openat(logs_on_disk, logs_on_disk >= 0 ? "../work" : spec.work_folder.c_str(), O_PATH | O_CLOEXEC)) {
  const int logs = logs_on_disk >= 0 ? logs_on_disk : control_folder;
  if (auto file = show_log(spec.stdout_in_copy, logs, "stdout"); file.valid()) streams.write_to(0, std::move(file));
  if (spec.join_stderr || spec.stderr_in_copy == spec.stdout_in_copy) return;
  if (auto file = show_log(spec.stderr_in_copy, logs, "stderr"); file.valid()) streams.write_to(1, std::move(file));
}

FolderAsAtHome::~FolderAsAtHome() {
  for (const auto& log : logs_) remove_log(log);
  for (const auto& folder : made_folders_)
    ::unlinkat(open_parent(folder).get(), file_name_in(folder).c_str(), AT_REMOVEDIR);
  for (const auto& [path, target] : pairs_in(spec_.variable(links_variable))) {
    const Fd parent = open_parent(path);
    const auto name = file_name_in(path);
    std::string found(target.size() + 1, '\0');
    if (::readlinkat(parent.get(), name.c_str(), found.data(), found.size()) == std::ssize(target) &&
        found.starts_with(target))
      ::unlinkat(parent.get(), name.c_str(), 0);
  }
}

// The job chose the path, and this process may be root's: no link and no ".." is followed.
Fd FolderAsAtHome::open_parent(const std::string& path) const {
  constexpr int flags = O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
  if (path.empty() || path.starts_with('/') || path.contains('\0')) return {};
  Fd folder(::openat(work_.get(), ".", flags));
  for (const auto& name : std::filesystem::path(path).parent_path()) {
    if (name == "..") return {};
    folder = Fd(::openat(folder.get(), name.c_str(), flags));
  }
  return folder;
}

void FolderAsAtHome::make_folders_for(const std::string& path) {
  for (auto slash = path.find('/'); slash != std::string::npos; slash = path.find('/', slash + 1)) {
    const auto folder = path.substr(0, slash), name = file_name_in(folder);
    const Fd parent = open_parent(folder);
    if (::mkdirat(parent.get(), name.c_str(), 0755) != 0) continue;
    made_folders_.insert(made_folders_.begin(), folder);
    if (spec_.switch_user && ::fchownat(parent.get(), name.c_str(), spec_.uid, spec_.gid, AT_SYMLINK_NOFOLLOW) != 0)
      return;
  }
}

// Hard-links the run's stream to `path`. If it can't use a link, returns a file at `path` for the job to write to.
Fd FolderAsAtHome::show_log(const std::string& path, int logs, const char* stream) {
  make_folders_for(path);
  const Fd parent = open_parent(path);
  const auto name = file_name_in(path);
  ShownLog log{.path = path};
  const auto look = [&] { return ::fstatat(parent.get(), name.c_str(), &log.facts, AT_SYMLINK_NOFOLLOW) == 0; };
  const bool exists = look();
  if (!parent.valid() || (exists && (!S_ISREG(log.facts.st_mode) || log.facts.st_nlink > 1))) return {};
  log.is_continued = exists && spec_.appends;
  if (exists && !spec_.appends &&
      ::renameat(parent.get(), name.c_str(), parent.get(), name_of_old_log(name).c_str()) != 0)
    return {};
  Fd file;
  if (may_compress_files(spec_) || ::linkat(logs, stream, parent.get(), name.c_str(), 0) != 0) {
    file = Fd(::openat(parent.get(), name.c_str(), O_RDWR | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC, 0600));
    if (spec_.switch_user && ::fchown(file.get(), spec_.uid, spec_.gid) != 0) file.reset();
  }
  look();
  logs_.push_back(std::move(log));
  return file;
}

void FolderAsAtHome::remove_log(const ShownLog& log) const {
  const Fd parent = open_parent(log.path);
  const auto name = file_name_in(log.path), old = name_of_old_log(name);
  struct stat now {};
  if (::fstatat(parent.get(), name.c_str(), &now, AT_SYMLINK_NOFOLLOW) != 0 || now.st_ino != log.facts.st_ino) {
    ::unlinkat(parent.get(), old.c_str(), 0);
  } else if (log.is_continued) {
    const Fd file(::openat(parent.get(), name.c_str(), O_WRONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC));
    const timespec times[] = {log.facts.st_atim, log.facts.st_mtim};
    const bool has_grown =
        ::fstat(file.get(), &now) == 0 && now.st_ino == log.facts.st_ino && now.st_size >= log.facts.st_size;
    if (has_grown && ::ftruncate(file.get(), log.facts.st_size) == 0) ::futimens(file.get(), times);
  } else if (::renameat(parent.get(), old.c_str(), parent.get(), name.c_str()) != 0) {
    ::unlinkat(parent.get(), name.c_str(), 0);
  }
}

TextPairs pairs_in(const std::string& text) {
  TextPairs pairs;
  std::istringstream lines(text);
  for (std::string first, second; std::getline(lines, first, '\t') && std::getline(lines, second);)
    pairs.emplace_back(first, second);
  return pairs;
}

void link_to_mounts(const RunSpec& spec) {
  const std::filesystem::path folder = spec.variable("HANSA_FOLDER_COPY");
  if (folder.empty()) return;
  std::error_code ignored;
  for (const auto& [path, target] : pairs_in(spec.variable(links_variable))) {
    std::filesystem::create_directories((folder / path).parent_path(), ignored);
    std::filesystem::create_symlink(target, folder / path, ignored);
  }
}

void tell_missing_system_files(const TextPairs& files) {
  std::string_view told;
  for (const auto& [whole, path] : files) {
    if (whole == told || ::access(path.c_str(), F_OK) == 0) continue;
    told = whole;
    for (const char* part :
         {"hansa: this host lacks ", whole.c_str(), ", which the job used at home: ", path.c_str(), "\n"})
      write_all(2, part);
  }
}

}  // namespace hansa
