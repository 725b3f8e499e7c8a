// The guest trial tests which isolation a site may announce: one script prints what it sees, outside and as a guest.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

// The command that starts `script` as a guest of one core, which the planner does not count.
StartRun trial_command(const BackendSettings& settings, const std::string& script,
                       GuestNetwork network = GuestNetwork::host);

// The trial's command. Its script writes only in its own home folder, and opens no network connection.
StartRun look_around_command(const BackendSettings& settings, GuestNetwork network);
std::vector<std::string> look_around_words(const std::string& folder);

struct GuestTrial {
  std::string outside = {};  // what the script printed outside of any job
  std::string inside = {};
  RunSpec spec = {};
  Reason failure = {};  // why the trial guest failed
  uid_t shared_uid = 0;
  Reason no_memory_limit = {};  // the remedy if memory is not limited; empty: a batch system limits it
  Reason no_disk = {};          // the remedy if guests get no disk of their own
  bool has_misses = false;      // the guest's list of misses has those of the script
};

// Calls `look` with miss layers, and again without them if they did not work. `settings` then says which it was.
GuestTrial try_with_miss_layers(BackendSettings& settings, const std::function<GuestTrial()>& look);

// Adds to `abilities` a label for each isolation that held, the guest's programs, and the table for `hansa status`.
void announce_denials(const GuestTrial& trial, BackendAbilities& abilities);
void announce_no_sandbox(BackendAbilities& abilities);

}  // namespace hansa
