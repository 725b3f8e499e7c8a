// What a site that runs jobs in pods requires of their images. Its labels tell origins in advance.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "hansa/types/job.hpp"
#include "hansa/types/reason.hpp"

namespace hansa {

// The site's nodes pull images by name from a registry, so it cannot run an image from an archive.
inline constexpr const char* pulls_images_label = "hansa:pulls-images";

// The label that says that this pool has no default image, so jobs must name one.
inline std::string needs_image_label(const std::string& pool) {
  return "hansa:needs-image:" + pool;
}

inline bool is_archive_image(const Volume& volume) {
  return volume.kind == VolumeKind::image && volume.name.starts_with("archive/");
}

inline bool lacks_image_in(const Pool& pool, const JobRequest& request, const std::vector<std::string>& labels) {
  const auto is_image = [](const Volume& volume) { return volume.kind == VolumeKind::image; };
  return std::ranges::count(labels, needs_image_label(pool.name)) > 0 &&
         std::ranges::none_of(request.volumes, is_image);
}

inline std::optional<Reason> against_pod_images(const JobRequest& request, const std::vector<std::string>& labels,
                                                const std::vector<Pool>& pools) {
  if (std::ranges::any_of(request.volumes, is_archive_image) && std::ranges::count(labels, pulls_images_label) > 0)
    return ReasonCode::image_needs_registry;
  std::optional<Reason> why;
  for (const auto& pool : pools) {
    if (!shape_in(pool, request.resources)) continue;
    if (!lacks_image_in(pool, request, labels)) return std::nullopt;
    why = Reason(ReasonCode::pool_needs_image, {{"pool", pool.name}});
  }
  return why;
}

}  // namespace hansa
