// JournalGuard: notices a journal that is older than what others have seen, and keeps old runs apart from new jobs.
//
// Problem: somebody puts back an older copy of a site's state. The site then gives out job numbers and epochs again
// that it has used since, and a host that has such a run on record would answer for the old one. Idea: no message names
// a job or an epoch that was not on its origin's disk (H1), so a run that a host knows and its origin does not proves
// that the origin's journal is an older copy. The origin asks each peer, when they meet, for the newest job of its
// store that is known there, and numbers new jobs from behind it. A host refuses an epoch that it has on record for a
// run that is over, or for other content. Contract: docs/contributors/protocol/04-handoff.md, "An older journal".
#pragma once

#include <functional>
#include <map>
#include <optional>

#include "protocol/controller/custody/journal_marks.hpp"
#include "protocol/controller/store_book.hpp"
#include "protocol/copies/shelf.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

class DaemonWatch;
class Transit;

class JournalGuard {
 public:
  using PayloadOfRun = std::function<std::optional<EncodedPayload>(const RunKey& run)>;

  // The arguments that are passed by reference must outlive this object.
  JournalGuard(SiteName self, const StoreId& store, const StoreBook& stores, const Shelf& shelf,
               const JournalMarks& marks, Origin& origin, Host& host, PayloadOfRun payload_of_run)
      : self_(std::move(self)),
        store_(store),
        stores_(stores),
        shelf_(shelf),
        marks_(marks),
        origin_(origin),
        host_(host),
        payload_of_run_(std::move(payload_of_run)) {}

  // At a centre, the runs that it has passed on count like a host's own. `transit` must outlive this object.
  void answer_from(const Transit& transit) { transit_ = &transit; }

  // --- As an origin: asks a peer for the newest job of this store that it knows, and hears the answer.
  void ask(const SiteName& peer, Effects& out) const;
  // Call it for each accepted Hello. A new daemon of the peer waits anew, so the former one's refusals don't count.
  void greeted(const SiteName& peer, const DaemonId& daemon);
  void step(Now now, const SiteName& from, const CustodyReport& m, Effects& out);

  // --- As a host. `daemons` knows which daemon of the asking site counts, and whether a second one speaks for it.
  void step(Now now, const SiteName& from, const AskCustody& m, const DaemonWatch& daemons, Effects& out) const;
  // Tells the asking daemon that this site ignores it, because another daemon of the same site was here first.
  void refuse(const SiteName& from, const AskCustody& m, const DaemonWatch& daemons, Effects& out) const;
  // Returns true if the award reuses the job id and epoch of a different run here. The award must then not be accepted.
  bool refuse_used_epoch(const SiteName& from, const AwardTask& task, Effects& out);

 private:
  bool is_same_job(const RunRecord& record, const AwardTask& task) const;
  void name_newest(const SiteName& from, const StoreId& store, CustodyReport& report) const;
  std::vector<StoreUse> stores_used_by(Now now, const SiteName& origin, const StoreId& except) const;
  void hand_back(const SiteName& from, const AskCustody& m, CustodyReport& report) const;
  void add_passages(const SiteName& from, const AskCustody& m, CustodyReport& report) const;
  void report_other_daemon(Now now, const SiteName& from, bool counts, Effects& out);

  SiteName self_;
  StoreId store_;
  const StoreBook& stores_;
  const Shelf& shelf_;
  const JournalMarks& marks_;
  Origin& origin_;
  Host& host_;
  PayloadOfRun payload_of_run_;
  const Transit* transit_ = nullptr;
  std::map<SiteName, Instant> told_;  // when a peer last said that two daemons speak for this site
  std::map<SiteName, DaemonId> daemon_of_;
  std::map<SiteName, Instant> refused_since_;  // when the peer's present daemon first refused this one
};

}  // namespace hansa
