// The labels that a host must announce for a job's launch options. A host without them would ignore those options.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "hansa/types/passed_options.hpp"
#include "hansa/types/sessions/idle.hpp"
#include "hansa/types/site_abilities.hpp"

namespace hansa::gateway {

// The setup script is passed to a shell as one argument, and Linux limits an argument to 128 KiB.
inline constexpr std::size_t setup_bytes_max = 64u << 10;

// `images` has the names of the job's images. As under Pyxis, container options have no effect without an image.
inline void add_launch_labels(const LaunchOptions& launch, const std::vector<std::string>& images,
                              std::vector<std::string>& labels) {
  const auto add = [&](bool is_needed, const char* label) {
    if (is_needed && std::ranges::count(labels, label) == 0) labels.emplace_back(label);
  };
  add(launch.setup && !launch.setup->empty(), setup_label);
  add(launch.reach || launch.ports, reach_label);
  add(launch.idle_s > 0u, idle_stop_label);
  add(launch.disk_mib > 0u, disk_size_label);
  for (const auto& image : images) {
    add(launch.image_workdir || image.substr(0, image.rfind("@sha256:")).ends_with(".sif"), setup_label);
    add(launch.writes_image, writable_images_label);
    add(launch.is_root_inside, root_inside_label);
    add(launch.runs_entrypoint, entrypoint_label);
  }
}

}  // namespace hansa::gateway
