// From a command to a run's folder that says all a wrapper needs: what to run, as whom, where, and by when it must be
// dead. The same for every backend that runs jobs under hansa-shim.
#pragma once

#include <map>
#include <string>

#include "hansa/ports/backend.hpp"
#include "hansa/types/result.hpp"
#include "src/backends/shared/account.hpp"
#include "src/backends/shared/disk/run_folders.hpp"
#include "src/backends/shared/guest_ids.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

// The shim as configured, or beside the running program.
Result<std::string> find_shim(const std::string& configured);

Result<JobPayload> payload_of(const StartRun& command);

// Lets a job in a copy of its folder find its logs under their names.
void show_logs_in_copy(const StartRun& command, const JobPayload& payload, const SiteName& site, RunSpec& spec);

class RunLayout {
 public:
  RunLayout(const BackendSettings& settings, Account account, RunFolders folders);

  // `accelerators`: the allocation names the very ones that the job is shown; else the batch system does that.
  Result<RunSpec> specify(const StartRun& command, const JobPayload& payload, bool accelerators);
  // Where an earlier daemon has laid the run out, `spec` becomes the one that it wrote.
  Status lay_out(const StartRun& command, const JobPayload& payload, RunSpec& spec) const;

  // Whether the run is under the account of the person who submitted it.
  bool is_personal(const StartRun& command) const;

  bool takes_guest_id(const StartRun& command) const;

  Result<Account> account_of(const StartRun& command);
  const Account& account() const { return account_; }
  const std::string& boot() const { return boot_; }

 private:
  std::string script_path(const StartRun& command, const RunSpec& spec, bool reachable) const;

  const BackendSettings& settings_;  // the supervisor's own, which outlives this
  Account account_;
  std::map<std::string, Account> mapped_;  // other accounts, as they were looked up lately
  std::int64_t mapped_since_us_ = 0;
  RunFolders folders_;
  std::string boot_;
  GuestIds guest_ids_{settings_.own.of<SandboxSettings>(), folders_};
};

}  // namespace hansa
