#include "src/clients/command/jobs/job_states.hpp"

#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"

namespace hansa::client {
namespace {

struct StateWords {
  std::string_view full;
  std::string_view compact;
};
constexpr StateWords state_words[] = {
    {"PENDING", "PD"},
    {"CONFIGURING", "CF"},
    {"RUNNING", "R"},
    {"COMPLETING", "CG"},
    {"UNKNOWN", "UN"},
    {"COMPLETED", "CD"},
    {"FAILED", "F"},
    {"CANCELLED", "CA"},
    {"TIMEOUT", "TO"},
    {"OUT_OF_MEMORY", "OOM"},
    {"NODE_FAIL", "NF"},
    {"PREEMPTED", "PR"},
    // Slurm's other states. No job of Hansa has them, but filters may name them.
    {"BOOT_FAIL", "BF"},
    {"DEADLINE", "DL"},
    {"REQUEUED", "RQ"},
    {"REQUEUE_FED", "RF"},
    {"REQUEUE_HOLD", "RH"},
    {"RESIZING", "RS"},
    {"RESV_DEL_HOLD", "RD"},
    {"REVOKED", "RV"},
    {"SIGNALING", "SI"},
    {"SPECIAL_EXIT", "SE"},
    {"STAGE_OUT", "SO"},
    {"STOPPED", "ST"},
    {"SUSPENDED", "S"},
};

}  // namespace

std::string_view compact_state(std::string_view state) {
  for (const auto& words : state_words) {
    if (words.full == state) return words.compact;
  }
  return state;
}

std::string_view full_state(std::string_view word) {
  const auto capitals = in_capitals(word);
  for (const auto& words : state_words) {
    if (words.full == capitals || words.compact == capitals) return words.full;
  }
  return {};
}

Result<std::string> full_states(std::string_view list) {
  std::string states;
  for (const auto& word : split(list, ',')) {
    const auto state = full_state(word);
    if (state.empty()) return no_state(word);
    states.append(states.empty() ? "" : ",").append(state);
  }
  return states.empty() ? Result<std::string>(no_state(list)) : states;
}

Error no_state(std::string_view word) {
  std::string names;
  for (const auto& words : state_words) names.append(names.empty() ? "" : ", ").append(words.full);
  return usage_error(tr("'{}' is not a job state: write one of {}", word, names));
}

}  // namespace hansa::client
