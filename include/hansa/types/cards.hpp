// What a pool announces of its accelerators, and what a job needs of them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/fields.hpp"

namespace hansa {

// As CUDA counts: 12020 is 12.2, and 0 is unknown.
using CudaVersion = std::uint32_t;

// Of a pool's weakest card.
struct CardFacts {
  std::uint64_t memory_mib = 0;  // 0: unknown
  CudaVersion cuda = 0;          // that its driver serves

  HANSA_FIELDS(memory_mib, cuda)
  bool operator==(const CardFacts&) const = default;
};

// What an image says in NVIDIA_REQUIRE_CUDA.
struct CudaNeed {
  CudaVersion version = 0;
  std::vector<CudaVersion> with_compat = {};  // older drivers on which the image's own libcuda runs
  std::string model = {};                     // the variant that has the image; empty: all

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

// "12.2" and back. Text that is no version gives 0.
CudaVersion parse_cuda_version(std::string_view text);
std::string cuda_version_text(CudaVersion version);
// Of a driver's version, such as "535.183.01". A driver that is newer than the table counts as its last entry.
CudaVersion cuda_of_driver(std::string_view version);

// `environment` has entries of the form NAME=VALUE.
CudaNeed cuda_need_in(const std::vector<std::string>& environment);
// Whether a card of this model or product can use a libcuda that is newer than its driver.
bool takes_compat(std::string_view model);
// An unknown driver is taken to serve every image.
bool driver_serves(CudaVersion driver, const CudaNeed& need, bool has_compat);

}  // namespace hansa
