// Revocations: what a site has taken away outside a platform's records. These are revoked tokens, ended sessions,
// withdrawn invitations, bans, and the sites to which a data set may go. Any thread.
//
// A file keeps the changes that no peer has yet, so that a restart loses none. It also keeps the latest change of each
// ban and data set, which can be undone: the version tells whether a change from a peer is newer than the backup.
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
  // `banned` has the sites that the journal bans. Bans that the file lacks are added as new changes.
  static Result<std::unique_ptr<Revocations>> open(Parts parts, const std::set<std::string>& banned);

  // Records a change that has just taken effect at this site, and gives it a version. It is on disk on return.
  Status note(Change change);
  // Retries the bans that are not in force yet. The controller can't ban a site until it knows that site.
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
  std::set<std::string> not_in_force_;    // the ids of bans in `latest_` that are not enforced yet
};

}  // namespace hansa::sealed
