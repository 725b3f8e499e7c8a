#include "src/bundle/write_back.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cstdio>
#include <filesystem>
#include <map>

#include "hansa/types/reason.hpp"
#include "src/bundle/beneath.hpp"
#include "src/bundle/file_time.hpp"
#include "src/bundle/git_settings.hpp"
#include "src/bundle/pack.hpp"
#include "src/bundle/paths.hpp"
#include "src/bundle/self_running_files.hpp"
#include "src/bundle/shared_chunks.hpp"
#include "src/bundle/submission_folder.hpp"

namespace hansa::staging {
namespace {

// The file or link of this name, with its content. Nothing for anything else, and for a file that is being written.
std::optional<ManifestEntry> entry_at(int folder, const std::string& name) {
  ManifestEntry entry;
  char target[4096];
  if (const auto size = ::readlinkat(folder, name.c_str(), target, sizeof target); size > 0) {
    entry.kind = EntryKind::link;
    entry.target.assign(target, static_cast<std::size_t>(size));
    return entry;
  }
  const Fd file = open_beneath(folder, name, O_RDONLY | O_NONBLOCK | O_NOCTTY);
  struct stat opened {};
  struct stat named {};
  NullSink nowhere;
  if (::fstat(file.get(), &opened) != 0 || !S_ISREG(opened.st_mode) || !pack_file(file.get(), entry, nowhere))
    return {};
  if (::fstatat(folder, name.c_str(), &named, AT_SYMLINK_NOFOLLOW) != 0 || named.st_ino != opened.st_ino) return {};
  entry.mode = opened.st_mode & 0777;
  return entry;
}

bool same_content(const ManifestEntry& a, const ManifestEntry& b) {
  return a.kind == b.kind && a.chunks == b.chunks && a.target == b.target;
}

// Fails with EEXIST when the name is taken. NFS has no such rename, but links.
bool take_free_name(int folder, const std::string& from, const std::string& to) {
  if (::renameat2(folder, from.c_str(), folder, to.c_str(), RENAME_NOREPLACE) == 0) return true;
  return errno != EEXIST && ::linkat(folder, from.c_str(), folder, to.c_str(), 0) == 0;
}

Error last_error() {
  return internal_error(errno_text(errno));
}

class FolderWriter {
 public:
  FolderWriter(const WriteBack& plan, ChunkSource& source)
      : plan_(plan), source_(source), partial_(std::string(partial_prefix) + plan.job) {
    for (const auto& entry : plan.sent.entries) sent_[entry.path] = &entry;
    for (const auto& entry : plan.results.entries) self_running_.expect(entry.path);
    for (const auto& file : {plan.stdout_file, plan.stderr_file}) self_running_.expect(file);
  }

  WrittenBack run() && {
    for (const auto& entry : plan_.results.entries) {
      if (is_reserved(entry.path) || is_as_sent(entry)) continue;
      note(entry.path, write_if_harmless(entry, entry.path, ""));
    }
    write_stream(stderr_entry, plan_.stderr_file, "");
    std::string remarks;
    for (const auto& conflict : written_.conflicts) remarks += "hansa: " + to_text(conflict) + "\n";
    write_stream(stdout_entry, plan_.stdout_file, remarks);
    return std::move(written_);
  }

 private:
  // A host of release 0.1.0 sends back all files.
  bool is_as_sent(const ManifestEntry& entry) const {
    const auto sent = sent_.find(entry.path);
    if (sent == sent_.end() || !same_content(*sent->second, entry)) return false;
    return entry.kind != EntryKind::file || !entry.modified_ns;
  }

  void note(const std::string& path, const Status& status) {
    if (status) return;
    written_.missing.add({shown_path(path), quoting(ReasonCode::file_not_written, "error", reason_of(status.error()))});
  }

  void write_stream(std::string_view name, const std::string& file, const std::string& remarks) {
    for (const auto& entry : plan_.results.entries) {
      if (entry.path != name || entry.kind != EntryKind::file || file.empty()) continue;
      note(file, write_if_harmless(entry, file, remarks));
    }
  }

  Status write_if_harmless(const ManifestEntry& entry, const std::string& path, const std::string& appended) {
    if (holds_secrets(path) || path.find(partial_prefix) != path.npos) return refusal(ReasonCode::file_is_secret);
    const auto risk = self_running_.risk_of(path, entry.kind);
    if (risk == ResultRisk::none) return write(entry, path, appended);
    const auto sent = sent_.find(entry.path);
    if (sent != sent_.end() && same_content(*sent->second, entry)) return success();  // only touched
    const bool is_new_result = sent == sent_.end() && !is_reserved(entry.path);
    if (risk == ResultRisk::runs || !is_new_result || entry.size_bytes > git_settings_bytes_max)
      return refusal(ReasonCode::file_runs_by_itself);
    const auto text = read_whole(entry);
    if (!text) return text.error();
    if (risk == ResultRisk::git_settings) return write_settings(entry, harmless_git_settings(*text));
    return points_inside(path, *text) ? write(entry, path, "") : refusal(ReasonCode::file_runs_by_itself);
  }

  Status write_settings(const ManifestEntry& entry, const GitSettings& settings) {
    if (settings.lines_left_out > 0) {
      written_.conflicts.push_back(
          {ReasonCode::git_settings_left_out, {{"path", in_quotes(entry.path)}, {"count", settings.lines_left_out}}});
    }
    ManifestEntry empty;
    empty.path = entry.path;
    empty.mode = entry.mode;
    empty.modified_ns = entry.modified_ns;
    return write(empty, entry.path, settings.text);
  }

  Result<std::string> read_whole(const ManifestEntry& entry) {
    std::string text;
    for (const auto& hash : plan_.results.stored_chunks(entry)) {
      const auto bytes = read(entry, hash);
      if (!bytes) return bytes.error();
      text += *bytes;
    }
    return text;
  }

  // With the folders that are missing. Invalid with errno set.
  Fd enter(const std::filesystem::path& path, mode_t mode = 0755) const {
    std::error_code ignored;
    if (path.is_absolute()) std::filesystem::create_directories(path, ignored);
    constexpr int flags = O_RDONLY | O_DIRECTORY | O_CLOEXEC;
    if (path.is_absolute() || path.empty())
      return Fd(::open(path.empty() ? plan_.folder.c_str() : path.c_str(), flags));
    const Fd parent = enter(path.parent_path());
    if (!parent.valid()) return {};
    const bool is_new = ::mkdirat(parent.get(), path.filename().c_str(), mode) == 0;
    if (is_new ? ::fsync(parent.get()) != 0 : errno != EEXIST) return {};
    return open_beneath(parent.get(), path.filename(), flags);
  }

  Status write(const ManifestEntry& entry, const std::filesystem::path& path, const std::string& appended) {
    if (entry.kind == EntryKind::folder)
      return enter(path, (entry.mode & 0775) | 0700).valid() ? success() : last_error();
    const Fd folder = enter(path.parent_path());
    if (!folder.valid()) return last_error();
    ::unlinkat(folder.get(), partial_.c_str(), 0);
    auto done = write_partial(folder.get(), entry, appended);
    if (done) done = give_name(folder.get(), entry, path);
    ::unlinkat(folder.get(), partial_.c_str(), 0);
    return done && ::fsync(folder.get()) != 0 && errno != EINVAL ? last_error() : done;
  }

  Status write_partial(int folder, const ManifestEntry& entry, const std::string& appended) {
    if (entry.kind == EntryKind::link) {
      return ::symlinkat(entry.target.c_str(), folder, partial_.c_str()) == 0 ? success() : last_error();
    }
    const Fd file = open_beneath(folder, partial_, O_WRONLY | O_CREAT | O_EXCL, (entry.mode & 0775) | 0400);
    if (!file.valid()) return last_error();
    for (const auto& hash : plan_.results.stored_chunks(entry)) {
      const auto bytes = read(entry, hash);
      if (!bytes) return bytes.error();
      if (!write_all(file.get(), *bytes)) return last_error();
    }
    if (!write_all(file.get(), appended)) return last_error();
    set_modified(file.get(), entry.modified_ns);
    return ::fsync(file.get()) == 0 ? success() : last_error();
  }

  Result<std::string_view> read(const ManifestEntry& entry, const ContentHash& hash) {
    if (hash != last_hash_) {
      auto bytes = source_.read(hash);
      if (!bytes) return bytes.error();
      last_chunk_ = std::move(*bytes);
      last_hash_ = hash;
    }
    if (!plan_.results.is_shared(entry)) return std::string_view(last_chunk_);
    return cut_out(last_chunk_, entry.shared_offset, entry.size_bytes, entry.chunks.front());
  }

  bool may_replace(const ManifestEntry& found, const ManifestEntry& entry) const {
    if (is_reserved(entry.path)) return found.modified_ns && *found.modified_ns < plan_.streams_replace_before_ns;
    const auto sent = sent_.find(entry.path);
    return sent != sent_.end() && same_content(*sent->second, found);
  }

  Status give_name(int folder, const ManifestEntry& entry, const std::filesystem::path& path) {
    const std::string name = path.filename();
    if (take_free_name(folder, partial_, name)) return success();
    const auto own = errno == EEXIST ? entry_at(folder, partial_) : std::nullopt;
    if (!own) return last_error();
    const auto found = entry_at(folder, name);
    if (found && may_replace(*found, entry)) {
      return ::renameat(folder, partial_.c_str(), folder, name.c_str()) == 0 ? success() : last_error();
    }
    const bool only_touched = !is_reserved(entry.path) && may_replace(*own, entry);
    return only_touched || (found && same_content(*found, *own)) ? success() : put_beside(folder, *own, path);
  }

  Status put_beside(int folder, const ManifestEntry& own, const std::filesystem::path& path) {
    for (int attempt = 1;; ++attempt) {
      const auto suffix = "." + plan_.job + (attempt == 1 ? "" : "." + std::to_string(attempt));
      const auto name = path.filename().string() + suffix;
      if (!take_free_name(folder, partial_, name)) {
        if (errno != EEXIST) return last_error();
        if (const auto other = entry_at(folder, name); !other || !same_content(*other, own)) continue;
      }
      written_.conflicts.push_back({ReasonCode::file_conflict,
                                    {{"path", in_quotes(path.string())}, {"copy", in_quotes(path.string() + suffix)}}});
      return success();
    }
  }

  const WriteBack& plan_;
  ChunkSource& source_;
  const std::string partial_;
  std::map<std::string_view, const ManifestEntry*> sent_;
  SelfRunningFiles self_running_{plan_.folder, plan_.is_strict};
  ContentHash last_hash_;
  std::string last_chunk_;
  WrittenBack written_;
};

}  // namespace

WrittenBack write_back(const WriteBack& plan, ChunkSource& source) {
  return FolderWriter(plan, source).run();
}

}  // namespace hansa::staging
