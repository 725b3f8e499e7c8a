// Lists the changes that the host reports for the job, and filters out those that no host is allowed to make.
#include <strings.h>

#include <filesystem>

#include "src/files/inputs/ignore_files.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/merge/git_settings.hpp"
#include "src/files/merge/merge.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

// Files of a mount are checked by their full path, because the mount itself may lie in .config, .git or site-packages.
std::string name_to_judge(const WriteBack& plan, const std::string& path) {
  return plan.is_mount ? (std::filesystem::path(plan.folder) / path).string() : path;
}

bool is_secret_name(const std::string& path) {
  return holds_secrets(path) || path.find(partial_prefix) != path.npos;
}

// By changing .hansaignore or .hansa-travel, a host could make the next run send it files that the user keeps at home.
// Such a file is harmless in a folder that the job created, which holds none of the user's files.
bool rules_what_is_sent(const Merge& merge, const std::string& path) {
  const auto* name = path.c_str() + (path.rfind('/') + 1);
  if (::strcasecmp(name, ignore_file_name) != 0 && ::strcasecmp(name, travel_file_name) != 0) return false;
  return merge.plan.is_strict && (name == path.c_str() || merge.sent.contains(parent_of(path)));
}

// Whether the result would make something in .git world-writable. Any local account could then plant a hook there.
bool opens_repository(const Merge& merge, const PathChange& change, const ManifestEntry& result) {
  const auto allowed = ~merge.plan.umask | (change.sent != nullptr && !change.changes_kind() ? change.sent->mode : 0);
  return result.kind != EntryKind::link && (result.mode & ~allowed & S_IWOTH) != 0 &&
         ("/" + name_to_judge(merge.plan, change.path) + "/").contains("/.git/");
}

// Returns the safe part of a result that check_harmless() refuses, such as a git config's plain settings, or an error.
Result<ManifestEntry> harmless_part(Merge& merge, ManifestEntry entry) {
  if (is_secret_name(name_to_judge(merge.plan, entry.path))) return refusal(ReasonCode::file_is_secret);
  const auto risk = merge.self_running.risk_of(name_to_judge(merge.plan, entry.path), entry.kind);
  if (risk == ResultRisk::runs || rules_what_is_sent(merge, entry.path) || merge.sent.contains(entry.path) ||
      entry.size_bytes > git_settings_bytes_max)
    return refusal(ReasonCode::file_runs_by_itself);
  const auto text = merge.reader.whole(entry);
  if (!text) return text.error();
  entry.link_group = 0;
  if (risk == ResultRisk::git_pointer)
    return points_inside(entry.path, *text) ? Result<ManifestEntry>(entry) : refusal(ReasonCode::file_runs_by_itself);
  const auto settings = harmless_git_settings(*text);
  if (settings.lines_left_out > 0) {
    merge.written.remarks.push_back(
        {ReasonCode::git_settings_left_out, {{"path", in_quotes(entry.path)}, {"count", settings.lines_left_out}}});
  }
  entry.chunks.clear();
  entry.size_bytes = 0;
  return merge.reader.with_lines(std::move(entry), settings.text);
}

// The sent file that this result derives from, or null. An older host does not say, so the same path is assumed.
const ManifestEntry* sent_source(Merge& merge, const ManifestEntry& entry) {
  const auto& listed = merge.plan.results.changes;
  const auto named = listed.sent_as.find(entry.path);
  const auto* source = named == listed.sent_as.end() ? nullptr : merge.sent_at(named->second);
  if (!listed.is_listed && merge.home.facts_of(entry.path).st_nlink == 1) source = merge.sent_at(entry.path);
  return source != nullptr && source->kind == EntryKind::file && entry.kind == EntryKind::file ? source : nullptr;
}

void add_result(Merge& merge, const ManifestEntry& entry) {
  PathChange change{.path = entry.path, .sent = merge.sent_at(entry.path), .result = entry};
  if (!change.changes_content() && !entry.modified_ns && !merge.plan.results.changes.is_listed)
    return;  // a host of release 0.1.0 sends back all files
  const auto* source = sent_source(merge, entry);
  if (check_harmless(merge, entry.path, entry.kind)) {
    if (source != nullptr && check_harmless(merge, source->path, source->kind)) change.source = source;
  } else if (!change.changes_content() &&
             merged_mode(merge, *change.sent, entry, change.sent->mode) == change.sent->mode) {
    return;  // the job only touched the file
  } else if (auto part = harmless_part(merge, entry)) {
    change.result = std::move(*part);
  } else {
    if (source != nullptr) merge.undeletable.insert(source->path);
    return merge.miss(entry.path, part.error());
  }
  if (opens_repository(merge, change, entry)) change.result->mode &= 0775;
  merge.changes.emplace(entry.path, std::move(change));
}

// A job may delete git's hooks and settings only if it deletes the whole repository.
bool goes_with_repository(const Merge& merge, const std::string& path, const std::set<std::string>& deleted) {
  const auto at = ("/" + path).find("/.git/");
  if (at == path.npos) return false;
  const auto root = path.substr(0, at + 4);
  const auto result = merge.changes.lower_bound(root + "/");
  if (result != merge.changes.end() && result->first.starts_with(root + "/")) return false;
  return deleted.contains(root) && deleted.contains(root + "/HEAD");
}

void add_deletions(Merge& merge) {
  const auto& results = merge.plan.results;
  std::set<std::string> deleted(results.changes.deleted.begin(), results.changes.deleted.end());
  for (const auto& entry : results.entries) deleted.erase(entry.path);
  std::map<std::string, PathChange> deletions;
  for (const auto& path : deleted) {
    const auto* sent = merge.sent_at(path);
    if (sent == nullptr) continue;
    if (const auto allowed = check_harmless(merge, path, sent->kind);
        allowed || goes_with_repository(merge, path, deleted)) {
      deletions.emplace(path, PathChange{.path = path, .sent = sent});
    } else {
      merge.miss_deletion(path, allowed.error());
    }
  }
  merge.changes.merge(deletions);
}

std::set<FileId> find_guarded_files(Merge& merge) {
  namespace fs = std::filesystem;
  std::set<FileId> files;
  std::error_code error;
  fs::recursive_directory_iterator each(merge.plan.folder, fs::directory_options::skip_permission_denied, error);
  for (; !error && each != fs::recursive_directory_iterator(); each.increment(error)) {
    struct stat facts {};
    if (::lstat(each->path().c_str(), &facts) == 0 && S_ISREG(facts.st_mode) && facts.st_nlink > 1 &&
        !check_harmless(merge, each->path().lexically_relative(merge.plan.folder), EntryKind::file))
      files.emplace(facts.st_dev, facts.st_ino);
  }
  return files;
}

}  // namespace

Merge::Merge(const WriteBack& order, Fd root, ChunkSource& source)
    : plan(order), home(std::move(root), order), reader(source) {
  reader.add(plan.results);
  reader.add(plan.sent);
  for (const auto& entry : plan.sent.entries) sent[entry.path] = &entry;
  for (const auto& entry : plan.results.entries) self_running.expect(name_to_judge(plan, entry.path));
  for (const auto& file : {plan.stdout_file, plan.stderr_file}) self_running.expect(file);
}

const ManifestEntry* Merge::sent_at(const std::string& path) const {
  const auto found = sent.find(path);
  return found == sent.end() ? nullptr : found->second;
}

const ManifestEntry* Merge::left_at(const std::string& path) const {
  const auto found = changes.find(path);
  return found == changes.end() ? sent_at(path) : found->second.left();
}

void Merge::miss(const std::string& path, const Error& why) {
  written.missing.add({shown_path(path), quoting(ReasonCode::file_not_written, "error", reason_of(why))});
}

void Merge::miss_deletion(const std::string& path, const Error& why) {
  written.missing.add({shown_path(path), quoting(ReasonCode::file_not_deleted, "why", reason_of(why))});
}

Status check_harmless(Merge& merge, const std::string& path, EntryKind kind) {
  if (is_secret_name(name_to_judge(merge.plan, path))) return refusal(ReasonCode::file_is_secret);
  if (merge.self_running.risk_of(name_to_judge(merge.plan, path), kind) != ResultRisk::none ||
      rules_what_is_sent(merge, path))
    return refusal(ReasonCode::file_runs_by_itself);
  return success();
}

Status check_other_names(Merge& merge, const FoundFile& file) {
  if (file.facts.st_nlink < 2) return success();
  if (!merge.guarded_files) merge.guarded_files = find_guarded_files(merge);
  return merge.guarded_files->contains(file.id()) ? refusal(ReasonCode::file_runs_by_itself) : success();
}

void list_changes(Merge& merge) {
  for (const auto& entry : merge.plan.results.entries) {
    if (!is_reserved(entry.path)) add_result(merge, entry);
  }
  add_deletions(merge);
}

}  // namespace hansa::staging
