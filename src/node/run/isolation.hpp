// What keeps one job apart from the others and from its host. The daemon asks a wrapper only for what the machine
// allows, so a job does not start if any of it fails.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/guest_network.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {

// Which system calls a job is refused. These values are stored on disk: add new ones only at the end.
enum class CallFilter : std::uint8_t {
  none,
  lifted,  // refuses only calls that no namespace isolates, such as those for keyrings
  usual,
};

struct RunIsolation {
  bool is_guest = false;         // the daemon's socket refuses its processes
  bool shares_socket = false;    // its own socket also answers processes outside the run
  bool own_processes = false;    // a PID namespace
  bool own_ipc = false;          // an IPC namespace and /dev/shm
  bool own_sockets = false;      // it reaches only those abstract sockets that it made
  bool hides_account = false;    // it has its own /tmp, and sees none of `of_account`
  bool hides_session = false;    // it sees no systemd or session bus in /run/user
  bool locks_cgroups = false;    // hide or protect cgroup files that the job's user owns
  bool gains_no_rights = false;  // set no_new_privs, even if the wrapper already runs as the job's user
  bool own_root = false;         // it has only the folders and devices that it is given
  bool own_steps = false;        // the job can't reach the batch system, so Hansa runs its steps
  CallFilter call_filter = CallFilter::none;
  GuestNetwork network = GuestNetwork::host;
  std::string network_helper = {};           // the path of slirp4netns
  std::vector<std::string> of_account = {};  // homes and sockets; hidden if they belong to the job's user
  std::vector<std::string> read_only = {};   // shown, also below what is hidden
  std::vector<std::string> reachable = {};   // private ranges that it may reach: "10.1.2.0/24"
  std::string guest = {};                    // "ana@wujiang", for GuestIds

  void add_to(FieldText& out) const;
  static RunIsolation from(const FieldText& in);
};

}  // namespace hansa
