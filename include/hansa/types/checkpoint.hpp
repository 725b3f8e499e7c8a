// Checkpoints: the states of a folder that one run of a job leaves to the next.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/crypto.hpp"
#include "hansa/types/fields.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/stated_reason.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

// A complete state of a job's checkpoint folder, as the run's host reports it.
struct CheckpointState {
  std::vector<ContentHash> list;  // the chunks of its encoded manifest; empty: there is no whole state
  std::uint64_t list_bytes = 0;
  std::uint64_t bytes = 0;  // the total size of its files
  WallTime written;
  StatedReason problem;  // why there is no whole state, or no newer one

  bool exists() const { return !list.empty(); }

  HANSA_FIELDS(list, list_bytes, bytes, written, problem.sentence, appended_group, problem.coded)
  bool operator==(const CheckpointState&) const = default;
};

// The run that wrote a state.
struct CheckpointSource {
  SiteName site;  // empty: there is no state
  Epoch epoch;
  std::uint64_t bytes = 0;
  WallTime written;

  bool exists() const { return !site.empty(); }

  HANSA_FIELDS(site, epoch, bytes, written)
  bool operator==(const CheckpointSource&) const = default;
};

// The checkpoint that replaces the submitted contents of the checkpoint folder in a job's inputs.
struct CheckpointInput {
  std::string folder;  // empty: the inputs are as submitted
  CheckpointSource source;
  std::vector<ManifestEntry> replaced;  // the submitted files that it replaces

  HANSA_FIELDS(folder, source, replaced)
  bool operator==(const CheckpointInput&) const = default;
};

}  // namespace hansa
