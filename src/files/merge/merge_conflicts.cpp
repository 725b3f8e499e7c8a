// The job's version of a group that can't be merged goes beside the one at home, whole and usable: "table.csv.1042",
// ".git.1042/", and "trials.db.1042" with "trials.db.1042-wal".
#include <algorithm>

#include "src/files/merge/merge.hpp"
#include "src/files/names_beneath.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

// The job's entries of a group. The key is the rest of the path after the group's root.
using JobsVersion = std::map<std::string, const ManifestEntry*>;

JobsVersion version_of_job(const Merge& merge, const MergeGroup& group) {
  JobsVersion version;
  for (const auto& path : paths_of_job(merge, group)) {
    if (const auto* entry = merge.left_at(path)) version.emplace(path.substr(group.root.size()), entry);
  }
  return version;
}

// Whether the job's version may take the name `copy.root`: it is unused, or holds a copy begun by an earlier attempt.
bool is_free_for(Merge& merge, const MergeGroup& copy, const JobsVersion& version) {
  const auto result = merge.changes.lower_bound(copy.root);
  if (merge.sent.contains(copy.root) || (result != merge.changes.end() && is_in_group(copy, result->first)))
    return false;
  return std::ranges::all_of(paths_at_home(merge, copy), [&](const std::string& path) {
    const auto wanted = version.find(path.substr(copy.root.size()));
    return wanted != version.end() && merge.home.look(path).holds(wanted->second);
  });
}

// The copy takes the group and ACL of the file at home, so that it is not open to more users than that file.
Status write_copy(Merge& merge, const std::string& path, const ManifestEntry& entry) {
  auto& home = merge.home;
  if (entry.kind == EntryKind::folder) return home.make_folder(path, entry.mode);
  const auto draft = home.draft_name(parent_of(path), path);
  unlink_beneath(home.root(), draft);
  if (home.look(path).holds(&entry)) return success();
  const bool has_model = S_ISREG(home.facts_of(entry.path).st_mode);
  auto done = home.make_folder(parent_of(path));
  if (done) done = home.make_file(draft, entry, merge.reader.blocks(entry), has_model ? entry.path : "");
  if (done) done = home.rename(draft, path, false);
  if (!done) unlink_beneath(home.root(), draft);
  return done || reason_of(done.error()).code != ReasonCode::file_conflict ? done : refusal(errno_text(EEXIST));
}

Result<std::string> put_beside(Merge& merge, const MergeGroup& group, const JobsVersion& version) {
  const auto first_name = group.root + "." + merge.plan.job;
  MergeGroup copy{first_name, group.kind};
  for (int number = 2; !is_free_for(merge, copy, version); ++number)
    copy.root = first_name + "." + std::to_string(number);
  for (const auto& [rest, entry] : version) {
    if (auto written = write_copy(merge, copy.root + rest, *entry); !written) return written.error();
  }
  return copy.root;
}

}  // namespace

void report_merged(Merge& merge, const MergeGroup& group) {
  auto& conflicts = merge.written.conflicts;
  for (const auto* change : group.changes) {
    if (change->action == MergeAction::remove && change->sent->kind == EntryKind::folder &&
        has_new_names(merge, change->path))
      conflicts.push_back({ReasonCode::conflict_not_deleted, {{"path", in_quotes(change->path)}}});
    if (change->action == MergeAction::append && !is_table(merge, change->path) &&
        merge.edits.start_of_append(change->edit_key()) > change->sent->size_bytes)
      merge.written.remarks.push_back({ReasonCode::lines_joined, {{"path", in_quotes(change->path)}}});
    if (change->lost.empty()) continue;
    const auto code =
        merge.home.look(change->lost).exists() ? ReasonCode::file_conflict : ReasonCode::conflict_deleted_at_home;
    conflicts.push_back({code, {{"path", in_quotes(change->lost)}, {"copy", in_quotes(change->path)}}});
  }
}

void report_unmerged(Merge& merge, const MergeGroup& group) {
  const auto& error = group.status.error();
  const auto why = reason_of(error);
  const bool has_own_words = why.code == ReasonCode::conflict_open || why.code == ReasonCode::conflict_not_joined;
  const bool is_conflict =
      why.code == ReasonCode::file_conflict || has_own_words || why.code == ReasonCode::conflict_deleted_at_home;
  const auto version = version_of_job(merge, group);
  const auto path = in_quotes(group.root);
  auto& conflicts = merge.written.conflicts;
  if (version.empty()) {
    if (!is_conflict) return merge.miss_deletion(group.root, error);
    return conflicts.push_back({ReasonCode::conflict_not_deleted, {{"path", path}}});
  }
  const auto& found = merge.home.look(group.root);
  if (why.code == ReasonCode::group_incomplete || !(is_conflict || found.is_file() || found.is_folder()))
    return merge.miss(group.root, error);
  const auto copy = put_beside(merge, group, version);
  if (!copy) return merge.miss(group.root, copy.error());
  if (is_conflict)
    return conflicts.push_back({found.exists() && !has_own_words ? ReasonCode::file_conflict : why.code,
                                {{"path", path}, {"copy", in_quotes(*copy)}}});
  conflicts.push_back({ReasonCode::conflict_not_replaced, {{"path", path}, {"why", why}, {"copy", in_quotes(*copy)}}});
}

}  // namespace hansa::staging
