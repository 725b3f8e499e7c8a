// Under the process backend a job can read all of its image. A pod's user is not root, and many images keep their
// software below /root. So the site makes the files readable before it pushes the image, or finds that it can't run.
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

// Writes the OCI layout `target`, in which `owner` owns all files. Returns false if a layer is neither plain nor gzip,
// exceeds the limits, or differs from its digest. Returns an error if writing to the disk fails.
Result<bool> open_image(const ImageSource& source, const std::string& target, std::uint32_t owner);

// Finds a folder that only its owner can enter, and that holds a Python or a program of the image's PATH.
std::optional<LayerEntry> closed_software_in(const ImageSource& source);

}  // namespace hansa::kubernetes
