// Replaces the field "image" in the JSON of a job and of its variants with the volumes of the fetched image. The
// `hansa` command or the daemon does this before the job is parsed.
#pragma once

#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "messages/requests.hpp"
#include "src/api/json/json_volume.hpp"

namespace hansa::gateway {

using FetchImage = std::function<Result<std::vector<Volume>>(const std::string& reference)>;

template <class Json>
Status take_image(Json& holder, const FetchImage& fetch, std::vector<Volume>& volumes) {
  if (!holder.contains("image")) return success();
  if (!holder["image"].is_string()) return usage_error(in_field("image", ReasonCode::must_be_text));
  auto fetched = fetch(holder["image"].template get<std::string>());
  if (!fetched) return fetched.error();
  holder.erase("image");
  for (auto& volume : *fetched) {
    if (holder.contains("model") && holder["model"].is_string()) holder["model"].get_to(volume.model);
    volumes.push_back(std::move(volume));
  }
  return success();
}

template <class Json>
Status replace_images(Json& job, const FetchImage& fetch) {
  std::vector<Volume> volumes;
  if (auto taken = take_image(job, fetch, volumes); !taken) return taken;
  if (job.contains("variants") && job["variants"].size() <= volumes_per_job_max) {
    for (auto& variant : job["variants"]) {
      if (auto taken = take_image(variant, fetch, volumes); !taken) return taken;
    }
  }
  if (job.contains("volumes") && !job["volumes"].is_array())
    return usage_error(in_field("volumes", ReasonCode::must_be_list));
  for (const auto& volume : volumes) job["volumes"].push_back(Json::parse(volume_json(volume).dump()));
  return success();
}

}  // namespace hansa::gateway
