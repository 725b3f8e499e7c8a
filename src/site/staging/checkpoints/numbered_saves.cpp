#include "src/site/staging/checkpoints/numbered_saves.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>

#include "hansa/types/letter_case.hpp"
#include "src/files/file_history.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

// The files of a save whose names differ only in digits, as shards do.
struct SavePart {
  std::size_t count = 0;
  std::uint64_t bytes = 0;
};
using SaveParts = std::map<std::string, SavePart>;

// A numbered folder, or the files of one folder that have the same number.
struct NumberedSave {
  std::string folder;  // empty: it consists of files
  SaveParts parts;
  std::vector<std::string> files;
  std::int64_t written_ns = 0;
  bool is_named_as_save = false;
  bool is_there = false;
  bool is_settled = false;  // it is live, or the whole state has it
};
// By the number in their names.
using SaveSeries = std::map<std::uint64_t, NumberedSave>;
// By the folder that holds them, and by their name without digits.
using AllSeries = std::map<std::pair<std::string, std::string>, SaveSeries>;

bool ends_with_word_for_save(std::string_view text) {
  const auto stem = in_lower_case(std::string(text.substr(0, text.find_last_not_of("-_=. ") + 1)));
  return std::ranges::any_of(std::array{"checkpoint", "ckpt", "step", "epoch", "iter", "iteration", "save", "snapshot"},
                             [&](const char* word) { return stem.ends_with(word); });
}

// Calls `visit` with each save that the entry belongs to, and with the entry's name within that save.
void for_saves_of(const ManifestEntry& entry, AllSeries& all, const auto& visit) {
  const auto& path = entry.path;
  for (std::size_t at = 0, end = 0; at < path.size(); at = end + 1) {
    end = std::min(path.find('/', at), path.size());
    const auto name = path.substr(at, end - at);
    const auto digit = name.find_first_of("0123456789");
    if (digit == std::string::npos) continue;
    const bool is_folder = end < path.size() || entry.kind == EntryKind::folder;
    auto& series = all[{path.substr(0, at), is_folder ? without_digits(name) + "/" : ""}];
    auto& save = series[std::strtoull(&name[digit], nullptr, 10)];
    save.is_named_as_save = ends_with_word_for_save(std::string_view(name).substr(0, digit));
    if (is_folder) save.folder = path.substr(0, end);
    visit(save, without_digits(path.substr(is_folder ? end : at)));
  }
}

void add_to_save(const ManifestEntry& entry, const std::string& name, NumberedSave& save) {
  if (entry.kind != EntryKind::file) return;
  ++save.parts[name].count;
  save.parts[name].bytes += entry.size_bytes;
  save.files.push_back(entry.path);
  save.written_ns = std::max(save.written_ns, entry.modified_ns.value_or(0));
}

AllSeries series_in(const Manifest& left, const Manifest& whole, const PathFilter& is_live) {
  AllSeries all;
  for (const auto& entry : left.entries) {
    for_saves_of(entry, all, [&](NumberedSave& save, const std::string& name) {
      save.is_there = true;
      save.is_settled = save.is_settled || is_live(entry.path);
      add_to_save(entry, name, save);
    });
  }
  for (const auto& entry : whole.entries) {
    for_saves_of(entry, all, [&](NumberedSave& save, const std::string& name) {
      save.is_settled = true;
      if (!save.is_there) add_to_save(entry, name, save);
    });
  }
  return all;
}

// Ranks, folds and trials are numbered too. They count by one, and are not called saves.
bool ends_with_new_save(const SaveSeries& series) {
  if (series.size() < 2) return false;
  const auto& [number, newest] = *series.rbegin();
  return !newest.is_settled && (newest.is_named_as_save || number - std::next(series.rbegin())->first > 1);
}

// What the two saves before the newest both have. A file that only one has, such as a later evaluation, is optional.
SaveParts usual_parts(const SaveSeries& series) {
  const auto before = std::next(series.rbegin());
  const auto& other = (series.size() > 2 ? std::next(before) : before)->second.parts;
  SaveParts usual;
  for (const auto& [name, part] : before->second.parts) {
    if (const auto same = other.find(name); same != other.end())
      usual[name] = {std::min(part.count, same->second.count), std::min(part.bytes, same->second.bytes)};
  }
  return usual;
}

// Sizes vary a little from save to save. A fresh file gets less tolerance, since it may have been cut near its end.
bool has_all_parts(const NumberedSave& save, const SaveParts& usual, bool is_fresh) {
  return std::ranges::all_of(usual, [&](const auto& each) {
    const auto& [name, wanted] = each;
    const auto part = save.parts.find(name);
    const auto tolerance = std::clamp<std::uint64_t>(wanted.bytes / 10, 16, is_fresh ? 256 : UINT64_MAX);
    return part != save.parts.end() && part->second.count >= wanted.count &&
           part->second.bytes + tolerance >= wanted.bytes && (part->second.bytes > 0 || wanted.bytes == 0);
  });
}

// An unfinished save has nothing that its predecessor lacks, except for one temporary file.
bool begins_like(const NumberedSave& save, const NumberedSave& before) {
  return std::ranges::count_if(save.parts, [&](const auto& part) { return !before.parts.contains(part.first); }) <= 1;
}

// The links and small files, by their folder. Programs note their latest save in such a file, once it is complete.
using Pointers = std::map<std::string, std::vector<const ManifestEntry*>>;

Pointers pointers_in(const Manifest& left) {
  Pointers pointers;
  for (const auto& entry : left.entries) {
    const bool is_small = entry.kind == EntryKind::file && entry.size_bytes > 0 && entry.size_bytes <= 256;
    const auto name = entry.path.substr(entry.path.rfind('/') + 1);
    const bool is_named_so = name.contains("last") || name.contains("latest") || name == "checkpoint";
    if (entry.kind == EntryKind::link || (is_small && is_named_so))
      pointers[entry.path.substr(0, entry.path.size() - name.size())].push_back(&entry);
  }
  return pointers;
}

bool is_pointed_to(const NumberedSave& save, const std::vector<const ManifestEntry*>& pointers) {
  return !save.files.empty() && std::ranges::any_of(pointers, [&](const ManifestEntry* pointer) {
    return pointer->kind == EntryKind::link ? save.folder.ends_with("/" + pointer->target)
                                            : pointer->modified_ns > save.written_ns;
  });
}

}  // namespace

NumberedSaves judge_numbered_saves(const Manifest& left, const Manifest& whole, const PathFilter& is_live,
                                   WallTime rested) {
  NumberedSaves judged;
  auto pointers = pointers_in(left);
  for (const auto& [place, series] : series_in(left, whole, is_live)) {
    if (!ends_with_new_save(series)) continue;
    const auto& newest = series.rbegin()->second;
    const auto& before = std::next(series.rbegin())->second;
    const auto& beside = pointers[place.first];
    const auto usual = usual_parts(series);
    if (usual.empty()) continue;
    if (!has_all_parts(newest, usual, newest.written_ns / 1'000'000 > rested.unix_ms) &&
        !is_pointed_to(newest, beside)) {
      if (newest.folder.empty() || !begins_like(newest, before)) continue;
      judged.unfinished.push_back({newest.folder, before.is_there});
    }
    for (const auto& [number, save] : series) judged.complete_files.insert_range(save.files);
    for (const auto* pointer : beside) judged.complete_files.insert(pointer->path);
  }
  return judged;
}

}  // namespace hansa::staging
