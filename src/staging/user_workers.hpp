// Threads for slow work on users' files. Each user gets a few of them at once, and root has as many of its own.
//
// The queues have no bound of their own: a run has one piece of work at a time.
#pragma once

#include <limits>
#include <string>

#include "src/os/fair_workers.hpp"

namespace hansa::staging {

class UserWorkers {
 public:
  // One user's turn at the threads. Its work begins in the order given.
  struct Queue {
    FairWorkers& workers;
    std::string user;

    void submit(FairWorkers::Task work) const { (void)workers.post({user}, std::move(work)); }
  };

  UserWorkers(std::uint64_t total, std::uint64_t per_user)
      : users_({.total = total, .per_user = per_user}, unbounded),
        root_({.total = per_user, .per_user = per_user}, unbounded) {}

  Queue of(const std::string& user) { return {user == "root" ? root_ : users_, user}; }

  // Waits for what runs; what has not begun is dropped.
  void stop() {
    users_.stop();
    root_.stop();
  }

 private:
  static constexpr auto unbounded = std::numeric_limits<std::size_t>::max();

  FairWorkers users_;
  FairWorkers root_;
};

}  // namespace hansa::staging
