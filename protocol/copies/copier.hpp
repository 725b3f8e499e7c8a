// Copier: leaves copies of this origin's job records with a few peers, in case this site is lost.
//
// A user who asks for a job of an absent site should find what was last known of it. So each change of a record is due
// to each holder, and is sent when there is time: small batches, one under way to each holder, with a pause between
// them, so that no copy delays a probe or a renewal. A job that changes often is sent once for many changes. A new
// holder gets everything. A former holder that is chosen again within an hour gets only what it has missed.
//
// Invariants: (1) nothing is copied that is not on this site's disk; (2) what a holder did not confirm is sent again;
// (3) copies bind nobody: only the origin's own record decides; (4) a job that policy keeps from a site reaches that
// site only sealed. See docs/contributors/protocol/07-copies.md.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "hansa/ports/signatures.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/handoff/timers.hpp"

namespace hansa {

struct CopierOptions {
  // How many peers keep copies. More survive more losses and cost as much traffic each.
  std::size_t holders = 2;
  // What one message carries, and how long to wait between two to one holder. Together they bound what copies take of
  // a line: about 100 kB a second to each holder, and a few messages.
  std::size_t records_max = 64;
  std::size_t bytes_max = 24u << 10;
  Duration pause = std::chrono::milliseconds(250);
  Backoff resend{.first = std::chrono::seconds(5), .last = std::chrono::minutes(1)};
};

class Copier {
 public:
  // Whether policy forbids a job to go to a site.
  using IsKeptFrom = std::function<bool(const JobRequest& request, const SiteName& site)>;

  // The arguments that are passed by reference must outlive this object.
  Copier(const Origin& origin, const Signatures& crypto, IsKeptFrom is_kept_from, DaemonId daemon,
         CopierOptions options);

  // A site that is new among `holders` must have a link.
  void set_holders(Now now, const std::vector<SiteName>& holders);
  void link(Now now, const SiteName& site, bool up);
  // The site has lost its store, and with it every copy: when it is chosen again it gets everything.
  void store_lost(const SiteName& site) { peers_.erase(site); }
  // The site has copies that an earlier daemon sent, perhaps before policy kept their jobs from it.
  void has_older_copies(Now now, const SiteName& site);
  // Replaces or withdraws the readable copies of jobs that a new policy keeps.
  void policy_changed(Now now);
  // This job's record changed, or is gone.
  void changed(Now now, const JobId& job);
  void step(Now now, const SiteName& from, const CopiesKept& message);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const;

  // Since when the site has left a message unanswered.
  std::optional<Instant> unanswered_since(const SiteName& site) const;
  // Copies that still have to be sent, to all holders together.
  std::size_t due() const;

 private:
  // A holder, or a site that was one.
  struct Peer {
    std::set<JobId> due;
    std::set<JobId> to_withdraw;  // copies that a former holder may not read
    std::vector<JobId> under_way;
    JobId last{};             // the last one sent: the next comes after it, so that none has to wait for ever
    std::size_t backlog = 0;  // what was due when it became a holder, less what it has confirmed since
    std::uint64_t number = 0;
    std::uint32_t tries = 0;
    Instant next{};
    std::optional<Instant> unanswered_since;
    std::optional<Instant> replaced_at;  // unset while it is a holder
    bool is_linked = true;
    bool follows_changes = false;  // it has every record that is not in `due` or `under_way`
  };

  void choose(Now now, Peer& peer) const;
  std::set<JobId> jobs_kept_from(const SiteName& site) const;
  bool may_withdraw(const Peer& peer) const;
  bool has_work(const Peer& peer) const;
  void add_due(const SiteName& to, Peer& peer, KeepCopies& message) const;
  void add_withdrawals(Peer& peer, KeepCopies& message) const;

  const Origin& origin_;
  const Signatures& crypto_;
  IsKeptFrom is_kept_from_;
  DaemonId daemon_;
  CopierOptions options_;
  std::map<SiteName, Peer> peers_;
  std::uint64_t last_number_ = 0;
};

}  // namespace hansa
