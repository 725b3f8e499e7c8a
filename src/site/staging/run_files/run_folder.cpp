#include "src/site/staging/run_files/run_folder.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "messages/run_files.hpp"
#include "src/files/beneath.hpp"
#include "src/files/files.hpp"
#include "src/files/glob.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/clock.hpp"
#include "src/site/staging/run_files/run_stream.hpp"
#include "src/site/staging/run_files/run_tree.hpp"

namespace hansa::staging {
namespace {

constexpr std::size_t patterns_max = 256;
constexpr std::size_t problems_max = 100;

std::int64_t nanoseconds(const struct timespec& time) {
  return static_cast<std::int64_t>(time.tv_sec) * 1'000'000'000 + time.tv_nsec;
}

RunFileKind kind_of(mode_t mode) {
  if (S_ISREG(mode)) return RunFileKind::file;
  if (S_ISDIR(mode)) return RunFileKind::folder;
  return S_ISLNK(mode) ? RunFileKind::link : RunFileKind::other;
}

RunFile describe(std::string path, const struct stat& facts) {
  const auto kind = kind_of(facts.st_mode);
  return {.path = std::move(path),
          .kind = kind,
          .mode = facts.st_mode & 0777,
          .size_bytes = kind == RunFileKind::file ? static_cast<std::uint64_t>(facts.st_size) : 0,
          .target = {},
          .modified_ns = nanoseconds(facts.st_mtim),
          .changed_ns = nanoseconds(facts.st_ctim)};
}

std::string target_of(int parent, const std::string& name) {
  char target[4096];
  const auto size = ::readlinkat(parent, name.c_str(), target, sizeof target);
  return size < 0 ? std::string() : std::string(target, static_cast<std::size_t>(size));
}

// Makes an absolute link into the run's own folder relative. Common ML frameworks write such links.
std::string relative_to_link(const std::string& target, const std::string& root, const std::string& link) {
  if (!target.starts_with(root + '/')) return target;
  return std::filesystem::path(target).lexically_relative(std::filesystem::path(root) / parent_of(link)).string();
}

// Collects one page of a walk that is ordered by name, with each folder before its contents. `after` is the last path
// of the previous page. Everything up to that path is skipped without a stat().
class PageWalk {
 public:
  PageWalk(const RunTree& tree, const std::vector<Glob>& globs, const PageLimits& limits, RunFilePage& page)
      : tree_(tree), globs_(globs), limits_(limits), page_(page), end_(boot_now() + limits.look_max) {}

  void visit_folder(const std::string& path, const std::string& after) {
    const auto entries = tree_.entries_of(path);
    if (entries.error != 0 && entries.error != ENOENT && page_.problems.size() < problems_max) {
      page_.problems.push_back((path.empty() ? "the job's folder" : in_quotes(path)) +
                               " can't be listed: " + errno_text(entries.error));
    }
    const auto slash = after.find('/');
    const auto first = after.substr(0, slash);
    for (const auto& [name, parent] : entries.parents) {
      if (!page_.next.empty()) return;
      if (name < first) continue;
      const auto below = path.empty() ? name : path + '/' + name;
      if (is_reserved(below)) continue;
      if (!after.empty() && name == first) {  // an earlier page listed it, and perhaps part of its contents
        visit_folder_again(parent, name, below, slash == std::string::npos ? "" : after.substr(slash + 1));
      } else {
        visit(parent, name, below);
      }
    }
  }

 private:
  void visit_folder_again(int parent, const std::string& name, const std::string& path, const std::string& after) {
    struct stat facts {};
    const bool is_folder = ::fstatat(parent, name.c_str(), &facts, AT_SYMLINK_NOFOLLOW) == 0 && S_ISDIR(facts.st_mode);
    if (is_folder && is_worth_a_look(path)) visit_folder(path, after);
  }

  void visit(int parent, const std::string& name, const std::string& path) {
    struct stat facts {};
    if (::fstatat(parent, name.c_str(), &facts, AT_SYMLINK_NOFOLLOW) != 0) return;  // gone since the folder was read
    if (is_selected(path)) {
      auto file = describe(path, facts);
      if (file.kind == RunFileKind::link) file.target = relative_to_link(target_of(parent, name), tree_.path(), path);
      text_bytes_ += path.size() + file.target.size();
      page_.files.push_back(std::move(file));
    }
    const bool is_full = page_.files.size() >= limits_.files_max || text_bytes_ >= limits_.text_bytes_max;
    if (is_full || boot_now() >= end_) {
      page_.next = path;
    } else if (S_ISDIR(facts.st_mode) && is_worth_a_look(path)) {
      visit_folder(path, "");
    }
  }

  bool is_selected(const std::string& path) const {
    return globs_.empty() ||
           std::any_of(globs_.begin(), globs_.end(), [&](const Glob& glob) { return glob.matches(path); });
  }
  bool is_worth_a_look(const std::string& path) const {
    return globs_.empty() ||
           std::any_of(globs_.begin(), globs_.end(), [&](const Glob& glob) { return glob.may_match_beneath(path); });
  }

  const RunTree& tree_;
  const std::vector<Glob>& globs_;
  const PageLimits& limits_;
  RunFilePage& page_;
  const Instant end_;
  std::size_t text_bytes_ = 0;
};

Result<std::vector<Glob>> parse_patterns(const std::vector<std::string>& patterns) {
  if (patterns.size() > patterns_max) return usage_error(ReasonCode::too_many_patterns);
  std::vector<Glob> globs;
  for (const auto& pattern : patterns) {
    auto glob = Glob::parse(pattern);
    if (!glob.ok()) return glob.error();
    globs.push_back(std::move(glob).value());
  }
  return globs;
}

Result<std::string> folder_of(RunFolders& folders, const RunKey& run) {
  auto folder = folders.folder_of(run);
  if (!folder.ok())
    return make_error(folder.error().kind, {ReasonCode::run_files_not_read, {{"why", reason_of(folder.error())}}});
  return folder;
}

void add_streams(RunFolders& folders, const RunKey& run, const std::vector<Glob>& globs, RunFilePage& page) {
  for (const auto stream : {LogStream::out, LogStream::err}) {
    const std::string path(stream == LogStream::out ? stdout_entry : stderr_entry);
    const bool wanted =
        globs.empty() || std::any_of(globs.begin(), globs.end(), [&](const Glob& glob) { return glob.matches(path); });
    const auto file = wanted ? open_stream(folders, run, stream) : Result<Fd>(not_found(""));
    struct stat facts {};
    if (file.ok() && ::fstat(file->get(), &facts) == 0) page.files.push_back(describe(path, facts));
  }
}

// Whether the path stays inside the folder. Unlike check_path(), this accepts names that are not UTF-8.
bool stays_below(const std::string& path) {
  if (path.empty() || path.contains('\0')) return false;
  const auto parts = split_path(path);
  return std::none_of(parts.begin(), parts.end(),
                      [](const std::string& part) { return part.empty() || part == "." || part == ".."; });
}

Result<Fd> open_file(RunFolders& folders, const RunKey& run, const RunTree& tree, const std::string& path) {
  if (path == stdout_entry) return open_stream(folders, run, LogStream::out);
  if (path == stderr_entry) return open_stream(folders, run, LogStream::err);
  if (!stays_below(path)) return refusal({ReasonCode::path_outside_run, {{"path", in_quotes(path)}}});
  const int root = tree.root_of(path);
  // O_NONBLOCK: a pipe that took the file's place must not hold us up.
  Fd file = open_beneath(root, path, O_RDONLY | O_NONBLOCK | O_NOCTTY);
  struct stat facts {};
  if (!file.valid() || ::fstat(file.get(), &facts) != 0)
    return refusal({ReasonCode::run_file_not_read, {{"path", in_quotes(path)}, {"error", errno_text(errno)}}});
  if (!S_ISREG(facts.st_mode)) return refusal({ReasonCode::run_file_not_regular, {{"path", in_quotes(path)}}});
  if (is_foreign_hard_link(root, facts))
    return refusal({ReasonCode::run_file_of_another_user, {{"path", in_quotes(path)}}});
  return file;
}

SliceFacts facts_of(const struct stat& file) {
  return {.file_bytes = static_cast<std::uint64_t>(file.st_size),
          .inode = static_cast<std::uint64_t>(file.st_ino),
          .changed_ns = nanoseconds(file.st_ctim)};
}

SliceFacts read_slice(const Fd& file, const FileSlice& slice, std::size_t size, std::string& bytes) {
  constexpr int attempts = 5;
  for (int attempt = 0; attempt < attempts; ++attempt) {
    struct stat before {
    }, after{};
    const bool was_read = ::fstat(file.get(), &before) == 0 && read_at(file.get(), slice.offset, size, bytes) &&
                          ::fstat(file.get(), &after) == 0;
    if (!was_read)
      return {.error = to_text(Reason(ReasonCode::run_file_not_read,
                                      {{"path", in_quotes(slice.path)}, {"error", errno_text(errno)}}))};
    auto facts = facts_of(before);
    if (facts != facts_of(after)) continue;
    facts.size = static_cast<std::uint32_t>(bytes.size());
    return facts;
  }
  return {.error = to_text(Reason(ReasonCode::run_file_keeps_changing, {{"path", in_quotes(slice.path)}}))};
}

}  // namespace

Result<RunFilePage> list_folder(RunFolders& folders, const RunKey& run, const std::vector<std::string>& patterns,
                                const std::string& after, const PageLimits& limits) {
  const auto globs = parse_patterns(patterns);
  if (!globs.ok()) return globs.error();
  const auto folder = folder_of(folders, run);
  if (!folder.ok()) return folder.error();
  RunFilePage page;
  if (after.empty()) add_streams(folders, run, *globs, page);
  if (folder->empty()) return page;  // the batch system has the files
  const auto tree = RunTree::open(*folder);
  if (!tree.ok()) return tree.error();
  if (after.empty() && tree->has_lost_layer())
    page.problems.emplace_back("the host no longer has the inputs that the job did not change: use your own copy");
  PageWalk(*tree, *globs, limits, page).visit_folder("", after);
  return page;
}

Result<FileSlices> read_slices(RunFolders& folders, const RunKey& run, const std::vector<FileSlice>& slices) {
  if (slices.size() > slices_max) return usage_error(ReasonCode::too_many_slices);
  const auto folder = folder_of(folders, run);
  if (!folder.ok()) return folder.error();
  const auto tree = RunTree::open(*folder);
  if (!tree.ok()) return tree.error();
  FileSlices read;
  std::string bytes;
  for (const auto& slice : slices) {
    const auto file = open_file(folders, run, *tree, slice.path);
    if (!file.ok()) {
      read.facts.push_back({.error = file.error().text});
      continue;
    }
    const auto room = slice_bytes_max - read.bytes.size();
    read.facts.push_back(read_slice(*file, slice, std::min<std::size_t>(slice.size, room), bytes));
    if (read.facts.back().error.empty()) read.bytes += bytes;
  }
  return read;
}

}  // namespace hansa::staging
