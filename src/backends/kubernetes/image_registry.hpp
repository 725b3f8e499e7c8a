// How a job's image reaches the nodes: through the registry that the operator names, or else by its own name.
#pragma once

#include <atomic>
#include <string>

#include "hansa/types/result.hpp"
#include "hansa/types/volume.hpp"
#include "src/backends/shared/own_settings.hpp"
#include "src/files/images/unpack.hpp"

namespace hansa::kubernetes {

// If the site has a registry, makes the image readable for the pods' user, pushes it, and notes its name in `target`.
Status prepare_image_for_pods(const OwnSettings& settings, const std::string& layout, const std::string& target,
                              const images::UnpackLimits& limits, const std::atomic<bool>& stop);

// Refuses an image whose software lies in a folder that `user` can't enter.
Status check_image_for_user(const StagedVolume& image, std::uint32_t user);

// The image's name in the site's registry; empty if it was not pushed.
std::string pushed_name_of(const StagedVolume& image);

}  // namespace hansa::kubernetes
