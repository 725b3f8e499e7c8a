#include "src/site/staging/results/surplus.hpp"

#include <algorithm>

#include "src/files/folder_changes.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/results/collect.hpp"

namespace hansa::staging {
namespace {

constexpr std::size_t named_alone_max = 5;

struct Candidate {
  const ManifestEntry* entry = nullptr;
  std::uint64_t cost = 0;
  bool comes = false;
};

// A folder with all that is below it, or the files directly in one.
struct CandidateGroup {
  std::vector<Candidate*> members;
  std::uint64_t cost = 0;
  std::size_t prefix_bytes = 0;  // of the folder's path, with its slash
  bool is_flat = false;
};

// Splits a folder into its subfolders and its own files, the cheapest first.
std::vector<CandidateGroup> parts_of_folder(const CandidateGroup& folder) {
  std::map<std::string_view, CandidateGroup> by_name;
  for (auto* each : folder.members) {
    const std::string_view path = each->entry->path;
    const auto rest = path.substr(std::min(path.size(), folder.prefix_bytes));
    const auto slash = rest.find('/');
    const auto name =
        slash != rest.npos || each->entry->kind == EntryKind::folder ? rest.substr(0, slash) : std::string_view();
    auto& part = by_name[name];
    part.members.push_back(each);
    part.cost += each->cost;
    part.prefix_bytes = folder.prefix_bytes + name.size() + 1;
    part.is_flat = name.empty() || part.prefix_bytes > BundleLimits().path_bytes_max;
  }
  std::vector<CandidateGroup> parts;
  parts.reserve(by_name.size());
  for (auto& named : by_name) parts.push_back(std::move(named.second));
  std::stable_sort(parts.begin(), parts.end(), [](const auto& a, const auto& b) { return a.cost < b.cost; });
  return parts;
}

// This function and the next return how much of `room` they used.
std::uint64_t take_in_order(const CandidateGroup& group, std::uint64_t room) {
  std::uint64_t taken = 0;
  for (auto* each : group.members) {
    if (each->comes || each->cost > room - taken) continue;
    each->comes = true;
    taken += each->cost;
  }
  return taken;
}

std::uint64_t share_among_folders(const CandidateGroup& group, std::uint64_t room) {
  if (group.is_flat || group.cost <= room) return take_in_order(group, room);
  const auto parts = parts_of_folder(group);
  auto left = room;
  for (std::size_t i = 0; i < parts.size(); ++i)
    left -= share_among_folders(parts[i], parts[i].cost <= left ? left : left / (parts.size() - i));
  return room - left;
}

}  // namespace

bool Surplus::skips(const std::string& path) {
  const auto beyond = walked_ - std::min(walked_, limits_.entries_max);
  const auto folder_max = (walked_max - std::min(walked_max, beyond)) / 256;
  if (beyond > walked_max / 3 && ++walked_in_[parent_of(path)] > folder_max) return note(path, too_many_), true;
  ++walked_;
  return false;
}

void Surplus::fit(Entries& entries, std::uint64_t room, const Cost& cost, const Reason& why) {
  constexpr std::uint64_t cost_max = 1ull << 46;  // the host reports the sizes; their sum must not overflow
  std::vector<Candidate> candidates;
  candidates.reserve(entries.size());
  CandidateGroup all;
  for (const auto& entry : entries) {
    const bool is_stream = entry.path == stdout_entry || entry.path == stderr_entry;
    auto& each = candidates.emplace_back(Candidate{&entry, std::min(cost(entry), cost_max), is_stream});
    if (is_stream) {
      room -= each.cost <= room ? each.cost : 0;
    } else {
      all.members.push_back(&each);
      all.cost += each.cost;
    }
  }
  if (all.cost <= room) return;
  take_in_order(all, room - share_among_folders(all, room));
  Entries kept;
  for (std::size_t i = 0; i < entries.size(); ++i)
    candidates[i].comes ? kept.push_back(std::move(entries[i])) : note(entries[i].path, why);
  entries = std::move(kept);
}

void Surplus::fit_bytes(Entries& entries, std::uint64_t room, const Reason& why) {
  fit(entries, room, &ManifestEntry::size_bytes, why);
}

void Surplus::fit_limits(Entries& entries, const Manifest& taken) {
  const auto one = [](const ManifestEntry&) { return 1; };
  fit(entries, limits_.entries_max - std::min(limits_.entries_max, taken.entries.size()), one, too_many_);
  fit_bytes(entries, limits_.bytes_max - std::min(limits_.bytes_max, taken.size_bytes()),
            {ReasonCode::file_too_large, {{"most_bytes", limits_.bytes_max}}});
}

void Surplus::note(const std::string& path, const Reason& why) {
  const auto parent = parent_of(path);
  const auto mount_bytes = parent.starts_with(mounts_folder) ? parent.find('/') + 1 : 0;  // one group per mount
  auto& group = groups_[{parent.substr(0, parent.find('/', mount_bytes)), to_word(why.code)}];
  if (group.count++ == 0) {
    group.why = why;
    group.folder = parent;
  }
  while (!group.folder.empty() && !path.starts_with(group.folder + "/")) group.folder = parent_of(group.folder);
  if (group.count <= named_alone_max) group.first.push_back(path);
}

void Surplus::tell(MissingResults& missing, FolderChanges& changes) {
  for (const auto& [key, group] : std::exchange(groups_, {})) {
    for (const auto& path : group.first) note_left_out(changes, path);
    if (group.count <= named_alone_max) {
      for (const auto& path : group.first) missing.add(missing_file(path, group.why));
      continue;
    }
    note_left_out(changes, "");
    missing.add(missing_file((group.folder.empty() ? "." : group.folder) + "/",
                             {ReasonCode::folder_partly_home, {{"count", group.count}, {"why", group.why}}}));
    missing.count += group.count - 1;
  }
}

}  // namespace hansa::staging
