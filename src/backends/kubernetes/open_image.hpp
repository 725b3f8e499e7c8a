// At a process host a job reads all of its image. A pod's user is not root, and many images keep their software below
// /root. So the site opens the image on its way to the nodes, or else finds out beforehand that it can't run.
#pragma once

#include <atomic>
#include <optional>
#include <string>

#include "src/backends/kubernetes/image_layer.hpp"
#include "src/files/images/oci.hpp"
#include "src/files/images/unpack.hpp"

namespace hansa::kubernetes {

struct ImageSource {
  const std::string& layout;
  const images::LayoutImage& image;
  const images::UnpackLimits& limits;
  const std::atomic<bool>& stop;
};

// Writes the OCI layout `target`, in which all files are `owner`'s. False for layers that are neither plain nor gzip,
// that pass the limits, or that differ from their digests. An error when the disk does not take them.
Result<bool> open_image(const ImageSource& source, const std::string& target, std::uint32_t owner);

// A folder that only its owner enters, with a Python or a program of the image's PATH in it.
std::optional<LayerEntry> closed_software_in(const ImageSource& source);

}  // namespace hansa::kubernetes
