#include "src/files/merge/file_edits.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cstdlib>

namespace hansa::staging {
namespace {

std::uint64_t current_size(int file) {
  struct stat facts {};
  return ::fstat(file, &facts) == 0 ? static_cast<std::uint64_t>(facts.st_size) : 0;
}

}  // namespace

// A note is "OFFSET STEP KEY". Only the step "append" has an offset other than 0.
FileEdits::FileEdits(const WriteBack& plan, EntryReader& reader) : plan_(plan), reader_(reader) {
  for (const auto& text : plan.notes)
    offsets_[text.substr(text.find(' ') + 1)] = std::strtoull(text.c_str(), nullptr, 10);
}

Status FileEdits::note(const std::string& edit, std::uint64_t offset) {
  offsets_[edit] = offset;
  return plan_.keep_note(std::to_string(offset) + " " + edit);
}

std::optional<std::uint64_t> FileEdits::appended(int file, const std::string& key, const ManifestEntry& entry,
                                                 std::uint64_t from) {
  const auto noted = offsets_.find("append " + key);
  if (noted == offsets_.end()) return std::nullopt;
  if (offsets_.contains("appended " + key)) return entry.size_bytes - from;
  const auto count = matching_bytes(file, noted->second, reader_.blocks(entry), from);
  if (count == 0 || (from + count < entry.size_bytes && noted->second + count < current_size(file)))
    return std::nullopt;
  return count;
}

Status FileEdits::append(int file, const std::string& key, const ManifestEntry& entry, std::uint64_t from) {
  const auto edit = "append " + key;
  const auto before = appended(file, key, entry, from);
  // Record the file's size before appending. Do it again if another process appended while that record was synced.
  for (int tries = 0; !before && tries < 5 && (tries == 0 || offsets_[edit] != current_size(file)); ++tries) {
    if (auto noted = note(edit, current_size(file)); !noted) return noted;
  }
  auto written = append_blocks(file, reader_.blocks(entry), from + before.value_or(0));
  if (written && ::fsync(file) != 0) written = errno_error();
  if (written) return (void)note("appended " + key, 0), success();  // stays valid if the user then edits the file
  const auto start = offsets_[edit];
  const bool ends_with_our_part = start + appended(file, key, entry, from).value_or(0) == current_size(file);
  return ends_with_our_part && ::ftruncate(file, static_cast<off_t>(start)) != 0 ? errno_error() : written;
}

Status FileEdits::rewrite(int file, const std::string& key, const ManifestEntry& entry) {
  if (auto noted = note_rewrite(key); !noted) return noted;
  if (::ftruncate(file, 0) != 0) return errno_error();
  if (auto written = write_blocks(file, reader_.blocks(entry), entry.has_holes); !written) return written;
  return ::fsync(file) == 0 ? success() : errno_error();
}

bool FileEdits::is_partly_rewritten(int file, const std::string& key, const ManifestEntry& entry) {
  return offsets_.contains("rewrite " + key) && matching_bytes(file, 0, reader_.blocks(entry), 0) == current_size(file);
}

}  // namespace hansa::staging
