// What a pool announces of its accelerators, and what a job needs of them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/fields.hpp"

namespace hansa {

// A version in CUDA's own encoding: 12020 is 12.2. 0 means unknown.
using CudaVersion = std::uint32_t;

// The properties of the weakest card in a pool.
struct CardFacts {
  std::uint64_t memory_mib = 0;  // 0: unknown
  CudaVersion cuda = 0;          // the newest version that its driver supports

  HANSA_FIELDS(memory_mib, cuda)
  bool operator==(const CardFacts&) const = default;
};

// The CUDA version that an image requires in NVIDIA_REQUIRE_CUDA.
struct CudaNeed {
  CudaVersion version = 0;
  std::vector<CudaVersion> with_compat = {};  // older drivers on which the image's own libcuda runs
  std::string model = {};                     // the accelerator model for which the job uses this image; empty: all

  HANSA_FIELDS(version, with_compat, model)
  bool operator==(const CudaNeed&) const = default;
};

struct CardNeeds {
  std::uint64_t memory_mib = 0;
  std::vector<CudaNeed> cuda = {};

  HANSA_FIELDS(memory_mib, cuda)
  bool operator==(const CardNeeds&) const = default;
};

// The size under which a card is sold, in GiB: an H100 "80GB" reports 81,559 MiB, and an L40S "48GB" 46,068 MiB.
std::uint64_t nominal_gib(std::uint64_t measured_mib);

// Convert between "12.2" and 12020. Text that is no version gives 0.
CudaVersion parse_cuda_version(std::string_view text);
std::string cuda_version_text(CudaVersion version);
// The CUDA version that a driver such as "535.183.01" supports. A driver newer than our table counts as its last entry.
CudaVersion cuda_of_driver(std::string_view version);

// `environment` has entries of the form NAME=VALUE.
CudaNeed cuda_need_in(const std::vector<std::string>& environment);
// Whether a card of this model or product can use a libcuda that is newer than its driver.
bool takes_compat(std::string_view model);
// Whether a driver can run an image with this need. An unknown driver is assumed to run every image.
bool driver_serves(CudaVersion driver, const CudaNeed& need, bool has_compat);

}  // namespace hansa
