// Chooses each path's action by comparing it as sent, as left by the job, and as it is now. Safe to redo after a crash.
#include <fnmatch.h>
#include <unistd.h>

#include <algorithm>

#include "hansa/types/letter_case.hpp"
#include "src/files/merge/git_index.hpp"
#include "src/files/merge/merge.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

using Decision = Result<MergeAction>;

// The content of the git index that was sent at `path`. Empty unless `path` is an index and `other` has its size.
std::string sent_index(Merge& merge, const std::string& path, const ManifestEntry& other) {
  const auto* sent = merge.sent_at(path);
  if (!path.ends_with("/index") || ("/" + path).find("/.git/") == path.npos || sent == nullptr ||
      sent->size_bytes != other.size_bytes || sent->size_bytes > git_index_bytes_max)
    return {};
  auto bytes = merge.reader.whole(*sent);
  return bytes ? std::move(*bytes) : std::string();
}

bool job_only_refreshed(Merge& merge, const PathChange& change) {
  const auto index = change.result ? sent_index(merge, change.path, *change.result) : std::string();
  if (index.empty()) return false;
  const auto left = merge.reader.whole(*change.result);
  return left && stage_the_same(index, *left);
}

bool is_as_sent(Merge& merge, const std::string& path) {
  const auto& found = merge.home.look(path);
  if (found.holds(merge.sent_at(path))) return true;
  const auto index = sent_index(merge, path, found.entry);
  std::string now;
  return !index.empty() && read_at(merge.home.open_to_read(path).get(), 0, index.size(), now) &&
         stage_the_same(index, now);
}

bool was_written_by_us(Merge& merge, const PathChange& change) {
  return merge.edits.is_partly_rewritten(merge.home.open_to_read(change.path).get(), change.edit_key(), *change.result);
}

// Whether the path at home is still as it was sent, or an earlier attempt has changed it halfway to the job's version.
bool is_ours_to_change(Merge& merge, const PathChange& change) {
  const auto& found = merge.home.look(change.path);
  if (is_as_sent(merge, change.path) || (!found.exists() && change.changes_kind())) return true;
  return found.is_file() && change.keeps_file() && was_written_by_us(merge, change);
}

// The user's own read-only file may be changed: its copy was read-only too, so the job overrode that on purpose.
Status check_may_write(Merge& merge, const PathChange& change, const FoundFile& found) {
  const bool was_read_only = change.sent != nullptr && (change.sent->mode & S_IWUSR) == 0;
  return (was_read_only && found.facts.st_uid == ::geteuid()) || merge.home.may_write(change.path) ? success()
                                                                                                   : errno_error();
}

bool may_join(const Merge& merge, const std::string& path) {
  return !merge.plan.joins_only_tables || is_table(merge, path);
}

// Returns `action`, or an error if the file at home is open for writing, not writable, or a link of a guarded file.
Decision if_allowed(Merge& merge, const PathChange& change, MergeAction action) {
  const auto& found = merge.home.look(change.path);
  if (!found.is_file()) return action;
  const bool joins = action == MergeAction::append && may_join(merge, change.path);
  auto allowed = check_writers(merge, change.path, joins ? Writing::at_end : Writing::none);
  if (allowed && action != MergeAction::remove) allowed = check_may_write(merge, change, found);
  if (allowed && (action == MergeAction::append || action == MergeAction::rewrite))
    allowed = check_other_names(merge, found);
  return allowed ? Decision(action) : allowed.error();
}

bool both_only_added_lines(Merge& merge, const PathChange& change, const FoundFile& found) {
  if (change.sent == nullptr || change.changes_kind() || !found.is_file() ||
      change.result->size_bytes <= change.sent->size_bytes)
    return false;
  const Fd file = merge.home.open_to_read(change.path);
  if (merge.edits.appended(file.get(), change.edit_key(), *change.result, change.sent->size_bytes)) return true;
  // If the job recreated the file, prefer replacing to appending, which would also change the file's hard links.
  const bool has_other_names = found.facts.st_nlink > 1 || change.result->link_group != 0;
  if (!change.keeps_file() && (has_other_names || found.holds(change.sent) || found.holds(change.left()))) return false;
  return only_adds_lines(*change.sent, merge.reader.blocks(*change.result)) &&
         only_adds_lines(*change.sent, blocks_of(file.get()));
}

Decision for_added_lines(Merge& merge, const PathChange& change, const FoundFile& found) {
  const bool is_alone =
      found.holds(change.sent) || merge.edits.appended(merge.home.open_to_read(change.path).get(), change.edit_key(),
                                                       *change.result, change.sent->size_bytes);
  if (!is_alone && !may_join(merge, change.path)) return refusal(ReasonCode::conflict_not_joined);
  return if_allowed(merge, change, MergeAction::append);
}

// Whether the file must be rewritten in place: a new one would lose links, owner or group, or the folder is read-only.
bool must_stay_itself(const Merge& merge, const std::string& path, const struct stat& facts) {
  return facts.st_nlink > 1 || facts.st_uid != ::geteuid() || !merge.home.may_write(parent_of(path)) ||
         (facts.st_gid != ::getegid() && ::group_member(facts.st_gid) == 0);
}

// The action for a file whose content is as sent. The job only touched it, changed its mode or links, or rewrote it.
Decision for_same_content(Merge& merge, const PathChange& change, GroupKind kind) {
  const auto& found = merge.home.look(change.path);
  if (change.result->kind != EntryKind::file) return MergeAction::none;
  if (!found.exists() && kind == GroupKind::single && change.result->modified_ns != change.sent->modified_ns)
    return MergeAction::put;
  const bool has_other_names = found.facts.st_nlink > 1 || change.result->link_group != 0;
  const bool is_another_file = merge.plan.results.changes.is_listed && !change.keeps_file();
  if (!has_other_names || !is_another_file || !found.holds(change.sent)) return MergeAction::none;
  return if_allowed(merge, change, MergeAction::put);
}

// Whether the merge made this new hard link before a crash, but has yet to write the linked file's new content.
bool is_linked_already(Merge& merge, const PathChange& change, const FoundFile& found) {
  if (!change.result || change.result->link_group == 0 || change.keeps_file() || found.facts.st_nlink < 2) return false;
  return std::ranges::any_of(merge.changes, [&](const auto& other) {
    return other.second.source == change.source && other.second.keeps_file() && other.second.changes_content() &&
           merge.home.look(other.first).id() == found.id();
  });
}

Decision action_for(Merge& merge, const PathChange& change, GroupKind kind) {
  const auto& found = merge.home.look(change.path);
  if (!change.changes_content()) return for_same_content(merge, change, kind);
  if (change.result && kind == GroupKind::single && both_only_added_lines(merge, change, found))
    return for_added_lines(merge, change, found);
  if (found.holds(change.left()) &&
      (!counts_each_change(merge, change, change.path) || was_written_by_us(merge, change)))
    return MergeAction::none;
  const bool is_folder = change.result && change.result->kind == EntryKind::folder;
  if (!is_ours_to_change(merge, change)) {
    if (is_linked_already(merge, change, found)) return MergeAction::none;
    if (is_folder && kind == GroupKind::single) return refusal(errno_text(ENOTDIR));
    return refusal(found.exists() ? ReasonCode::file_conflict : ReasonCode::conflict_deleted_at_home);
  }
  if (!change.result) return if_allowed(merge, change, MergeAction::remove);
  if (is_folder) return if_allowed(merge, change, MergeAction::make_folder);
  const bool in_place = change.keeps_file() && must_stay_itself(merge, change.path, found.facts);
  return if_allowed(merge, change, in_place ? MergeAction::rewrite : MergeAction::put);
}

Status check_complete(const Merge& merge, const MergeGroup& group) {
  const auto is_of_group = [&](const std::string& path) { return path.empty() || is_in_group(group, path); };
  return std::ranges::any_of(merge.plan.results.changes.left_out, is_of_group) ? refusal(ReasonCode::group_incomplete)
                                                                               : success();
}

// Checks that the group's paths which the job did not change are unchanged at home too, and not open for writing.
Status check_other_members(Merge& merge, const MergeGroup& group) {
  auto paths = paths_at_home(merge, group);
  paths.merge(paths_of_job(merge, group));
  for (const auto& path : paths) {
    const auto& found = merge.home.look(path);
    const auto change = merge.changes.find(path);
    if (change != merge.changes.end() && change->second.changes_content()) continue;
    if (auto closed = found.is_file() ? check_writers(merge, path) : success(); !closed) return closed;
    if (found.entry.kind == EntryKind::link && !merge.sent.contains(path)) continue;  // some links are never sent
    if (!is_as_sent(merge, path)) return refusal(ReasonCode::file_conflict);
  }
  return success();
}

}  // namespace

bool is_table(const Merge& merge, const std::string& path) {
  const auto name = path.substr(path.rfind('/') + 1);
  const auto small = in_lower_case(name);
  const auto is_meant = [&](const std::string& word) {
    return word == name || ::fnmatch(word.c_str(), path.c_str(), FNM_PATHNAME | FNM_PERIOD) == 0;
  };
  return small.ends_with(".csv") || small.ends_with(".tsv") || small.ends_with(".jsonl") ||
         std::ranges::any_of(merge.plan.extended_names, is_meant) ||
         std::ranges::binary_search(merge.plan.appended_names, name);
}

Status check_writers(Merge& merge, const std::string& path, Writing allowed) {
  return merge.writers.of(merge.home.open_to_read(path).get()) <= allowed ? success()
                                                                          : refusal(ReasonCode::conflict_open);
}

bool counts_each_change(const Merge& merge, const PathChange& change, const std::string& file) {
  if (!change.result || change.result->size_bytes == 0) return false;
  if (std::ranges::binary_search(merge.plan.appended_names, change.path.substr(change.path.rfind('/') + 1)))
    return true;
  constexpr std::string_view magic = "SQLite format 3";
  std::string head;
  return read_at(merge.home.open_to_read(file).get(), 0, magic.size(), head) && head == magic;
}

Status decide(Merge& merge, MergeGroup& group) {
  const bool is_single = group.kind == GroupKind::single;
  const bool changes_something = std::ranges::any_of(group.changes, [&](const PathChange* change) {
    return change->changes_content() && !job_only_refreshed(merge, *change);
  });
  if (!changes_something) {
    std::erase_if(group.changes, [](const PathChange* change) { return change->changes_content(); });
  } else if (!is_single) {
    if (auto complete = check_complete(merge, group); !complete) return complete;
    if (auto alike = check_other_members(merge, group); !alike) return alike;
  }
  for (auto* change : group.changes) {
    const auto action = action_for(merge, *change, group.kind);
    if (!action) return action.error();
    change->action = *action;
  }
  return success();
}

}  // namespace hansa::staging
