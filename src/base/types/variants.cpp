#include "hansa/types/variants.hpp"

#include <algorithm>

#include "hansa/types/architecture.hpp"

namespace hansa {

// A variant's own image replaces the job's image, and any image replaces the job's software environments.
static void keep_volumes_for(const std::string& model, std::string_view architecture, std::vector<Volume>& volumes) {
  const auto has_image = [&](const std::string& of) {
    return std::ranges::any_of(volumes, [&](const Volume& v) { return v.kind == VolumeKind::image && v.model == of; });
  };
  const bool has_own_image = has_image(model);
  const bool has_any_image = has_own_image || has_image("");
  std::erase_if(volumes, [&](const Volume& volume) {
    if (!volume.architecture.empty() && volume.architecture != architecture) return true;
    if (volume.kind == VolumeKind::environment && has_any_image) return true;
    return volume.model != model && (!volume.model.empty() || (volume.kind == VolumeKind::image && has_own_image));
  });
}

Shared<JobRequest> as_run_in(const Shared<JobRequest>& request, const Pool& pool) {
  if (request->resources.variants.empty() && request->volumes.empty()) return request;
  auto chosen = *request;
  auto& resources = chosen.resources;
  const auto* variant = variant_for(pool, request->resources);
  if (variant != nullptr) {
    resources.variants = {*variant};
    resources.models = {variant->model};
    if (!pool.has_accelerators()) resources.per_node.accelerators = 0;
    resources.per_node.cores = std::max(resources.per_node.cores, pool.has_accelerators() ? 0u : 1u);
  }
  keep_volumes_for(variant != nullptr ? variant->model : "", architecture_of(pool), chosen.volumes);
  if (chosen == *request) return request;
  resources.architectures = {std::string(architecture_of(pool))};
  return chosen;
}

void apply_variant(const JobRequest& request, JobPayload& payload) {
  if (request.resources.variants.empty()) return;
  const auto& model = request.resources.variants.front().model;
  payload.environment["HANSA_VARIANT"] = model;
  if (request.resources.per_node.accelerators == 0)
    std::erase_if(payload.passed_through.words,
                  [](const auto& option) { return option.first.find("gpu") != option.first.npos; });
  const auto own = std::ranges::find(payload.variants, model, &VariantPayload::model);
  if (own == payload.variants.end()) return;
  if (!own->script.empty()) payload.script = own->script;
  for (const auto& [name, value] : own->environment) {
    payload.environment[name] = value;
    // Mark the variable as named by --export, so that neither the host nor the image overrides it.
    payload.environment[export_variable].append(",").append(name);
  }
}

}  // namespace hansa
