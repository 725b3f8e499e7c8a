#include "src/files/mounts/mount_merge.hpp"

#include <algorithm>
#include <set>

#include "messages/mounts.hpp"
#include "src/files/files.hpp"
#include "src/files/merge/target_folder.hpp"
#include "src/files/mounts/mount_files.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

constexpr BundleLimits counted_already{.bytes_max = UINT64_MAX, .entries_max = SIZE_MAX};

// The mount points, as paths at home. The host created them, so they must not come back as results of the job.
std::set<std::string> mount_points_of(const JobHome& home) {
  std::set<std::string> points;
  for (const auto& mount : home.mounts) {
    const auto above = parent_of(mount.path);
    if (const auto source = source_shown_at(home, above)) points.insert(*source + mount.path.substr(above.size()));
  }
  return points;
}

// Checks the results again for this root alone: a link that stays inside the whole copy may still leave its root.
Manifest results_of_root(const WriteBack& whole, const FileRoot& root, MissingResults& missing) {
  auto results = part_of(whole.results, root);
  const auto points = mount_points_of(whole.layout);
  std::erase_if(results.entries, [&](const ManifestEntry& entry) {
    return entry.size_bytes == 0 && points.contains(join_paths(root.folder(), entry.path));
  });
  for (auto& one : leave_out_unsound(results, counted_already, BundleUse::inputs))
    missing.add({shown_path(join_paths(root.folder(), one.path)), std::move(one.why)});
  return results;
}

// All roots share one list of crash-recovery notes, so a mount's notes get the mount's place as a prefix.
WriteBack plan_for_mount(const WriteBack& whole, const FileRoot& root) {
  const auto mark = root.place + " ";
  WriteBack plan{.folder = root.folder(),
                 .job = whole.job,
                 .sent = part_of(whole.sent, root),
                 .is_strict = whole.is_strict,
                 .umask = whole.umask,
                 .group = whole.group,
                 .appended_names = whole.appended_names,
                 .extended_names = whole.extended_names,
                 .joins_only_tables = whole.joins_only_tables,
                 .keep_note = [&whole, mark](const std::string& note) { return whole.keep_note(mark + note); },
                 .list_open_files = whole.list_open_files,
                 .is_mount = true};
  for (const auto& note : whole.notes) {
    if (note.starts_with(mark)) plan.notes.push_back(note.substr(mark.size()));
  }
  return plan;
}

void merge_mount(const WriteBack& whole, const FileRoot& root, ChunkSource& source, WrittenBack& all) {
  auto plan = plan_for_mount(whole, root);
  plan.results = results_of_root(whole, root, all.missing);
  if (plan.results.empty() && plan.results.changes.deleted.empty()) return;
  if (const auto usable = check_mount_source(root.mount, whole.layout.users_home); !usable) {
    return all.missing.add(
        {shown_path(root.mount.source), quoting(ReasonCode::file_not_written, "error", reason_of(usable.error()))});
  }
  auto written = write_back(plan, source);
  const auto located = [&](const Reason& why) {
    return Reason(ReasonCode::in_mounted_folder, {{"folder", in_quotes(plan.folder)}, {"why", why}});
  };
  std::ranges::transform(written.conflicts, std::back_inserter(all.conflicts), located);
  std::ranges::transform(written.remarks, std::back_inserter(all.remarks), located);
  for (auto& one : written.missing.named) one.path = join_paths(shown_path(plan.folder), one.path);
  all.missing.add_all(written.missing);
}

}  // namespace

WrittenBack write_back_mounts(WriteBack& plan, ChunkSource& source) {
  WrittenBack written;
  Manifest sent;
  Manifest results{.shared_chunks = plan.results.shared_chunks};
  for (const auto& root : roots_of(plan.layout)) {
    if (root.place.empty()) {
      sent = part_of(plan.sent, root);
      results = results_of_root(plan, root, written.missing);
    } else if (root.mount.writable) {
      merge_mount(plan, root, source, written);
    }
  }
  std::ranges::copy_if(plan.results.entries, std::back_inserter(results.entries), is_reserved, &ManifestEntry::path);
  plan.sent = std::move(sent);
  plan.results = std::move(results);
  std::erase_if(plan.notes, [](const std::string& note) { return note.starts_with(mounts_folder); });
  return written;
}

}  // namespace hansa::staging
