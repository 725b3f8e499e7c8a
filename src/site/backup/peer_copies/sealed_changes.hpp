// SealedChanges: has the controller seal changes (records/changes.hpp) for the two peers that keep this site's records,
// and applies those that return after a restore. They travel in billing's lists. Any thread.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "src/base/os/adapter.hpp"
#include "src/site/backup/peer_copies/revocations.hpp"
#include "src/site/requests/ask_controller.hpp"

namespace hansa::sealed {

class SealedChanges {
 public:
  // Everything that these members refer to must outlive the adapters.
  struct Parts {
    AskController controller;
    Revocations& revocations;
    ChangeSource* platform = nullptr;  // null at a site that is no platform
    // Called after a restore, once peers have returned all changes, with the organisations that have money here.
    std::function<Status(const std::vector<std::string>&)> add_organisations = {};
  };
  SealedChanges(Parts parts, AdapterHost& adapters);

  // Sends the unsent changes to peers, in the background. Call it when a ChangeSource may have new ones.
  void send() const;
  // Asks for the changes that peers have returned. Call it once the controller runs, and whenever more have returned.
  void fetch() const;
  // Retries the bans that peers returned for sites that were unknown here. Call it when a new site becomes known.
  void enforce_bans() const;

  // After a restore, marks credentials from before `time` as possibly revoked, until all revocations have returned.
  void doubt_before(WallTime time) const;
  // The time given to doubt_before(), or an unknown time once all revocations have returned.
  WallTime in_doubt_before() const;
  // Waits up to 500 ms for all revocations to return, so that a restored site without peers refuses no early sign-in.
  void wait_briefly() const;

 private:
  class Exchange;

  const Parts parts_;
  mutable std::mutex mutex_;
  mutable std::condition_variable doubt_changed_;
  mutable WallTime in_doubt_before_;
  Adapter<Exchange> adapter_;
};

}  // namespace hansa::sealed
