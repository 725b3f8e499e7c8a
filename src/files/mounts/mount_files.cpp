#include "src/files/mounts/mount_files.hpp"

#include <algorithm>
#include <filesystem>
#include <memory>

#include "messages/mounts.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/ignore_files.hpp"
#include "src/files/inputs/link_rewrite.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/links_and_holes.hpp"
#include "src/files/shared_chunks.hpp"

namespace hansa::staging {
namespace {

ManifestEntry plain_folder_entry(std::string path) {
  return {.path = std::move(path), .kind = EntryKind::folder, .mode = 0755};
}

Status pack_root(const FileRoot& root, const InputOptions& options, ChunkSink& sink, PackedInputs& all) {
  auto packed = pack_folder(root.folder(), options, sink);
  if (!packed) return packed.error();
  auto& entries = packed->manifest.entries;
  if (const auto folder = open_folder(root.folder())) find_links_and_holes(folder->get(), entries);
  if (!root.place.empty()) all.manifest.entries.push_back(plain_folder_entry(root.place));
  for (auto& entry : entries) {
    if (entry.link_group != 0) entry.link_group += static_cast<std::uint32_t>(all.manifest.entries.size());
    if (root.place.empty()) continue;
    auto on_disk = join_paths(root.folder(), entry.path);
    entry.path = join_paths(root.place, entry.path);
    all.followed[entry.path] = std::move(on_disk);
  }
  append_entries(packed->manifest, all.manifest);
  return success();
}

}  // namespace

Status check_mount_source(const Mount& mount, const std::string& users_home) {
  const auto& source = mount.source;
  if (!why_folder_is_not_sent(source, users_home).empty())
    return refusal({ReasonCode::mount_is_private, {{"path", in_quotes(source)}}});
  std::error_code error;
  const auto kind = mount.is_file ? std::filesystem::file_type::regular : std::filesystem::file_type::directory;
  if (std::filesystem::canonical(source, error) == source && std::filesystem::status(source, error).type() == kind)
    return success();
  return refusal({ReasonCode::mount_source_changed, {{"path", in_quotes(source)}}});
}

// Secrets are checked by their full path, since a pattern such as huggingface/token may begin above the mount.
InputOptions options_for_copy(const FileRoot& root, const BundleLimits& limits) {
  auto options = travel_options(root.folder(), limits);
  options.reads_ignore_files = !root.mount.is_file;
  options.stays = [root, stays = options.stays](const std::string& path, bool is_folder) {
    return !root.holds(path, is_folder) || stays(path, is_folder) ||
           (!root.place.empty() && holds_secrets(join_paths(root.folder(), path)));
  };
  return options;
}

// Uses the kind `environment`, because that keeps all links as they are. An unusable .hansaignore ends the walk.
VolumeSource source_for_volume(const FileRoot& root) {
  const auto ignored = std::make_shared<IgnoreFiles>(root.folder());
  const auto stays = [root, ignored](const std::string& path, bool is_folder) {
    const auto on_disk = join_paths(root.folder(), path);
    if (!root.holds(path, is_folder) || holds_secrets(on_disk) || path.find(partial_prefix) != path.npos) return true;
    if (holds_git_password(on_disk)) return true;
    if (root.mount.is_file) return false;
    std::error_code error;
    return ignored->ignores(path, is_folder) ||
           (is_folder ? is_folder_of_site(on_disk) : is_other(std::filesystem::symlink_status(on_disk, error)));
  };
  return VolumeSource{
      .kind = VolumeKind::environment, .folder = root.folder(), .ignores = stays, .may_go_on = [ignored] {
        return ignored->problem();
      }};
}

Result<PackedInputs> pack_copies(const JobHome& home, const BundleLimits& limits, const KnownFilesPlace& known,
                                 ChunkSink& sink) {
  PackedInputs all;
  if (home.copies_mounts())
    all.manifest.entries = {plain_folder_entry(mounts_folder), plain_folder_entry(mounts_cover)};
  for (const auto& root : roots_of(home)) {
    if (!root.mount.is_copied) continue;
    auto packed = root.place.empty() ? success() : check_mount_source(root.mount, home.users_home);
    auto options = options_for_copy(root, limits);
    options.known = known;
    if (packed) packed = pack_root(root, options, sink, all);
    if (!packed) return packed.error();
  }
  if (!home.copies_mounts()) return all;
  if (auto fits = check_manifest(all.manifest, limits, BundleUse::inputs); !fits) return fits.error();
  return all;
}

void ask_for_changes(const JobHome& home, JobPayload& payload) {
  if (home.folder_travels()) {
    payload.outputs = {"*", ".*"};
    payload.changes_only = true;
    payload.passed_through.sent_from = home.folder;
  } else if (home.copies_mounts() && std::ranges::count(payload.outputs, mounts_folder) == 0) {
    payload.outputs.emplace_back(mounts_folder);
  }
  for (const auto& root : roots_of(home)) {
    if (root.mount.is_copied && !root.place.empty())
      payload.passed_through.words[std::string(shown_at_option) + root.place] = root.mount.path;
  }
}

void make_mount_links_relative(const std::map<std::string, std::string>& options, std::vector<ManifestEntry>& found) {
  for (auto& entry : found) {
    if (entry.kind != EntryKind::link || !is_of_mounts(entry)) continue;
    const auto end = entry.path.find('/', std::string_view(mounts_folder).size() + 1);
    const auto shown = options.find(std::string(shown_at_option) + entry.path.substr(0, end));
    if (shown != options.end())
      entry.target = relative_target(shown->second, entry.path.substr(end + 1), entry.target).value_or(entry.target);
  }
}

}  // namespace hansa::staging
