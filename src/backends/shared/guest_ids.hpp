// GuestIds: gives each guest's user a uid that no other user's run has at that time.
//
// The search begins at a hash of the name. So a user mostly gets the same id again, and two sites on one machine rarely
// collide. The runs' specs record the ids, so a restarted daemon knows which are taken.
#pragma once

#include <map>
#include <set>
#include <string>

#include "src/backends/shared/account.hpp"
#include "src/backends/shared/disk/run_folders.hpp"
#include "src/backends/shared/sandbox.hpp"

namespace hansa {

std::string guest_name(const StartRun& command);
Account guest_account(uid_t id);
// Whether the whole range of guest ids is mapped here. A container's user namespace may map only some ids.
bool machine_has_ids(const SandboxSettings& settings);

class GuestIds {
 public:
  GuestIds(const SandboxSettings& settings, RunFolders folders);

  // The run holds the id from when its spec is written until it has ended. Fails while other users hold all ids.
  Result<Account> account_for(const StartRun& command);

 private:
  struct Holder {
    std::string guest;
    std::set<RunKey> runs;
  };
  bool is_over(const RunKey& run) const;
  bool is_held(uid_t id);
  void forget_ended();

  uid_t first_;
  uid_t count_;
  RunFolders folders_;
  std::map<uid_t, Holder> holders_;
  std::size_t starts_ = 0;
};

}  // namespace hansa
