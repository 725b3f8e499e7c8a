#include "src/site/staging/checkpoints/model_files.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <ranges>

#include "src/files/file_history.hpp"

namespace hansa::staging {
namespace {

bool is_model_file(const ManifestEntry& entry) {
  constexpr std::array endings{".bin", ".ckpt", ".keras", ".pt", ".pth", ".pth.tar", ".safetensors", ".weights.h5"};
  return entry.kind == EntryKind::file &&
         std::ranges::any_of(endings, [&](const char* ending) { return entry.path.ends_with(ending); });
}

bool is_much_smaller(std::uint64_t bytes, std::uint64_t usual_bytes) {
  constexpr std::uint64_t judged_bytes_min = 4'096;
  return usual_bytes >= judged_bytes_min && bytes < usual_bytes - (usual_bytes / 10);
}

// The last shard of a model or of its data is smaller than the others.
bool may_be_shard(std::string_view path) {
  const auto name = path.substr(path.rfind('/') + 1);
  return name.ends_with(".bin") || name.contains("-of-") || name.contains("shard") || name.contains("rank");
}

std::string series_of(const std::string& path) {
  const auto name_at = path.rfind('/') + 1;
  return path.substr(0, name_at) + without_digits(path.substr(name_at));
}

std::string folder_and_number_of(std::string path) {
  const auto name = path.begin() + static_cast<std::ptrdiff_t>(path.rfind('/') + 1);
  path.erase(std::remove_if(name, path.end(), [](char c) { return c < '0' || c > '9'; }), path.end());
  return path;
}

bool was_saved_again_alike(const ManifestEntry& entry, const Manifest& rejected) {
  const auto before = std::ranges::find(rejected.entries, entry.path, &ManifestEntry::path);
  return before != rejected.entries.end() && before->chunks != entry.chunks &&
         std::max(before->size_bytes, entry.size_bytes) - std::min(before->size_bytes, entry.size_bytes) <=
             entry.size_bytes / 100;
}

}  // namespace

std::set<std::string> paths_of_save(const ManifestEntry& model, const Manifest& left) {
  auto models = left.entries | std::views::filter(is_model_file);
  std::map<std::string, unsigned> files_in_series;
  for (const auto& each : models) ++files_in_series[series_of(each.path)];
  std::set<std::string> paths;
  for (const auto& each : models) {
    if (folder_and_number_of(each.path) == folder_and_number_of(model.path) &&
        files_in_series[series_of(each.path)] > 1)
      paths.insert(each.path);
  }
  return paths;
}

const ManifestEntry* find_shrunken_model(const Manifest& left, const Manifest& whole, const Manifest& rejected) {
  std::map<std::string_view, std::uint64_t> bytes_before;
  for (const auto& entry : whole.entries) bytes_before[entry.path] = entry.size_bytes;
  const auto found = std::ranges::find_if(left.entries, [&](const ManifestEntry& entry) {
    return is_model_file(entry) && is_much_smaller(entry.size_bytes, bytes_before[entry.path]) &&
           !was_saved_again_alike(entry, rejected);
  });
  return found == left.entries.end() ? nullptr : &*found;
}

const ManifestEntry* find_short_numbered_model(const Manifest& left, const Manifest& whole) {
  auto models = left.entries | std::views::filter(is_model_file);
  const auto newest = std::ranges::max_element(models, {}, &ManifestEntry::modified_ns);
  if (newest == models.end() || may_be_shard(newest->path) ||
      std::ranges::contains(whole.entries, newest->path, &ManifestEntry::path))
    return nullptr;
  const auto series = series_of(newest->path);
  bool has_others = false;
  for (const auto& other : models) {
    if (&other == &*newest || series_of(other.path) != series) continue;
    if (!is_much_smaller(newest->size_bytes, other.size_bytes)) return nullptr;
    has_others = true;
  }
  return has_others ? &*newest : nullptr;
}

}  // namespace hansa::staging
