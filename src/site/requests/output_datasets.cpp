// VolumeService: data sets that jobs make, and that later jobs wait for.
#include <algorithm>

#include "messages/datasets.hpp"
#include "src/site/requests/uploaders.hpp"
#include "src/site/requests/volume_service.hpp"

namespace hansa {

// A job with limited rights may give a child job only its own output data sets, since its host can act in its name.
Status VolumeService::settle_outputs(const Caller& caller, JobRequest& request) const {
  const auto& outputs = request.datasets->outputs;
  if (outputs.empty()) return success();
  const auto parent = request_of(caller.job);
  for (const auto& output : outputs) {
    if (auto named = check_own_name(caller, output.name); !named) return named;
    if (std::ranges::count(outputs, output.name, &OutputDataset::name) > 1)
      return usage_error({ReasonCode::output_dataset_twice, {{"dataset", output.name}}});
    if ((caller.family_only || caller.confined_to) && std::ranges::count(parent->datasets->outputs, output) == 0)
      return refusal(ReasonCode::output_dataset_not_of_job);
  }
  request.wishes.host_labels.emplace_back(makes_datasets_label);
  return success();
}

// Whether a direct or indirect dependency of the request makes the data set `name`.
bool VolumeService::is_made_before(const Caller& caller, const JobRequest& request, const std::string& name) const {
  std::set<std::uint64_t> seen;
  for (auto open = request.dependencies; !open.empty();) {
    const JobId id{.store = open.back().job.store, .number = open.back().job.number};
    open.pop_back();
    if (!seen.insert(id.number).second) continue;
    const auto earlier = request_of(id);
    if (std::ranges::count(earlier->datasets->outputs, name, &OutputDataset::name) > 0 &&
        volume_owner_of_job(*earlier) == volume_owner_of(caller))
      return true;
    if (!caller.family_only) open.insert(open.end(), earlier->dependencies.begin(), earlier->dependencies.end());
  }
  return false;
}

Result<VolumeService::Chosen> VolumeService::choose_or_await(const Caller& caller, JobRequest& request,
                                                             const std::string& which) {
  auto chosen = choose(caller, which);
  if (!is_made_before(caller, request, which)) return chosen;
  request.datasets.edit().awaited.push_back(which);
  if (chosen) return chosen;
  auto sites = catalogue_.find(volume_owner_of(caller), {which}).value_or(Dataset{}).sites;
  if (!sites.empty()) sites.push_back(self());
  return Chosen{{.name = which}, std::move(sites)};
}

Result<std::uint32_t> VolumeService::add_made_version(const JobRequest& request, const Volume& volume) {
  const auto dataset =
      catalogue_.add(volume_owner_of_job(request), party_of(request.user), {.name = volume.name},
                     {.hash = volume.hash, .bytes = volume.bytes, .files = volume.files, .added = parts_.clock()});
  if (!dataset) return dataset.error();
  return dataset->versions.back().number;
}

}  // namespace hansa
