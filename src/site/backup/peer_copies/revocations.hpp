// Revocations: what a site has taken away outside a platform's records. These are revoked tokens, ended sessions,
// withdrawn invitations, bans, and the sites to which a data set may go. Any thread.
//
// A file keeps the changes that no peer has yet, so that a restart loses none. It also keeps the latest change of each
// ban and data set, because those can be undone: its version tells whether a change that returns is newer than the
// backup.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "hansa/types/time.hpp"
#include "src/site/backup/peer_copies/records/changes.hpp"

namespace hansa::sealed {

class Revocations final : public ChangeSource {
 public:
  struct Parts {
    std::string path;
    std::function<WallTime()> clock;
    // Puts a change into effect. It may wait. An error of kind not_found means that there is nothing to take away.
    std::function<Status(const Change&)> enforce;
  };
  // `banned` has the sites that the journal bans. Those that the file lacks are added to it.
  static Result<std::unique_ptr<Revocations>> open(Parts parts, const std::set<std::string>& banned);

  // For a change that has just taken effect here. It gets its version, and is on disk when this returns.
  Status note(Change change);
  // Tries again the bans that are not in force. The controller can't ban a site that it does not know yet.
  void enforce_bans();

  Result<Batch> next_batch() const override;
  Status mark_sent(const Batch& batch) override;
  Status apply(const Batch& batch) override;

 private:
  explicit Revocations(Parts parts) : parts_(std::move(parts)) {}
  Status load();
  Status save() const;
  Status apply_one(const Change& change);
  void add(Change change, std::int64_t version_min);

  const Parts parts_;
  mutable std::mutex mutex_;
  Batch unsent_;
  std::map<std::string, Change> latest_;  // by id
  std::set<std::string> not_in_force_;    // the bans among those
};

}  // namespace hansa::sealed
