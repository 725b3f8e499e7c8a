#include "src/files/merge/write_back.hpp"

#include <fcntl.h>

#include <algorithm>
#include <filesystem>

#include "hansa/types/missing_results.hpp"
#include "src/files/file_time.hpp"
#include "src/files/merge/merge.hpp"
#include "src/files/merge/tool_settings.hpp"
#include "src/files/merge/unlocked_folders.hpp"
#include "src/files/mounts/mount_merge.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

void merge_listed(Merge& merge) {
  auto groups = form_groups(merge);
  {
    const UnlockedFolders unlocked(merge);
    write_drafts(merge, groups);
    commit(merge, groups);
  }
  set_modes_and_times(merge, groups);
  if (const auto synced = merge.home.sync(); !synced) merge.miss("*", synced.error());
}

// Writes what belongs beside the folder's own files: the job's streams, and what it left in its temporary home.
class LogWriter {
 public:
  LogWriter(Merge& folder, ChunkSource& source) : folder_(folder), source_(source) {}

  void write_stream(std::string_view name, const std::string& file, const std::string& lines) {
    const auto& results = folder_.plan.results.entries;
    const auto stream = std::ranges::find(results, name, &ManifestEntry::path);
    if (file.empty() || (stream == results.end() && lines.empty())) return;
    auto plan = plan_for(file);
    auto& entry = plan.results.entries.emplace_back(stream == results.end() ? ManifestEntry{} : *stream);
    entry.path = name_in_plan(file);
    entry.mode = 0666 & ~plan.umask;
    carry_out(plan, file, [&](Merge& merge) {
      const auto whole = merge.reader.with_lines(entry, lines);
      return whole ? put_stream(merge, name, *whole) : whole.error();
    });
  }

  void write_temporary_home() {
    const auto& place = folder_.plan.home_folder;
    if (place.empty()) return;
    auto plan = plan_for(place);
    plan.results.entries = entries_of_home(name_in_plan(place));
    if (plan.results.empty()) return;
    carry_out(plan, place, [&](Merge& merge) {
      list_changes(merge);
      // Programs leave keys and start-up files in any home, so refused files are remarks here, and do not fail the job.
      const auto refused = std::exchange(merge.written.missing, {});
      for (const auto& one : refused.named) merge.written.remarks.push_back(about_file(one.path, one.why.why()));
      return merge_listed(merge), success();
    });
  }

 private:
  static std::string name_in_plan(const std::filesystem::path& file) {
    return file.is_absolute() ? file.filename() : file;
  }

  WriteBack plan_for(const std::filesystem::path& file) const {
    const auto& whole = folder_.plan;
    WriteBack plan{.folder = file.is_absolute() ? file.parent_path().string() : whole.folder,
                   .job = whole.job,
                   .is_strict = whole.is_strict,
                   .umask = whole.umask,
                   .group = whole.group,
                   .notes = whole.notes,
                   .keep_note = whole.keep_note,
                   .list_open_files = whole.list_open_files};
    plan.results.shared_chunks = whole.results.shared_chunks;
    return plan;
  }

  std::vector<ManifestEntry> entries_of_home(const std::string& place) const {
    std::vector<ManifestEntry> entries;
    for (const auto& entry : folder_.plan.results.entries) {
      if (entry.path.starts_with(home_entries))
        entries.emplace_back(entry).path.replace(0, home_entries.size(), place + "/");
    }
    return entries;
  }

  // Opens a log's folder. An absolute path may lead through a link that the job made, so its real path is checked.
  Result<Fd> open_place(const WriteBack& plan, const std::filesystem::path& file) const {
    std::error_code ignored;
    const auto real =
        file.is_absolute() ? std::filesystem::weakly_canonical(plan.folder, ignored) / file.filename() : file;
    if (auto harmless = check_harmless(folder_, real, EntryKind::file); !harmless) return harmless.error();
    if (file.is_absolute()) std::filesystem::create_directories(plan.folder, ignored);
    return open_folder(plan.folder);
  }

  // Runs `write` as a merge of its own. Its conflicts become remarks: a log saved under another name is no failure.
  void carry_out(const WriteBack& plan, const std::string& file, const std::function<Status(Merge&)>& write) {
    auto root = open_place(plan, file);
    if (!root) return folder_.miss(file, root.error());
    Merge merge(plan, std::move(*root), source_);
    if (const auto done = write(merge); !done) folder_.miss(file, done.error());
    auto& all = folder_.written;
    for (const auto* list : {&merge.written.conflicts, &merge.written.remarks})
      all.remarks.insert(all.remarks.end(), list->begin(), list->end());
    all.missing.add_all(merge.written.missing);
  }

  // Whether the job's output may overwrite this file. An empty one always may: a failed start at home leaves one.
  bool is_old_log(const FoundFile& found) const {
    const auto before = folder_.plan.streams_replace_before_ns;
    return found.is_file() && (modified_ns(found.facts) < before || (before > 0 && found.facts.st_size == 0));
  }

  Status put_stream(Merge& merge, std::string_view name, const ManifestEntry& stream) const {
    if (folder_.plan.appends_streams && append_stream(merge, name, stream)) return merge.home.sync();
    const auto& found = merge.home.look(stream.path);
    auto old = found.entry;
    old.path = stream.path;
    old.mode = stream.mode;
    PathChange change{.path = stream.path, .result = stream};
    // Treat an old log as sent, so that the merge replaces it. `source` stays null, so its chunks are never read.
    if (is_old_log(found)) change.sent = merge.sent[stream.path] = &old;
    merge.changes.emplace(stream.path, std::move(change));
    return merge_listed(merge), success();
  }

  // A missing log is first created empty, so that the same crash-safe append serves new and existing logs.
  static bool append_stream(Merge& merge, std::string_view name, const ManifestEntry& stream) {
    auto& home = merge.home;
    const ManifestEntry empty{.mode = stream.mode};
    if (home.make_folder(parent_of(stream.path))) (void)home.make_file(stream.path, empty, merge.reader.blocks(empty));
    FoundFile found;
    found.facts = home.facts_of(stream.path);
    if (!found.is_file() || !home.may_write(stream.path) || !check_other_names(merge, found) ||
        !check_writers(merge, stream.path, Writing::at_end))
      return false;
    const Fd file = home.open_to_edit(stream.path, O_APPEND);
    return file.valid() && merge.edits.append(file.get(), std::string(name), stream, 0);
  }

  Merge& folder_;
  ChunkSource& source_;
};

std::string lines_about(const WrittenBack& written) {
  std::string lines;
  for (const auto* list : {&written.remarks, &written.conflicts}) {
    for (const auto& reason : *list) lines += "hansa: " + to_text(reason) + "\n";
  }
  return written.missing.empty() ? lines : lines + "hansa: missing: " + to_text(written.missing) + "\n";
}

WrittenBack write_folder_and_logs(const WriteBack& plan, ChunkSource& source, WrittenBack of_mounts) {
  auto root = open_folder(plan.folder);
  Merge merge(plan, root ? std::move(*root) : Fd(), source);
  merge.written = std::move(of_mounts);
  list_changes(merge);
  if (root) {
    merge_listed(merge);
  } else if (!merge.changes.empty()) {
    merge.miss("*", root.error());
  }
  LogWriter logs(merge, source);
  logs.write_temporary_home();
  const auto lines = [&] { return plan.log_lines + lines_about(merge.written); };
  logs.write_stream(stderr_entry, plan.stderr_file, plan.stdout_file.empty() ? lines() : "");
  logs.write_stream(stdout_entry, plan.stdout_file, lines());
  return std::move(merge.written);
}

// Drops results that are mere copies of a sent hansa.toml. They would be refused and reported, though nothing is lost.
void leave_out_copied_project_files(WriteBack& plan) {
  std::vector<ManifestEntry> sent;
  std::ranges::copy_if(plan.sent.entries, std::back_inserter(sent), is_project_file, &ManifestEntry::path);
  std::erase_if(plan.results.entries, [&](const ManifestEntry& entry) {
    return std::ranges::any_of(sent, [&](const ManifestEntry& each) { return same_content(each, entry); }) &&
           is_project_file(entry.path) && std::ranges::count(sent, entry.path, &ManifestEntry::path) == 0;
  });
}

}  // namespace

WrittenBack write_back(const WriteBack& plan, ChunkSource& source) {
  auto rest = plan;
  leave_out_copied_project_files(rest);
  if (plan.layout.mounts.empty()) return write_folder_and_logs(rest, source, {});
  auto written = write_back_mounts(rest, source);
  return plan.folder.empty() ? written : write_folder_and_logs(rest, source, std::move(written));
}

}  // namespace hansa::staging
