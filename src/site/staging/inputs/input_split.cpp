#include "src/site/staging/inputs/input_split.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/sessions/workspace_copy.hpp"
#include "src/files/glob.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

std::string plain_input_path(const std::string& path) {
  const auto plain = (std::filesystem::path(path) / "").lexically_normal().parent_path().string();
  return plain == "." ? "" : plain;
}

// The results that come home even if the job has not changed them.
std::vector<Glob> globs_of_whole_results(const JobPayload& payload) {
  std::vector<Glob> globs;
  for (const auto& pattern : payload.outputs) {
    const bool is_compared = pattern == mounts_folder || (payload.changes_only && (pattern == "*" || pattern == ".*"));
    if (auto glob = Glob::parse(pattern); glob && !is_compared) globs.push_back(std::move(*glob));
  }
  return globs;
}

// The first write below a shared folder changes the ctime of that folder's parent, and so would fail
// `tar czf out/all.tgz --exclude=out .`. Each folder that a run owns costs it about 10 KiB, so many stay shared.
std::set<std::string_view> few_folders_in(const std::string& start, const Manifest& inputs) {
  constexpr std::size_t folders_max = 16;
  std::set<std::string_view> folders;
  for (const auto& entry : inputs.entries) {
    if (entry.kind == EntryKind::folder && parent_of(entry.path) == start) folders.insert(entry.path);
  }
  if (folders.size() > folders_max) folders.clear();
  return folders;
}

// A memory map of a shared file misses later writes to that file. SQLite and LMDB read through such maps.
bool is_writable_database(const ManifestEntry& entry) {
  constexpr std::string_view endings[] = {".db", ".db3", ".sqlite", ".sqlite3", ".mdb", ".lmdb"};
  return entry.kind == EntryKind::file && (entry.mode & S_IWUSR) != 0 &&
         std::ranges::any_of(endings, [&](auto ending) { return entry.path.ends_with(ending); });
}

class OwnInputs {
 public:
  OwnInputs(const Manifest& inputs, const JobPayload& payload, const FetchInputs& command)
      : results_(globs_of_whole_results(payload)),
        top_folders_(few_folders_in(plain_input_path(payload.workdir), inputs)),
        entered_{mounts_folder, plain_input_path(payload.workdir)} {
    if (!command.checkpoint.empty()) whole_.push_back(plain_input_path(command.checkpoint));
    for (const auto& dataset : command.datasets->outputs) whole_.push_back(plain_input_path(dataset.folder));
    entered_.insert(entered_.end(), whole_.begin(), whole_.end());
  }

  bool has(const ManifestEntry& entry) const {
    return entry.kind == EntryKind::link || entry.link_group != 0 || is_entered(entry) || is_in_whole_folder(entry) ||
           top_folders_.contains(entry.path) || is_writable_database(entry) ||
           std::ranges::any_of(results_, [&](const Glob& glob) { return glob.matches(entry.path); });
  }

  bool is_in_whole_folder(const ManifestEntry& entry) const {
    return std::ranges::any_of(whole_, [&](const auto& top) { return top.empty() || path_is_within(entry.path, top); });
  }

  // Whether it lies on the way to a folder that the host makes or reads in the run's work folder.
  bool is_entered(const ManifestEntry& entry) const {
    return std::ranges::any_of(entered_, [&](const auto& folder) { return path_is_within(folder, entry.path); });
  }

 private:
  std::vector<Glob> results_;
  std::set<std::string_view> top_folders_;
  std::vector<std::string> entered_;
  std::vector<std::string> whole_;
};

// The run's own entries, with the folders above them.
Manifest own_part_of(const Manifest& inputs, const OwnInputs& own) {
  std::set<std::string_view> paths;
  for (const auto& entry : inputs.entries) {
    std::string_view path = entry.path;
    for (bool goes_on = own.has(entry); goes_on; path = path.substr(0, path.rfind('/')))
      goes_on = paths.insert(path).second;
  }
  Manifest part{.shared_chunks = inputs.shared_chunks};
  std::ranges::copy_if(inputs.entries, std::back_inserter(part.entries),
                       [&](const ManifestEntry& entry) { return paths.contains(entry.path); });
  return part;
}

// Making a file costs about as much as writing 16 KiB.
bool is_worth_a_layer(const Manifest& layer) {
  return layer.size_bytes() + layer.entries.size() * (16u << 10) >= 1u << 20;
}

// A workspace's copy has its own comparison. Files that an earlier run handed on can be fetched only from the last
// host, so they must stay in its folder. An overlay can't move a folder whose path is longer than 256 bytes.
bool suits_overlay(const Manifest& inputs, const JobPayload& payload, const FetchInputs& command,
                   const OwnInputs& own) {
  constexpr std::size_t redirect_bytes_max = 250;
  if (home_volume_in(command.volumes) != nullptr || (payload.passed_through.hands_on && command.run.epoch.value > 1))
    return false;
  return std::ranges::none_of(inputs.entries, [&](const ManifestEntry& entry) {
    return entry.kind == EntryKind::folder ? entry.path.size() > redirect_bytes_max : own.is_entered(entry);
  });
}

}  // namespace

std::optional<InputSplit> split_inputs(const Manifest& inputs, const JobPayload& payload, const FetchInputs& command) {
  if (!is_worth_a_layer(inputs)) return std::nullopt;
  const OwnInputs own(inputs, payload, command);
  Manifest layer{.shared_chunks = inputs.shared_chunks};
  std::ranges::copy_if(inputs.entries, std::back_inserter(layer.entries), [&](const ManifestEntry& entry) {
    return entry.kind == EntryKind::folder ? !own.is_in_whole_folder(entry) : !own.has(entry);
  });
  if (!is_worth_a_layer(layer)) return std::nullopt;
  return InputSplit{std::move(layer), own_part_of(inputs, own), suits_overlay(inputs, payload, command, own)};
}

}  // namespace hansa::staging
