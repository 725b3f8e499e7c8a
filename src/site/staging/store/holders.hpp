// Under which names manifests are held in the book of bundles.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "hansa/types/ids.hpp"

namespace hansa::staging {

inline constexpr std::string_view pull_prefix = "pull-";

// At the origin: what was submitted, and what is coming home.
inline std::string job_inputs_holder(const JobId& job) {
  return "job-" + file_name(job);
}
inline std::string pull_holder(const RunKey& run) {
  return std::string(pull_prefix) + file_name(run);
}

// At the host: what the run reads, and what it left.
inline std::string run_inputs_holder(const RunKey& run) {
  return "run-" + file_name(run);
}
inline std::string collected_holder(const RunKey& run) {
  return "collected-" + file_name(run);
}

// States of checkpoint folders, by HeldCheckpoints. At the host: the newest, and the one that the origin is fetching.
// At the origin: what the job's inputs name, and what is coming.
inline constexpr std::string_view checkpoint_prefix = "checkpoint-";

inline std::array<std::string, 2> checkpoint_state_holders(const RunKey& run) {
  const auto name = std::string(checkpoint_prefix) + "run-" + file_name(run);
  return {name + "-a", name + "-b"};
}
inline std::string checkpoint_copy_holder(const JobId& job) {
  return std::string(checkpoint_prefix) + "job-" + file_name(job);
}
inline std::string checkpoint_arrival_holder(const JobId& job) {
  return std::string(checkpoint_prefix) + "new-" + file_name(job);
}

}  // namespace hansa::staging
