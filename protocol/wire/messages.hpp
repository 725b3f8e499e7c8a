// Every message between two sites, plain structs in one place. Contracts: docs/contributors/protocol/01-wire.md,
// 03-gossip.md, 04-handoff.md.
//
// Tags are the protocol: append only, never reused. Fields are appended to a struct, never moved or removed. A variant
// without a catch-all makes the compiler name the machine that lacks a step() for a new message. Who sent a message is
// the transport key of its connection, never a field.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/energy.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/job.hpp"
#include "hansa/types/one_of.hpp"
#include "hansa/types/queue_facts.hpp"
#include "hansa/types/records.hpp"
#include "hansa/types/shares.hpp"
#include "hansa/types/site.hpp"
#include "hansa/types/trust.hpp"
#include "hansa/types/words.hpp"
#include "protocol/wire/billing_messages.hpp"

namespace hansa {

// --- Membership: SWIM with Lifeguard --------------------------------------------------------------------------------

struct MemberUpdate {
  SiteName site;
  Incarnation incarnation;
  MemberState state = MemberState::alive;
  SiteName reporter;  // who suspects: independent confirmations shorten the suspicion

  HANSA_FIELDS(site, incarnation, state, reporter)
  bool operator==(const MemberUpdate&) const = default;
};

struct Gossip {
  std::vector<MemberUpdate> updates;
  std::vector<Shared<SignedRecord>> records;  // one copy for all messages and views of a process
  std::vector<SignedDigest> digests;

  bool empty() const { return updates.empty() && records.empty() && digests.empty(); }

  HANSA_FIELDS(updates, records, digests)
  bool operator==(const Gossip&) const = default;
};

// First on every connection, both ways. Nothing else is read from a peer before its Hello.
struct Hello {
  static constexpr std::uint8_t tag = 1;
  ProtocolRange protocol;
  DaemonId daemon;
  SignedRecord record;
  StoreId copied_from;  // of a restored site: the store that its journal had when it was copied

  HANSA_FIELDS(protocol, daemon, record, copied_from)
  bool operator==(const Hello&) const = default;
};

struct Probe {
  static constexpr std::uint8_t tag = 2;
  std::uint64_t sequence = 0;
  Gossip gossip;

  HANSA_FIELDS(sequence, gossip)
  bool operator==(const Probe&) const = default;
};

struct ProbeAck {
  static constexpr std::uint8_t tag = 3;
  std::uint64_t sequence = 0;
  Gossip gossip;

  HANSA_FIELDS(sequence, gossip)
  bool operator==(const ProbeAck&) const = default;
};

// Please probe `target` for me; answered by ProbeAck with my sequence, or by ProbeNack when it stays silent.
struct IndirectProbe {
  static constexpr std::uint8_t tag = 4;
  std::uint64_t sequence = 0;
  SiteName target;
  Gossip gossip;

  HANSA_FIELDS(sequence, target, gossip)
  bool operator==(const IndirectProbe&) const = default;
};

struct ProbeNack {
  static constexpr std::uint8_t tag = 5;
  std::uint64_t sequence = 0;

  HANSA_FIELDS(sequence)
  bool operator==(const ProbeNack&) const = default;
};

struct ViewSummary {
  SiteName site;
  Incarnation incarnation;
  MemberState state = MemberState::alive;
  std::uint64_t record_version = 0;
  DigestVersion digest;

  HANSA_FIELDS(site, incarnation, state, record_version, digest)
  bool operator==(const ViewSummary&) const = default;
};

// The whole view as summaries; the answer brings what the asker lacks and names what it wants itself.
struct PushPull {
  static constexpr std::uint8_t tag = 6;
  std::vector<ViewSummary> view;

  HANSA_FIELDS(view)
  bool operator==(const PushPull&) const = default;
};

struct PushPullAnswer {
  static constexpr std::uint8_t tag = 7;
  Gossip gossip;
  std::vector<SiteName> wanted;

  HANSA_FIELDS(gossip, wanted)
  bool operator==(const PushPullAnswer&) const = default;
};

struct GossipPush {
  static constexpr std::uint8_t tag = 8;
  Gossip gossip;
  bool to_all = false;  // a digest that its site sent to all its neighbours: it is passed on only across missing links

  HANSA_FIELDS(gossip, to_all)
  bool operator==(const GossipPush&) const = default;
};

// --- Trust ----------------------------------------------------------------------------------------------------------

// What the sender holds: a hash over all its statements; and their names when the other asked by its own summary.
struct TrustSummary {
  static constexpr std::uint8_t tag = 9;
  FederationId federation;
  ContentHash all;
  bool listed = false;
  std::vector<StatementId> statements;

  HANSA_FIELDS(federation, all, listed, statements)
  bool operator==(const TrustSummary&) const = default;
};

struct TrustNews {
  static constexpr std::uint8_t tag = 10;
  std::vector<SignedStatement> statements;
  std::vector<StatementId> wanted;
  TransportKey retired_key = {};  // the receiver's record names it, but the receiver had replaced it

  HANSA_FIELDS(statements, wanted, appended_group, retired_key)
  bool operator==(const TrustNews&) const = default;
};

// Please renew my admission.
struct AskRenewal {
  static constexpr std::uint8_t tag = 11;
  StatementId admission;

  HANSA_FIELDS(admission)
  bool operator==(const AskRenewal&) const = default;
};

// For people who look for what is wrong between two sites.
struct Inquiry {
  static constexpr std::uint8_t tag = 12;
  std::uint64_t number = 0;
  std::string padding = {};  // fills several packets, and comes back in the answer

  HANSA_FIELDS(number, appended_group, padding)
  bool operator==(const Inquiry&) const = default;
};

struct InquiryAnswer {
  static constexpr std::uint8_t tag = 13;
  std::uint64_t number = 0;
  WallTime clock;
  ProtocolRange protocol;
  FederationId federation;    // zero: of none
  bool admitted = false;      // whether the asker's certificate is in force there
  SiteName known_as = {};     // the asker's name there
  WallTime other_clock = {};  // the time at its peers whose clocks differ from `clock` by more than the skew, if any
  std::string padding = {};   // that of the Inquiry

  HANSA_FIELDS(number, clock, protocol, federation, admitted, appended_group, known_as, other_clock, appended_group,
               padding)
  bool operator==(const InquiryAnswer&) const = default;
};

// --- Between the centres of two federations -------------------------------------------------------------------------

// Asked once a period. The versions are those of the receiver's sums that the sender has.
struct AskSums {
  static constexpr std::uint8_t tag = 14;
  std::uint64_t sequence = 0;
  std::uint64_t record_version = 0;
  DigestVersion digest_version;

  HANSA_FIELDS(sequence, record_version, digest_version)
  bool operator==(const AskSums&) const = default;
};

// The sender's federation as one site. The record and the digest are left out if the asker has them.
struct Sums {
  static constexpr std::uint8_t tag = 15;
  std::uint64_t sequence = 0;
  StoreId store;
  std::optional<SiteRecord> record{};
  std::optional<CapacityDigest> digest{};

  HANSA_FIELDS(sequence, store, record, digest)
  bool operator==(const Sums&) const = default;
};

// --- Market ---------------------------------------------------------------------------------------------------------

struct CallForBids {
  static constexpr std::uint8_t tag = 16;
  CallId call;
  Shared<JobRequest> request;
  std::uint32_t count = 1;  // equal tasks
  Duration answer_by{0};    // from receipt
  bool hold = true;         // false: a question only (--test-only); nothing is reserved and no bid id is minted
  // What the origin's jobs would ask for with this one, against the origin's own size. 0: it does not say.
  std::uint32_t load_percent = 0;
  // A caller that sets one of these three takes several bids for an answer.
  bool each_pool = false;  // a bid for each pool that fits
  bool each_task = false;  // a place in the queue for each task that can't start now, not only for one
  Duration defer_max{0};   // also the best hour at which the job could start within this time
  Shared<ShareClaim> share{};
  bool hourly_prices = false;  // the caller takes terms that have them
  // In a call to a centre: the regions in which the job may run, as the centre's pools name them, the centres that the
  // call has passed, and those of the regions whose sites may have the job's published system.
  std::vector<std::string> regions{};
  std::vector<CentreMark> centres{};
  std::vector<std::string> regions_with_system{};

  HANSA_FIELDS(call, request, count, answer_by, hold, appended_group, load_percent, appended_group, each_pool,
               each_task, defer_max, appended_group, share, appended_group, hourly_prices, appended_group, regions,
               centres, appended_group, regions_with_system)
  bool operator==(const CallForBids&) const = default;
};

struct Bid {
  static constexpr std::uint8_t tag = 17;
  CallId call;
  std::vector<BidId> bids;     // as many tasks as are offered; empty for a question
  Duration earliest_start{0};  // from now, at the bidder, before any transfer
  std::string pool;
  std::string model;
  double tflops = 0;          // of the whole shape there; 0 for unknown
  double price_per_hour = 0;  // of the whole shape there
  Duration valid_for{0};
  StoreId store;                       // that the bidder answers under; what the origin knows of it may be older
  std::uint64_t missing_bytes = 0;     // of the job's volumes
  std::uint64_t bytes_per_second = 0;  // at which volumes came from the caller; 0: unknown
  Shared<Terms> terms{};               // where money is involved; the bidder then shares its charges
  Energy energy_per_hour{};            // of the whole shape there
  bool deferred = false;               // what a start at `earliest_start` would cost; it binds nobody, and has no ids
  std::uint32_t siblings = 0;          // further bids that answer this call
  std::uint64_t bandwidth_max = 0;     // the bidder's cap for the caller, in bytes a second; 0: none
  std::uint64_t copied_bytes = 0;      // of missing_bytes, those that are only copied at the bidder
  std::uint32_t gap_units = 0;         // free on the node in use that the first task would join; 0: none, or not told

  HANSA_FIELDS(call, bids, earliest_start, pool, model, tflops, price_per_hour, valid_for, store, appended_group,
               missing_bytes, bytes_per_second, appended_group, terms, appended_group, energy_per_hour, deferred,
               siblings, appended_group, bandwidth_max, copied_bytes, appended_group, gap_units)
  bool operator==(const Bid&) const = default;
};

struct Decline {
  static constexpr std::uint8_t tag = 18;
  CallId call;
  DeclineReason reason = DeclineReason::never_fits;
  StatedReason text;        // see decline_text.hpp
  Duration retry_after{0};  // with slow_down: no call before that

  static constexpr std::size_t fields_in_version_1 = 3;

  HANSA_FIELDS(call, reason, text.sentence, retry_after, appended_group, text.coded)
  bool operator==(const Decline&) const = default;
};

struct Release {
  static constexpr std::uint8_t tag = 19;
  std::vector<BidId> bids;

  HANSA_FIELDS(bids)
  bool operator==(const Release&) const = default;
};

// --- Handoff --------------------------------------------------------------------------------------------------------

struct AwardTask {
  BidId bid;
  RunKey run;
  Shared<JobRequest> request;
  EncodedPayload payload;          // attached by the shell on its way out; empty within the brain
  Duration waited{0};              // in other queues: it keeps its place in line
  std::uint32_t load_percent = 0;  // as in CallForBids
  Shared<Agreement> agreement{};   // if the bid had terms
  Shared<ShareClaim> share{};

  HANSA_FIELDS(bid, run, request, payload, waited, appended_group, load_percent, appended_group, agreement,
               appended_group, share)
  bool operator==(const AwardTask&) const = default;
};

struct Award {
  static constexpr std::uint8_t tag = 32;
  std::vector<AwardTask> tasks;

  HANSA_FIELDS(tasks)
  bool operator==(const Award&) const = default;
};

struct Accepted {
  static constexpr std::uint8_t tag = 33;
  RunKey run;
  GrantNumber number;
  StoreId spared_by{};  // the store of a restored host, which found that the run had started

  HANSA_FIELDS(run, number, appended_group, spared_by)
  bool operator==(const Accepted&) const = default;
};

struct Refused {
  static constexpr std::uint8_t tag = 34;
  RunKey run;
  DeclineReason reason = DeclineReason::never_fits;
  std::string text;

  HANSA_FIELDS(run, reason, text)
  bool operator==(const Refused&) const = default;
};

struct Confirm {
  static constexpr std::uint8_t tag = 35;
  RunKey run;
  GrantNumber number;
  bool anew = false;  // answers `spared_by`

  HANSA_FIELDS(run, number, appended_group, anew)
  bool operator==(const Confirm&) const = default;
};

struct Progress {
  static constexpr std::uint8_t tag = 36;
  RunKey run;
  RunPhase phase = RunPhase::queued;
  Duration since{0};           // how long it has been in this phase
  Duration expected_start{0};  // from now, while queued
  std::string where;           // "a100[3]"
  std::uint64_t staged_bytes = 0;
  Rare<CheckpointState> checkpoint;  // the newest whole state that the run has written
  std::string batch_reason = {};     // why it waits in the host's batch system, or what is wrong since its start
  QueueFacts queue = {};             // while queued
  Duration notice_left{0};           // of a run that was told to leave
  bool has_miss_list = false;        // the origin may ask for the stream `misses`, which older releases lack
  bool host_is_silent = false;       // from a centre that does not hear the host; only `run` counts besides

  HANSA_FIELDS(run, phase, since, expected_start, where, staged_bytes, checkpoint, batch_reason, queue, appended_group,
               notice_left, appended_group, has_miss_list, appended_group, host_is_silent)
  bool operator==(const Progress&) const = default;
};

struct Finished {
  static constexpr std::uint8_t tag = 37;
  RunKey run;
  Outcome outcome;
  std::string pool_with_room = {};  // where an equal run could start now; empty if the host's own queue took the units

  HANSA_FIELDS(run, outcome, appended_group, pool_with_room)
  bool operator==(const Finished&) const = default;
};

struct FinishedAck {
  static constexpr std::uint8_t tag = 38;
  RunKey run;

  HANSA_FIELDS(run)
  bool operator==(const FinishedAck&) const = default;
};

struct OutputsAck {
  static constexpr std::uint8_t tag = 39;
  RunKey run;

  HANSA_FIELDS(run)
  bool operator==(const OutputsAck&) const = default;
};

struct Revoke {
  static constexpr std::uint8_t tag = 40;
  RunKey run;
  BidId bid;
  RevokeMode mode = RevokeMode::always;
  bool by_word = false;        // a person gave the run up: if it has started, the host tells its operator
  bool requeues = false;       // the job runs again, from the last state of this run's checkpoint folder
  bool after_restore = false;  // either site has a new store, and nobody wants the run to end
  bool wants_outputs = false;  // with after_restore: it has lost them; else its user stops the run (H59)

  static constexpr std::size_t fields_in_version_1 = 3;

  HANSA_FIELDS(run, bid, mode, by_word, appended_group, requeues, appended_group, after_restore, wants_outputs)
  bool operator==(const Revoke&) const = default;
};

struct Revoked {
  static constexpr std::uint8_t tag = 41;
  RunKey run;

  HANSA_FIELDS(run)
  bool operator==(const Revoked&) const = default;
};

struct Return {
  static constexpr std::uint8_t tag = 42;
  RunKey run;
  ReturnReason reason = ReturnReason::drained;
  StatedReason text;

  HANSA_FIELDS(run, reason, text.sentence, appended_group, text.coded)
  bool operator==(const Return&) const = default;
};

struct ReturnAck {
  static constexpr std::uint8_t tag = 43;
  RunKey run;

  HANSA_FIELDS(run)
  bool operator==(const ReturnAck&) const = default;
};

struct Renew {
  static constexpr std::uint8_t tag = 44;
  GrantNumber number;
  std::vector<RunKey> runs;  // confirmed here for this origin

  HANSA_FIELDS(number, runs)
  bool operator==(const Renew&) const = default;
};

struct Renewed {
  static constexpr std::uint8_t tag = 45;
  GrantNumber number;
  std::vector<RunKey> runs;  // those whose current epoch this is

  HANSA_FIELDS(number, runs)
  bool operator==(const Renewed&) const = default;
};

// A centre with a new store asks for the runs that it has passed on to the receiver, from behind `after`.
struct AskPassages {
  static constexpr std::uint8_t tag = 46;
  StoreId store;  // the asker's
  RunKey after;

  HANSA_FIELDS(store, after)
  bool operator==(const AskPassages&) const = default;
};

struct ToldPassage {
  std::string passage;  // as the award had it in JobRoute
  RunState state = RunState::accepted;
  bool outputs_kept = false;
  Rare<Outcome> outcome{};  // once finished
  ReturnReason return_reason = ReturnReason::drained;

  HANSA_FIELDS(passage, state, outputs_kept, outcome, return_reason)
  bool operator==(const ToldPassage&) const = default;
};

struct PassagesTold {
  static constexpr std::uint8_t tag = 47;
  AskPassages asked;
  std::vector<ToldPassage> passages{};
  std::optional<RunKey> more_after{};
  // The answer holds every run whose host is at most so many links from the asker. It is less than all only from a
  // centre that is still asking itself.
  std::uint32_t links = 0;
  StoreId store{};  // the sender's

  HANSA_FIELDS(asked, passages, more_after, links, store)
  bool operator==(const PassagesTold&) const = default;
};

// --- Copies of job records ------------------------------------------------------------------------------------------

// Please keep these, in case this site is lost. Late ones, by their number, are ignored.
struct KeepCopies {
  static constexpr std::uint8_t tag = 48;
  GrantNumber number;
  std::vector<JobRecord> records;
  std::vector<JobId> gone;  // no copy is needed any more
  std::string mark = {};    // of the sender's journal; such a message has nothing else, and is not answered

  HANSA_FIELDS(number, records, gone, mark)
  bool operator==(const KeepCopies&) const = default;
};

struct CopiesKept {
  static constexpr std::uint8_t tag = 49;
  GrantNumber number;

  HANSA_FIELDS(number)
  bool operator==(const CopiesKept&) const = default;
};

// A custodian of a lost origin asks for what this site has of its jobs: runs and copies after these. An origin asks for
// its own jobs, of the store that these two name: only for the newest, unless `whole`.
struct AskCustody {
  static constexpr std::uint8_t tag = 50;
  SiteName origin;
  bool with_copies = false;
  RunKey after_run;
  JobId after_copy;
  bool whole = false;

  HANSA_FIELDS(origin, with_copies, after_run, after_copy, whole)
  bool operator==(const AskCustody&) const = default;
};

struct CustodyRun {
  RunKey run;
  Shared<JobRequest> request;
  bool started = false;
  bool over = false;
  bool outputs_kept = false;  // can be pulled
  Shared<Outcome> outcome;    // once over
  WallTime accepted;

  HANSA_FIELDS(run, request, started, over, outputs_kept, outcome, accepted)
  bool operator==(const CustodyRun&) const = default;
};

struct StoreUse {
  StoreId store;
  Duration ago{0};  // its last job was heard of

  HANSA_FIELDS(store, ago)
  bool operator==(const StoreUse&) const = default;
};

// Empty unless this site's operator agreed. `more`: there is more after the last ones.
struct CustodyReport {
  static constexpr std::uint8_t tag = 51;
  SiteName origin;
  bool agreed = false;
  bool with_copies = false;  // as it was asked
  bool more = false;
  RunKey last_run;
  JobId last_copy;
  std::vector<CustodyRun> runs;
  std::vector<JobRecord> copies;
  Duration kept_for{0};       // answers `whole`: how long a run stays on record here after its end, at least
  bool other_daemon = false;  // another daemon speaks for the asker as well; this one counts if `agreed`
  std::vector<StoreUse> other_stores = {};  // answers `whole`, on the last page: of the asker, with runs or copies here
  std::string mark = {};                    // the highest that is kept here of the store that was asked about
  bool original_lives = false;              // the other daemon was still heard after the asker's wait (H52a)
  DaemonId addressee = {};                  // the daemon of `origin` that this answers; zero if it is not named (H52)

  HANSA_FIELDS(origin, agreed, with_copies, more, last_run, last_copy, runs, copies, kept_for, other_daemon,
               other_stores, mark, appended_group, original_lives, appended_group, addressee)
  bool operator==(const CustodyReport&) const = default;
};

// The custodian is to run it again: what does it consist of?
struct AskPayload {
  static constexpr std::uint8_t tag = 52;
  RunKey run;

  HANSA_FIELDS(run)
  bool operator==(const AskPayload&) const = default;
};

struct PayloadTold {
  static constexpr std::uint8_t tag = 53;
  RunKey run;
  bool agreed = false;
  EncodedPayload payload;  // attached by the shell when it is agreed to; empty within the brain

  HANSA_FIELDS(run, agreed, payload)
  bool operator==(const PayloadTold&) const = default;
};

#define HANSA_MESSAGES                                                                                                \
  Hello, Probe, ProbeAck, IndirectProbe, ProbeNack, PushPull, PushPullAnswer, GossipPush, TrustSummary, TrustNews,    \
      AskRenewal, Inquiry, InquiryAnswer, CallForBids, Bid, Decline, Release, Award, Accepted, Refused, Confirm,      \
      Progress, Finished, FinishedAck, OutputsAck, Revoke, Revoked, Return, ReturnAck, Renew, Renewed, KeepCopies,    \
      CopiesKept, AskCustody, CustodyReport, AskPayload, PayloadTold, Charges, AskCharges, ChargesAck, AskSums, Sums, \
      AskPassages, PassagesTold

using Message = OneOf<HANSA_MESSAGES>;

}  // namespace hansa
