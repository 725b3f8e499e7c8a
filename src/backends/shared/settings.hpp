// What a site's configuration says of its backend.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "hansa/ports/signatures.hpp"
#include "hansa/types/cards.hpp"
#include "hansa/types/resources.hpp"
#include "src/backends/shared/disk/disk_rules.hpp"
#include "src/backends/shared/own_settings.hpp"

namespace hansa {

// How a job gets the command `module`, and what that finds.
struct ModuleSetup {
  std::vector<std::string> paths;
  std::string home;                            // holds init/bash; empty: a usual one
  std::map<std::string, std::string> aliases;  // the module that each name stands for
  bool is_offered = true;                      // to guests
};

struct BackendSettings {
  std::string state_folder;                     // runs live below it; made when missing
  SiteName site;                                // what jobs see as HANSA_SITE
  std::vector<Pool> pools;                      // which accelerators a pool's nodes have
  std::map<std::string, std::string> datasets;  // what data lies here: name, path
  BackendHandler* handler = nullptr;  // outlives the backend; must only forward: it is called in the backend's thread

  std::string environment_file;  // lines of bash that run before each job; empty: none
  std::string shim_path;         // empty: hansa-shim beside the running program
  std::string commands_folder;   // first in the PATH of jobs; the backend makes it
  std::string run_as;            // user of the jobs; empty: see resolve_account
  std::string guest_user = "nobody";
  std::uint64_t open_files = 0;  // the soft limit of jobs, as they have it without the daemon; 0: the daemon's own
  Duration grace = std::chrono::seconds(10);  // from TERM to KILL; longer delays cancelling and eats into leases
  // How far the clock of a machine that runs a wrapper may differ from this one's. Leases end that much earlier there.
  Duration clock_skew = std::chrono::seconds(30);
  std::vector<std::string> hidden;        // from jobs, beside the state folder: the site's own, with its keys
  std::vector<std::string> module_paths;  // with their software: guests see them wherever they lie
  ModuleSetup modules;
  std::vector<std::string> shared_paths;  // that the site declares to have in common with others
  bool takes_images = false;              // the operator allows them
  CudaVersion cuda = 0;                   // by the operator's label
  // The most that [[lend]] rules promise in a pool. Only for BackendKind::batch_warnings, at a site that lends.
  std::function<Loan(const std::string& pool)> loan_in;
  // Whether a run at this host has not started, also one that the backend has not been given yet. Any thread.
  std::function<bool()> has_waiting_runs = [] { return true; };
  DiskRules disk;
  OwnSettings own;
  const Signatures* signatures = nullptr;  // seals what is noted beside a run; null: nothing is
};

}  // namespace hansa
