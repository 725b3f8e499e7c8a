// The one number by which Slurm's commands, SLURM_JOB_ID and file names know a job.
//
// A task of an array has a number of its own, as in Slurm. At a site with Slurm no number may be one of Slurm's own,
// which end at 67,108,863. Slurm's commands cut longer numbers to 32 bits, so at such a site the low 32 bits hold the
// array's number.
#pragma once

#include <array>
#include <cstdint>

#include "hansa/types/ids.hpp"

namespace hansa {

inline constexpr std::uint64_t numbers_beside_slurm = 100'000'000;  // with Slurm, job numbers start above this
inline constexpr std::uint64_t numbers_per_array = 10'000'000;

inline std::uint64_t slurm_number(const JobId& job) {
  if (job.task == JobId::no_task) return job.number;
  const auto task = static_cast<std::uint64_t>(job.task);
  return job.number > numbers_beside_slurm ? ((task + 1) << 32) + job.number : job.number * numbers_per_array + task;
}

// The reverse of slurm_number(). Returns the task that `number` means at a site with Slurm, and then the task that it
// means at any other site. JobId::store is left unset.
inline std::array<JobId, 2> tasks_numbered(std::uint64_t number) {
  return {JobId{.number = number & 0xffff'ffff, .task = static_cast<std::int32_t>((number >> 32) - 1)},
          JobId{.number = number / numbers_per_array, .task = static_cast<std::int32_t>(number % numbers_per_array)}};
}

}  // namespace hansa
