#include "src/site/staging/results/handed_on.hpp"

#include <algorithm>
#include <set>

#include "hansa/types/mount_path.hpp"
#include "src/files/glob.hpp"
#include "src/files/mounts/unmerged_results.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"

namespace hansa::staging {

Manifest files_where(Manifest files, const PathFilter& passes) {
  std::erase_if(files.entries, [&](const ManifestEntry& entry) { return !passes(entry.path); });
  std::erase_if(files.changes.deleted, std::not_fn(passes));
  std::erase_if(files.changes.sent_as, [&](const auto& result) { return !passes(result.first); });
  return files;
}

Manifest without_folder(Manifest files, const std::string& folder) {
  return files_where(std::move(files), [&](const std::string& path) { return !path_is_within(path, folder); });
}

bool is_of_work_folder(const std::string& path) {
  return !is_reserved(path) && !path_is_within(path, mounts_folder);
}

std::vector<std::string> named_results(const JobRequest& request, const JobPayload& payload) {
  auto patterns = payload.outputs;
  for (const auto& dataset : request.datasets->outputs) patterns.push_back(dataset.folder);
  return patterns;
}

PathFilter selected_by(const std::vector<std::string>& patterns) {
  std::vector<Glob> globs;
  for (const auto& pattern : patterns) {
    if (auto glob = Glob::parse(pattern)) globs.push_back(std::move(*glob));
  }
  return [globs = std::move(globs)](const std::string& path) {
    return !is_of_work_folder(path) || std::ranges::any_of(globs, [&](const Glob& glob) { return glob.matches(path); });
  };
}

std::optional<JobPayload> with_changes(JobPayload payload, const Manifest& changes, const std::string& checkpoint,
                                       const BundleLimits& limits) {
  auto inputs = results_of_both(payload.inputs, without_folder(files_where(changes, is_of_work_folder), checkpoint));
  inputs.changes = {};
  if (!check_manifest(without_folder(inputs, checkpoint), limits, BundleUse::inputs)) return std::nullopt;
  if (const auto* list = list_in(payload.inputs)) inputs.entries.push_back(*list);
  payload.inputs = std::move(inputs);
  if (!encode_for_award(payload)) return std::nullopt;
  return payload;
}

// Files that were handed to the last run are in its results already, unless it collected only its own changes.
Manifest final_results(const JobPayload& payload, const Manifest& of_earlier_runs, const Manifest& of_last_run) {
  std::set<std::string_view> handed_on;
  if (!payload.changes_only) {
    for (const auto& entry : payload.inputs.entries) handed_on.insert(entry.path);
  }
  const auto is_named = selected_by(payload.outputs);
  const auto adds_to_last_run = [&](const std::string& path) {
    return is_of_work_folder(path) ? is_named(path) && !handed_on.contains(path) : true;
  };
  return results_of_both(files_where(of_earlier_runs, adds_to_last_run), of_last_run);
}

}  // namespace hansa::staging
