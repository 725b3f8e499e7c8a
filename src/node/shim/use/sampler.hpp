// The process that samples what a run uses, and that alone asks its cards anything. UseWatch starts it.
#pragma once

#include "src/node/accelerators/cards.hpp"
#include "src/node/shim/remnants.hpp"

namespace hansa {

// A message from the wrapper. The sampler answers a `question` with that number, then one CardFault byte for each card.
// When a sample finds that the faults have changed, it sends them unasked, with the number 0.
struct SamplerOrder {
  std::int64_t job_started_us = 0;  // not 0: sampling begins
  std::uint8_t question = 0;        // not 0: read the cards now
};

// Returns when the wrapper has closed its end of `line`.
void run_sampler(int line, int control_folder, const RunSpec& spec, const RunMarks& marks, Cards cards);

// The pause between samples, once the run is some minutes old.
std::int64_t sample_period_us(const RunSpec& spec);

}  // namespace hansa
