// ClosedPort: why no files travel between two connected sites.
#pragma once

#include <map>
#include <string>

#include "hansa/types/ids.hpp"
#include "hansa/types/reason.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

struct ClosedPort {
  SiteName site;         // the site whose port for files does not answer
  std::string endpoint;  // the address of that port; empty: the site announces none
  WallTime since;
  bool is_stalled = false;  // the port answers, but large messages don't get through

  bool operator==(const ClosedPort&) const = default;
};

// The key is the peer with which this site cannot exchange files.
using ClosedPorts = std::map<SiteName, ClosedPort>;

// The reason shown for a job that waits for files: "FilesPortClosed(taihu:7701)" or "FilesStalled(taihu)".
Reason reason_of(const ClosedPort& port);
// What the job's user and an operator can do about the closed port.
Reason advice_on(const ClosedPort& port);
// What `hansa status` says about the link to `peer`.
Reason problem_of(const SiteName& peer, const ClosedPort& port);

}  // namespace hansa
