// The trial by which a site earns its labels: one script says what it sees, once outside and once as a guest.
#pragma once

#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

// A guest of one core, which no pool counts.
StartRun trial_command(const BackendSettings& settings, const std::string& script,
                       GuestNetwork network = GuestNetwork::host);

// It reads only, and dials nothing.
std::string look_around_script();
// To run it as no job, in this folder.
std::vector<std::string> look_around_words(const std::string& folder);

struct GuestTrial {
  std::string outside = {};  // what the script printed
  std::string inside = {};
  RunSpec spec = {};
  Reason failure = {};  // why the guest did not get through
  uid_t shared_uid = 0;
  Reason no_memory_limit = {};  // empty: a batch system has one
  Reason no_disk = {};          // why guests would have none of their own
};

// Adds the labels of what was seen, the guest's programs, and the table for hansa status.
void announce_denials(const GuestTrial& trial, BackendAbilities& abilities);
// The table of a site without backend.sandbox_guests.
void announce_no_sandbox(BackendAbilities& abilities);

}  // namespace hansa
