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
  // All that is referred to outlives the adapters.
  struct Parts {
    AskController controller;
    Revocations& revocations;
    ChangeSource* platform = nullptr;  // null at a site that is no platform
    // Gets the organisations that have money in the journal, once all changes have returned.
    std::function<Status(const std::vector<std::string>&)> add_organisations = {};
  };
  SealedChanges(Parts parts, AdapterHost& adapters);

  // A source may have something to send.
  void send() const;
  // Once the controller runs, and whenever it says that records have returned.
  void fetch() const;
  // A site has become known, which a ban that returned earlier may name.
  void enforce_bans() const;

  // Before the first fetch of a restored site. The doubt ends when all that was revoked has returned.
  void doubt_before(WallTime time) const;
  // Not known without a doubt.
  WallTime in_doubt_before() const;
  // A site without peers needs only a moment, in which it should refuse nobody.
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
