// Writes drafts: all new content is on disk before the first path changes, so a full disk leaves no group half changed.
#include <algorithm>

#include "src/files/folder_changes.hpp"
#include "src/files/merge/merge.hpp"
#include "src/files/names_beneath.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

constexpr const char* old_ending = ".old";

class Drafts {
 public:
  explicit Drafts(Merge& merge) : merge_(merge), home_(merge.home) {}

  // Removes the drafts of an earlier attempt. That attempt may have put them into any parent folder.
  void sweep(const PathChange& change) const {
    for (auto folder = change.path; !folder.empty();) {
      folder = parent_of(folder);
      const auto name = home_.draft_name(folder, change.path);
      for (const auto& each : {name, name + old_ending}) unlink_beneath(home_.root(), each);
    }
  }

  // Records a file that keeps its inode as a target for new hard links. Cancels a second edit through another link.
  void note_staying(PathChange& change) {
    const auto& found = home_.look(change.path);
    if (change.is_edit() && !edited_.insert(found.id()).second) {
      change.action = MergeAction::none;
      change.is_final = true;
    } else if (change.is_edit() ||
               (change.action == MergeAction::none && found.is_file() && found.holds(change.left()))) {
      note_name(*change.result, change.path);
    }
  }

  Status write(PathChange& change) {
    if (change.action == MergeAction::none || change.is_edit()) return success();
    const auto name = home_.draft_name(lasting_folder_above(change.path), change.path);
    const auto& found = home_.look(change.path);
    if (found.exists() && !found.is_folder()) change.old = name + old_ending;
    if (const auto parent = parent_of(change.path); is_newly_lost(parent)) change.lost = parent;
    if (change.action != MergeAction::put) return success();
    change.draft = name;
    change.is_final = link_other_name(change);
    if (!change.is_final && !link_source(change)) {
      if (auto made = write_anew(change); !made) return made;
      if (has_lost_source(change)) change.lost = change.source->path;
      change.is_final = true;
    }
    note_name(*change.result, name);
    return counts_each_change(merge_, change, name) ? merge_.edits.note_rewrite(change.edit_key()) : success();
  }

 private:
  // The nearest parent folder that the merge keeps. A draft made there inherits the group and ACL that `path` would.
  std::string lasting_folder_above(std::string path) const {
    do {
      path = parent_of(path);
    } while (!path.empty() && (!home_.look(path).is_folder() || is_removed(path)));
    return path;
  }

  bool is_removed(const std::string& folder) const {
    const auto* left = merge_.left_at(folder);
    return merge_.changes.contains(folder) && (left == nullptr || left->kind != EntryKind::folder);
  }

  void note_name(const ManifestEntry& result, const std::string& path) {
    if (result.kind == EntryKind::file && result.link_group != 0)
      names_.try_emplace({result.link_group, result.chunks}, path);
  }

  bool link_other_name(const PathChange& change) const {
    const auto other = names_.find({change.result->link_group, change.result->chunks});
    return change.result->kind == EntryKind::file && other != names_.end() &&
           link_beneath(home_.root(), other->second, change.draft);
  }

  // Such a file gets new names only from link_other_name(): the job may have moved it, and put a copy in its place.
  bool stays_in_place(const std::string& path) const {
    const auto change = merge_.changes.find(path);
    return change == merge_.changes.end() || change->second.action == MergeAction::none;
  }

  // If the job only renamed or linked a file, the draft is a hard link to it, so that the file keeps its inode.
  bool link_source(const PathChange& change) const {
    const auto* source = change.source;
    return source != nullptr && !stays_in_place(source->path) && same_content(*source, *change.result) &&
           home_.look(source->path).holds(source) && check_writers(merge_, source->path) &&
           link_beneath(home_.root(), source->path, change.draft);
  }

  // Whether this sent folder was deleted at home, and so is recreated for the job's files. True only once per folder.
  bool is_newly_lost(const std::string& folder) {
    const auto* sent = merge_.sent_at(folder);
    return sent != nullptr && sent->kind == EntryKind::folder && !home_.look(folder).exists() &&
           lost_folders_.insert(folder).second;
  }

  // The job renamed a file that is gone at home, or linked to one that has changed there.
  bool has_lost_source(const PathChange& change) const {
    if (change.source == nullptr || change.keeps_file()) return false;
    const auto& found = home_.look(change.source->path);
    const auto* left = merge_.left_at(change.source->path);
    if (left == nullptr) return !found.exists();
    return same_content(*left, *change.source) && !found.holds(left);
  }

  Status write_anew(const PathChange& change) const {
    auto entry = *change.result;
    const auto* model = change.source != nullptr ? change.source : change.sent;
    if (model == nullptr || model->kind != EntryKind::file || !home_.look(model->path).holds(model))
      return home_.make_file(change.draft, entry, merge_.reader.blocks(entry));
    entry.mode = merged_mode(merge_, *model, entry, home_.look(model->path).facts.st_mode);
    return home_.make_file(change.draft, entry, merge_.reader.blocks(entry), model->path);
  }

  Merge& merge_;
  TargetFolder& home_;
  std::set<FileId> edited_;
  std::set<std::string> lost_folders_;
  std::map<std::pair<std::uint32_t, std::vector<ContentHash>>, std::string> names_;  // a path per link group
};

// Cancels deletions if results are missing: a missing result may be the deleted file, archived or under a new name.
void withhold_deletions(const Merge& merge, std::vector<MergeGroup>& groups, bool lacks_results) {
  const auto is_withheld = [&](const PathChange* change) {
    return change->action == MergeAction::remove && (lacks_results || merge.undeletable.contains(change->path));
  };
  for (auto& group : groups) {
    if (group.status && std::ranges::any_of(group.changes, is_withheld))
      group.status = refusal(ReasonCode::deletion_withheld);
  }
}

}  // namespace

mode_t merged_mode(const Merge& merge, const ManifestEntry& sent, const ManifestEntry& result, mode_t at_home) {
  const auto at_host = mode_laid_out(sent, merge.plan.results.changes.is_listed);
  if (result.mode == at_host) return at_home & 0777;
  const auto changed = result.mode ^ sent.mode;
  const mode_t merged = ((at_home & ~changed) | (result.mode & changed)) & 0777;
  // If both sides changed read or write bits, keep only those that both allow: a mix could open up a private file.
  constexpr mode_t read_write = 0666;
  const bool both_changed_access = (changed & read_write) != 0 && ((at_home ^ sent.mode) & read_write) != 0;
  return both_changed_access ? merged & (~read_write | (at_home & result.mode)) : merged;
}

void write_drafts(Merge& merge, std::vector<MergeGroup>& groups) {
  Drafts drafts(merge);
  for (const auto& [path, change] : merge.changes) drafts.sweep(change);
  for (auto& group : groups) {
    group.status = decide(merge, group);
    if (!group.status) continue;
    for (auto* change : group.changes) drafts.note_staying(*change);
  }
  bool lacks_results = !merge.plan.results.changes.left_out.empty();
  for (auto& group : groups) {
    if (!group.status) continue;
    for (auto* change : group.changes) {
      if (group.status) group.status = drafts.write(*change);
    }
    lacks_results = lacks_results || !group.status;
  }
  withhold_deletions(merge, groups, lacks_results);
}

}  // namespace hansa::staging
