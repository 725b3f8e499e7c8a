// Applies the changes to the submission folder, one group after the other.
//
// A replaced file is kept under a temporary name until its whole group is done. If a step fails, or a process wrote to
// an old file at the last moment, the group's steps are undone.
#include <fcntl.h>

#include <algorithm>

#include "src/files/file_time.hpp"
#include "src/files/merge/merge.hpp"
#include "src/files/names_beneath.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

// New files come before the files that may refer to them, as git's objects come before its branches. Edits in place
// come last, because they also show through the file's other hard links.
enum class CommitPhase : std::uint8_t { clearing, adding, replacing, removing, editing };

CommitPhase phase_of(const Merge& merge, const PathChange& change) {
  if (change.is_edit()) return CommitPhase::editing;
  if (change.result)
    return change.sent == nullptr || change.changes_kind() ? CommitPhase::adding : CommitPhase::replacing;
  for (auto above = parent_of(change.path); !above.empty(); above = parent_of(above)) {
    const auto* left = merge.left_at(above);
    if (left != nullptr && left->kind != EntryKind::folder) return CommitPhase::clearing;
  }
  return CommitPhase::removing;
}

// Sorts by phase. Within a phase, parents are created before their children, and removed after them.
template <class Item, class ChangeOf>
void sort_for_commit(const Merge& merge, std::vector<Item>& items, ChangeOf change_of) {
  std::sort(items.begin(), items.end(), [&](const Item& a, const Item& b) {
    const PathChange& first = *change_of(a);
    const PathChange& second = *change_of(b);
    if (const auto x = phase_of(merge, first), y = phase_of(merge, second); x != y) return x < y;
    return first.result ? first.path < second.path : first.path > second.path;
  });
}

class GroupCommit {
 public:
  GroupCommit(Merge& merge, const MergeGroup& group) : merge_(merge), home_(merge.home), group_(group) {}

  Status run() {
    auto steps = group_.changes;
    std::erase_if(steps, [](const PathChange* change) { return change->action == MergeAction::none; });
    if (steps.empty()) return success();
    sort_for_commit(merge_, steps, [](const PathChange* change) { return change; });
    auto status = check_members();
    for (const auto* step : steps) {
      if (status) status = take(*step);
    }
    for (const auto* step : steps) {
      if (status) status = check_old(*step);
    }
    for (; !status && !undo_.empty(); undo_.pop_back()) undo_.back()();
    return status;
  }

 private:
  // Checks again that nobody has changed the group's files at home, because writing the drafts took time.
  Status check_members() const {
    if (group_.kind == GroupKind::single) return success();
    const auto known = paths_of_job(merge_, group_);
    for (const auto& path : paths_at_home(merge_, group_)) {
      const bool is_new = !known.contains(path) && home_.look(path).entry.kind != EntryKind::link;
      if (is_new || !home_.is_unchanged(path, home_.look(path))) return refusal(ReasonCode::file_conflict);
    }
    return success();
  }

  Status check_old(const PathChange& change) const {
    if (change.old.empty() || !S_ISREG(home_.facts_of(change.old).st_mode)) return success();
    if (auto closed = check_writers(merge_, change.old); !closed) return closed;
    return home_.is_unchanged(change.old, home_.look(change.path)) ? success() : refusal(ReasonCode::file_conflict);
  }

  Status take(const PathChange& change) {
    const auto& found = home_.look(change.path);
    if (change.action == MergeAction::append) return append(change, found);
    if (found.exists() && !home_.is_unchanged(change.path, found)) return refusal(ReasonCode::file_conflict);
    if (change.action == MergeAction::rewrite) return rewrite(change);
    if (change.action == MergeAction::put && !change.old.empty() && link_beneath(home_.root(), change.path, change.old))
      return replace(change);
    if (auto cleared = clear(change, found); !cleared || change.action == MergeAction::remove) return cleared;
    return add(change);
  }

  // Frees the path. A folder that is not empty stays: it holds files that the job never had.
  Status clear(const PathChange& change, const FoundFile& found) {
    if (!found.exists()) return success();
    if (found.is_folder()) {
      undo_.emplace_back([this, &change, &found] { (void)home_.make_folder(change.path, found.facts.st_mode); });
      return unlink_beneath(home_.root(), change.path, AT_REMOVEDIR) || errno == ENOTEMPTY ? success() : errno_error();
    }
    undo_.emplace_back([this, &change] { (void)home_.rename(change.old, change.path, false); });
    return home_.rename(change.path, change.old, true);
  }

  Status replace(const PathChange& change) {
    undo_.emplace_back([this, &change] { (void)home_.rename(change.old, change.path, true); });
    return home_.rename(change.draft, change.path, true);
  }

  Status add(const PathChange& change) {
    const bool is_folder = change.action == MergeAction::make_folder;
    auto added =
        is_folder ? home_.make_folder(change.path, change.result->mode) : home_.make_folder(parent_of(change.path));
    if (added && !is_folder) added = home_.rename(change.draft, change.path, false);
    if (!added) return added;
    undo_.emplace_back(
        [this, &change, is_folder] { unlink_beneath(home_.root(), change.path, is_folder ? AT_REMOVEDIR : 0); });
    return success();
  }

  Status append(const PathChange& change, const FoundFile& found) const {
    if (auto closed = check_writers(merge_, change.path, Writing::at_end); !closed) return closed;
    const Fd file = home_.open_to_edit(change.path, O_APPEND);
    if (!file.valid()) return errno_error();
    if (!home_.is_unchanged(change.path, found) && !only_adds_lines(*change.sent, blocks_of(file.get())))
      return refusal(ReasonCode::file_conflict);
    return merge_.edits.append(file.get(), change.edit_key(), *change.result, change.sent->size_bytes);
  }

  Status rewrite(const PathChange& change) {
    if (auto closed = check_writers(merge_, change.path); !closed) return closed;
    const auto fill = [this, &change](const ManifestEntry& entry) {
      const Fd file = home_.open_to_edit(change.path, 0);
      return file.valid() ? merge_.edits.rewrite(file.get(), change.edit_key(), entry) : errno_error();
    };
    undo_.emplace_back([fill, &change] { (void)fill(*change.sent); });
    return fill(*change.result);
  }

  Merge& merge_;
  TargetFolder& home_;
  const MergeGroup& group_;
  std::vector<std::function<void()>> undo_;
};

// Errors are ignored: only a file's owner can set its mode and time, and the job would have failed here too.
void set_mode_and_time(Merge& merge, const PathChange& change) {
  const auto& result = *change.result;
  const Fd file = merge.home.open_to_read(change.path);
  struct stat facts {};
  if (::fstat(file.get(), &facts) != 0 || S_ISDIR(facts.st_mode) != (result.kind == EntryKind::folder)) return;
  mode_t mode = facts.st_mode & 0777;
  if (const auto* sent = change.source != nullptr ? change.source : change.sent;
      sent != nullptr && sent->kind == result.kind) {
    mode = merged_mode(merge, *sent, result, mode);
  } else if (result.kind == EntryKind::folder) {
    mode &= result.mode | 0077;
  }
  const mode_t special = S_ISDIR(facts.st_mode) ? facts.st_mode & 07000 : 0;
  if (mode != (facts.st_mode & 0777)) ::fchmod(file.get(), special | mode);
  const bool is_jobs_version =
      merge.home.look(change.path).holds(change.sent) && static_cast<std::uint64_t>(facts.st_size) == result.size_bytes;
  if (result.kind == EntryKind::file && is_jobs_version) set_modified(file.get(), result.modified_ns);
}

}  // namespace

void commit(Merge& merge, std::vector<MergeGroup>& groups) {
  std::erase_if(groups, [](const MergeGroup& group) { return group.changes.empty(); });
  sort_for_commit(merge, groups, [](const MergeGroup& group) { return group.changes.front(); });
  for (auto& group : groups) {
    if (group.status) group.status = GroupCommit(merge, group).run();
    for (const auto* change : group.changes) {
      for (const auto& name : {change->draft, change->old}) {
        if (!name.empty()) unlink_beneath(merge.home.root(), name);
      }
    }
    group.status ? report_merged(merge, group) : report_unmerged(merge, group);
  }
}

void set_modes_and_times(Merge& merge, const std::vector<MergeGroup>& groups) {
  // Children come before their parents, because a folder may become read-only.
  std::map<std::string_view, const PathChange*, std::greater<>> unfinished;
  for (const auto& group : groups) {
    for (const auto* change : group.changes) {
      if (group.status && change->result && change->result->kind != EntryKind::link && !change->is_final)
        unfinished.emplace(change->path, change);
    }
  }
  for (const auto& [path, change] : unfinished) set_mode_and_time(merge, *change);
}

}  // namespace hansa::staging
