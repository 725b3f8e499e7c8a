// JobIsolation: the isolation that the operator asks for and this machine allows. It tries each part at the start.
#pragma once

#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/backends/process/process_settings.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

class JobIsolation {
 public:
  // An empty `settings.hidden` means that jobs have no private view.
  explicit JobIsolation(const BackendSettings& settings);

  const std::vector<Reason>& gaps() const { return gaps_; }
  // The networks that guests can have in addition to the host's.
  const std::vector<GuestNetwork>& networks() const { return networks_; }
  bool isolates_guests() const { return of_guests_.own_processes && of_guests_.own_ipc; }

  void apply(const BackendSettings& settings, const StartRun& command, RunSpec& spec) const;

 private:
  bool allows(ReasonId gap, const Reason& why_not);
  void probe_session();
  void probe_guests(const BackendSettings& settings);
  void probe_networks();
  void isolate_guest(RunSpec& spec) const;

  SiteName site_;
  ProcessSettings own_;
  RunIsolation of_all_;
  RunIsolation of_guests_;
  std::vector<std::string> hidden_;
  std::vector<std::string> shown_;
  std::vector<std::string> guest_folders_;
  std::vector<GuestNetwork> networks_;
  std::vector<Reason> gaps_;
};

bool logout_breaks_jobs(const ProcessSettings& own);

}  // namespace hansa
