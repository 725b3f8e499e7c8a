// The stages of a write-back (write_back.hpp), each in its file merge_*.cpp, and what they share.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "src/files/merge/file_edits.hpp"
#include "src/files/merge/open_files.hpp"
#include "src/files/merge/self_running_files.hpp"
#include "src/files/merge/target_folder.hpp"

namespace hansa::staging {

enum class MergeAction : std::uint8_t { none, remove, make_folder, put, append, rewrite };

// What the job did at one path, and what the merge does about it at home (in the submission folder).
struct PathChange {
  std::string path;
  const ManifestEntry* sent = nullptr;
  std::optional<ManifestEntry> result{};  // nullopt: the job deleted the path
  const ManifestEntry* source = nullptr;  // the same file as it was sent, perhaps under another name

  MergeAction action = MergeAction::none;
  std::string draft{};    // temporary name of the new file, until the commit
  std::string old{};      // temporary name of the replaced file, kept for an undo
  bool is_final = false;  // true: the commit need not set the file's mode and time
  std::string lost{};     // a sent file or folder that this change builds on, and that is gone or changed at home

  const ManifestEntry* left() const { return result ? &*result : nullptr; }
  bool changes_content() const { return sent == nullptr || !result || !same_content(*sent, *result); }
  bool changes_kind() const { return sent != nullptr && result && sent->kind != result->kind; }
  bool is_edit() const { return action == MergeAction::append || action == MergeAction::rewrite; }
  // Whether the job kept the file that was sent to this path, perhaps edited, and did not put another in its place.
  bool keeps_file() const {
    return source != nullptr && sent != nullptr &&
           (source == sent || (sent->link_group != 0 && sent->link_group == source->link_group));
  }
  const std::string& edit_key() const { return keeps_file() ? source->path : path; }
};

enum class GroupKind : std::uint8_t { single, database, tree };

// Paths that change together or not at all. Each begins with `root`.
struct MergeGroup {
  std::string root;
  GroupKind kind = GroupKind::single;
  std::vector<PathChange*> changes{};
  Status status = success();  // an error: none of the changes is made
};

struct Merge {
  Merge(const WriteBack& order, Fd root, ChunkSource& source);

  const ManifestEntry* sent_at(const std::string& path) const;
  // The entry at `path` when the job ended, changed or not. Null if the job deleted it or never had it.
  const ManifestEntry* left_at(const std::string& path) const;
  void miss(const std::string& path, const Error& why);
  void miss_deletion(const std::string& path, const Error& why);

  const WriteBack& plan;
  TargetFolder home;
  EntryReader reader;
  FileEdits edits{plan, reader};
  Writers writers{plan.list_open_files};
  SelfRunningFiles self_running{plan.folder, plan.is_strict};
  std::map<std::string, const ManifestEntry*> sent;
  std::map<std::string, PathChange> changes;
  std::set<std::string> undeletable;              // files that the job renamed to a refused name
  std::optional<std::set<FileId>> guarded_files;  // hard-linked files that check_harmless() refuses
  WrittenBack written;
};

// --- merge_changes.cpp ---

// Fills Merge::changes with the job's changes, except those that a host is not allowed to make.
void list_changes(Merge& merge);
// Refuses a path that holds credentials, or a file that a shell, an editor or git would run unasked.
Status check_harmless(Merge& merge, const std::string& path, EntryKind kind);
// Refuses a file at home if check_harmless() refuses one of its hard links.
Status check_other_names(Merge& merge, const FoundFile& file);

// --- merge_groups.cpp ---

std::vector<MergeGroup> form_groups(Merge& merge);
bool is_in_group(const MergeGroup& group, const std::string& path);
// The group's paths that exist at home now.
std::set<std::string> paths_at_home(Merge& merge, const MergeGroup& group);
// The group's paths that were sent or that the job made.
std::set<std::string> paths_of_job(const Merge& merge, const MergeGroup& group);
// Whether the folder has gained entries at home since it was sent. Entries that are never sent do not count.
bool has_new_names(const Merge& merge, const std::string& folder);

// --- merge_decision.cpp ---

// Sets the action of each change in the group. It writes nothing to the submission folder.
Status decide(Merge& merge, MergeGroup& group);
// Whether `file`, the job's result, is a SQLite database or is appended to: two jobs can change it to equal bytes.
bool counts_each_change(const Merge& merge, const PathChange& change, const std::string& file);
// Whether the file is of a kind in which each line stands by itself, so that lines from two sides can be joined.
bool is_table(const Merge& merge, const std::string& path);
Status check_writers(Merge& merge, const std::string& path, Writing allowed = Writing::none);

// --- merge_drafts.cpp ---

// Decides each group's actions, and writes all new content under temporary names.
void write_drafts(Merge& merge, std::vector<MergeGroup>& groups);
// Returns the mode `at_home`, with those bits updated that the job changed between `sent` and `result`.
mode_t merged_mode(const Merge& merge, const ManifestEntry& sent, const ManifestEntry& result, mode_t at_home);

// --- merge_commit.cpp ---

void commit(Merge& merge, std::vector<MergeGroup>& groups);
void set_modes_and_times(Merge& merge, const std::vector<MergeGroup>& groups);

// --- merge_conflicts.cpp ---

// For a group that was not merged: writes the job's version beside the one at home, and reports that.
void report_unmerged(Merge& merge, const MergeGroup& group);
// For a merged group: reports the outcomes that differ from what the job would have left had it run at home.
void report_merged(Merge& merge, const MergeGroup& group);

}  // namespace hansa::staging
