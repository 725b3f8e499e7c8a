// Controller: the whole brain of a site, composed of small machines.
//
// It routes each event to the machines that it concerns, lets them settle (what changed at the host goes to the
// planner's queue, what changed at the origin to placement, what the planner starts back to the host) and returns
// their effects as one. It holds no rule of its own: those are in the machines, each in the folder of its subject.
//
// Invariants: (1) same events in the same order, same effects; (2) it calls only ports that answer, never one that
// does something; (3) until strays of an older store are stopped it neither speaks to peers nor listens to them.
// See docs/contributors/architecture.md, "The way of one job".
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "hansa/planner.hpp"
#include "hansa/policy.hpp"
#include "hansa/ports/ids.hpp"
#include "hansa/ports/signatures.hpp"
#include "hansa/ports/store.hpp"
#include "hansa/types/api.hpp"
#include "protocol/capacity/capacity_view.hpp"
#include "protocol/capacity/digest_publisher.hpp"
#include "protocol/controller/api/job_actions.hpp"
#include "protocol/controller/api/job_queries.hpp"
#include "protocol/controller/api/site_actions.hpp"
#include "protocol/controller/api/site_health.hpp"
#include "protocol/controller/api/site_nodes.hpp"
#include "protocol/controller/api/site_queries.hpp"
#include "protocol/controller/custody/adopted_reruns.hpp"
#include "protocol/controller/custody/copy_service.hpp"
#include "protocol/controller/custody/custody_service.hpp"
#include "protocol/controller/custody/daemon_watch.hpp"
#include "protocol/controller/custody/journal_guard.hpp"
#include "protocol/controller/custody/journal_marks.hpp"
#include "protocol/controller/custody/restored_jobs.hpp"
#include "protocol/controller/custody/takeover_guard.hpp"
#include "protocol/controller/files_links.hpp"
#include "protocol/controller/hosting/bid_responder.hpp"
#include "protocol/controller/hosting/maintenance_planner.hpp"
#include "protocol/controller/hosting/reclaimer.hpp"
#include "protocol/controller/hosting/rental_service.hpp"
#include "protocol/controller/hosting/run_queue.hpp"
#include "protocol/controller/options.hpp"
#include "protocol/controller/placement/placement.hpp"
#include "protocol/controller/placement/waiting_work.hpp"
#include "protocol/controller/policy/site_policy.hpp"
#include "protocol/controller/policy/user_quotas.hpp"
#include "protocol/controller/site_condition.hpp"
#include "protocol/controller/stalled_runs.hpp"
#include "protocol/controller/store_book.hpp"
#include "protocol/controller/tally.hpp"
#include "protocol/controller/trust/trust.hpp"
#include "protocol/copies/custodian.hpp"
#include "protocol/copies/shelf.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

class Centre;
class ChargeLookup;

// What the brain is given of the outside world: pure things that only answer. They outlive it.
struct ControllerParts {
  std::unique_ptr<Planner> planner;
  const Score* score = nullptr;
  const Signatures* signatures = nullptr;
  bool admits_sites = false;         // false: configured peers only
  bool watches_files_links = false;  // whether files_link() will be called; else files are taken to travel
  bool explains_links = false;       // whether link_failed() will be called, and Effects::redial is performed
  IdSource* ids = nullptr;
  DaemonId daemon;
  BootId boot;
  BackendAbilities abilities;
  std::uint64_t seed = 0;
  std::shared_ptr<const Policy> policy;  // null: everybody is taken in
  // What a guest's run consists of, from the journal.
  std::function<std::optional<EncodedPayload>(const RunKey& run)> payload_of_run = [](const RunKey&) {
    return std::optional<EncodedPayload>();
  };
  const ChargeLookup* charges = nullptr;  // of the journal; null: they stay in memory
};

class Controller final {
 public:
  Controller(ControllerOptions options, ControllerParts parts, const StoredState& stored);
  ~Controller();

  // Takes up what is on disk. First of all calls.
  void start(Now now, StoredState stored, Effects& out);
  // Instead of start(): shows what is on disk and ignores every event but users' reads. `problem` says why.
  void start_read_only(Now now, StoredState stored, std::string problem);

  // --- Events.
  void step(Now now, const SiteName& from, const Message& message, Effects& out);
  void step(Now now, const BackendEvent& event, Effects& out);
  void step(Now now, const StagingEvent& event, Effects& out);
  void call(Now now, Ticket ticket, const Caller& caller, const ApiCall& call, Effects& out);
  void link(Now now, const SiteName& peer, bool up, Effects& out);
  // Why there is no link to `peer`; see LinkCauses::failed().
  void link_failed(Now now, const SiteName& peer, const Reason& why, Duration cut_off_for, Effects& out);
  // The connection for files came up or went down.
  void files_link(Now now, const SiteName& peer, bool up, Effects& out);
  // A probe (Effects::probe_files) was answered. Its padding does not come back from an older release.
  void files_probe_answered(Now now, const SiteName& peer, bool came_back, Effects& out);
  void set_peers(Now now, std::vector<KnownSite> peers, Effects& out);
  // The operator's policy is another one from here on; null for none.
  void set_policy(Now now, std::shared_ptr<const Policy> policy, Effects& out);
  // A full or failing disk stops new submissions and bids; what is there goes on.
  void set_disk(bool full, std::uint64_t bytes_free) {
    condition_.disk_full = full;
    condition_.disk_free_bytes = bytes_free;
  }
  void set_degraded(std::string problem) { condition_.degraded = std::move(problem); }
  // Called now and then, so that hansa status can say since when something is wrong.
  void look_at_health(Now now) { health_.look(now, nodes_.open_failures(now.wall)); }
  // The daemon is about to end: guests that have not started go home, others are told goodbye.
  void stop(Now now, Effects& out);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const;

  // --- Views.
  bool is_ready() const { return condition_.ready; }
  bool is_restoring() const { return !restored_.copied_from().is_zero(); }
  bool is_closed_to_guests() const { return condition_.closed_to_guests().has_value(); }
  const Origin& origin() const { return origin_; }
  const Host& host() const { return host_; }
  const Membership& membership() const { return membership_; }
  const CapacityView& capacity() const { return capacity_; }
  const Reputation& reputation() const { return promises_.reputation(); }
  const std::vector<SiteName>& holders() const { return copies_.holders(); }
  const Shelf& shelf() const { return shelf_; }
  const Billing& books() const { return *billing_; }
  // Null unless this site is a centre.
  const Centre* centre() const { return centre_.get(); }
  // Bids of others that are held while a waiting job is taken back.
  std::size_t moves_held() const { return placement_.placer.moves_held(); }
  std::size_t calls_open() const { return placement_.market.open_calls(); }
  // The frame that opens a link.
  std::optional<Hello> hello() const;

 private:
  ControllerOptions options_;
  ControllerParts parts_;
  MaintenancePlanner& planner_;  // parts_.planner, which stands around the one that was given
  MaintenancePlan planned_for_;  // what it was told last
  StoreId store_;
  SiteCondition condition_;
  FilesLinks files_links_;
  PacketChecks packet_checks_{files_links_, condition_.closed_ports};

  // The handoff's two sides, and what is kept of other origins.
  Origin origin_;
  Host host_;
  Shelf shelf_;
  Custodian custodian_;

  // Other sites: who is there, what they have, what they promised, whom to trust.
  Membership membership_;
  CapacityView capacity_;
  DigestPublisher publisher_;
  PromiseTracker promises_;
  Trust trust_;
  StoreBook stores_{options_.site, store_, [this](const SiteName& site) { return trust_.peers.identity_of(site); }};
  DaemonWatch daemons_{stores_};
  TakeoverGuard takeover_{store_};
  JournalMarks marks_;
  std::vector<std::function<void(Now now, Effects& out)>> postponed_;  // until the journal is not in doubt
  std::size_t postponed_messages_ = 0;
  JournalGuard journal_{options_.site, store_, stores_, shelf_, marks_, origin_, host_, parts_.payload_of_run};
  RestoredJobs restored_{
      options_.site,  store_, trust_.peers, origin_, std::min(options_.host.retention, options_.origin.history),
      known_of_runs()};
  std::optional<std::vector<PeerAddress>> roster_;  // that the transport has not got yet

  std::unique_ptr<Billing> billing_;  // by pointer, so that few files include it

  // What runs here, and where this site's jobs go.
  SitePolicy policy_;
  CopyService copies_{
      options_.copier, parts_.daemon, {membership_, trust_.peers, policy_, origin_, *parts_.signatures, *billing_}};
  UserQuotas quotas_;
  RunQueue queue_;
  Reclaimer reclaimer_{*parts_.planner, host_, policy_};
  RentalService rentals_{parts_.abilities, condition_, static_cast<RentalPlanner&>(planner_.inner()),
                         queue_,           reclaimer_, host_,
                         *billing_};
  BidResponder bids_;
  Placement placement_;
  StalledRuns stalled_runs_{options_.site, files_links_, condition_.closed_ports, origin_, host_, placement_.placer};
  WaitingWork waiting_{origin_, *parts_.planner, membership_};

  // What users and operators ask.
  JobLookup jobs_;
  JobSubmission submission_;
  JobQueries job_queries_;
  JobActions job_actions_;
  SiteActions site_actions_;
  SiteQueries site_queries_;
  SiteNodes nodes_{host_, static_cast<RentalPlanner&>(planner_.inner()), parts_.abilities.has_own_queue};
  SiteHealth health_;
  CustodyService custody_;
  AdoptedReruns reruns_;
  Tally tally_;
  Uptime uptime_;

  std::unique_ptr<Centre> centre_;

  // controller_centre.cpp
  std::unique_ptr<Centre> make_centre();
  void deliver(Now now, const SiteName& from, const Message& message, Effects& out);
  bool is_for_centre(Now now, const SiteName& from, const Message& message, Effects& out);
  void settle_centre(Now now, Effects& out);
  bool hears_of_hidden_host(Now now, const SiteName& from, const Progress& progress);
  void end_silences_behind_centres(Now now);
  void outer_link(Now now, const SiteName& peer, bool up, Effects& out);
  void outer_greeted(Now now, const SiteName& from, const Hello& hello, Effects& out);

  // Messages, one overload each: a message without one does not compile.
  void on(Now now, const SiteName& from, const Hello& m, Effects& out);
  void on(Now now, const SiteName& from, const Probe& m, Effects& out);
  void on(Now now, const SiteName& from, const ProbeAck& m, Effects& out);
  void on(Now now, const SiteName& from, const IndirectProbe& m, Effects& out);
  void on(Now now, const SiteName& from, const ProbeNack& m, Effects& out);
  void on(Now now, const SiteName& from, const PushPull& m, Effects& out);
  void on(Now now, const SiteName& from, const PushPullAnswer& m, Effects& out);
  void on(Now now, const SiteName& from, const GossipPush& m, Effects& out);
  void on(Now now, const SiteName& from, const TrustSummary& m, Effects& out);
  void on(Now now, const SiteName& from, const TrustNews& m, Effects& out);
  void on(Now now, const SiteName& from, const AskRenewal& m, Effects& out);
  void on(Now now, const SiteName& from, const Inquiry& m, Effects& out);
  void on(Now now, const SiteName& from, const InquiryAnswer& m, Effects& out);
  void on(Now now, const SiteName& from, const CallForBids& m, Effects& out);
  void on(Now now, const SiteName& from, const Bid& m, Effects& out);
  void on(Now now, const SiteName& from, const Decline& m, Effects& out);
  void on(Now now, const SiteName& from, const Release& m, Effects& out);
  void on(Now now, const SiteName& from, const Award& m, Effects& out);
  void on(Now now, const SiteName& from, const Accepted& m, Effects& out);
  void on(Now now, const SiteName& from, const Refused& m, Effects& out);
  void on(Now now, const SiteName& from, const Confirm& m, Effects& out);
  void on(Now now, const SiteName& from, const Progress& m, Effects& out);
  void on(Now now, const SiteName& from, const Finished& m, Effects& out);
  void on(Now now, const SiteName& from, const FinishedAck& m, Effects& out);
  void on(Now now, const SiteName& from, const OutputsAck& m, Effects& out);
  void on(Now now, const SiteName& from, const Revoke& m, Effects& out);
  void on(Now now, const SiteName& from, const Revoked& m, Effects& out);
  void on(Now now, const SiteName& from, const Return& m, Effects& out);
  void on(Now now, const SiteName& from, const ReturnAck& m, Effects& out);
  void on(Now now, const SiteName& from, const Renew& m, Effects& out);
  void on(Now now, const SiteName& from, const Renewed& m, Effects& out);
  void on(Now now, const SiteName& from, const KeepCopies& m, Effects& out);
  void on(Now now, const SiteName& from, const CopiesKept& m, Effects& out);
  void on(Now now, const SiteName& from, const AskCustody& m, Effects& out);
  void on(Now now, const SiteName& from, const CustodyReport& m, Effects& out);
  void on(Now now, const SiteName& from, const AskPayload& m, Effects& out);
  void on(Now now, const SiteName& from, const PayloadTold& m, Effects& out);
  void on(Now now, const SiteName& from, const Charges& m, Effects& out);
  void on(Now now, const SiteName& from, const AskCharges& m, Effects& out);
  void on(Now now, const SiteName& from, const ChargesAck& m, Effects& out);
  void on(Now now, const SiteName& from, const AskSums& m, Effects& out);
  void on(Now now, const SiteName& from, const Sums& m, Effects& out);
  void on(Now now, const SiteName& from, const AskPassages& m, Effects& out);
  void on(Now now, const SiteName& from, const PassagesTold& m, Effects& out);
  bool may_award(const SiteName& from, const AwardTask& task) const;
  void store_believed(Now now, const SiteName& site, const StoreId& store, Effects& out);
  void hear_of_own_jobs(Now now, const SiteName& from, const CustodyReport& m, Effects& out);
  void follow_reports_of_original();
  void open_to_peers(Now now, Effects& out);
  KnownOfRuns known_of_runs();
  void connect_when_ready(Effects& out);

  // controller_links.cpp
  void note_cut(Now now, const SiteName& peer, const Reason& why, Effects& out);
  bool screen(Now now, const SiteName& from, const Message& message, Effects& out);
  void screen_greeting(Now now, const SiteName& from, const Hello& hello, Effects& out);
  void meet_sponsor(const SiteName& from, const Message& message, Effects& out);
  void refuse_second_daemon(Now now, const SiteName& from, const AskCustody& ask, Effects& out);

  bool postpone(const SiteName& from, const Message& message);
  void await_marks(Now now, Effects& out);
  void mark_journal(Now now, Effects& out);
  template <class Step>
  void when_sure(Now now, Effects& out, Step step) {
    marks_.is_in_doubt() ? postponed_.push_back(std::move(step)) : step(now, out);
  }
  void hear_staging(Now now, const StagingEvent& event, Effects& out);

  // What the backend says.
  template <class Event>
  void hear_backend(Now now, const Event& event, Effects& out) {
    host_.step(now, event, out);
  }
  void hear_backend(Now now, const StrayRunsStopped& event, Effects& out);
  void hear_backend(Now now, const RunFound& event, Effects& out);
  void hear_backend(Now now, const LoadReported& load, Effects& out);
  void hear_backend(Now now, const JobTried& trial, Effects& out);
  void hear_backend(Now, const UnitsFreed& event, Effects&) { queue_.free_units(event.run); }
  void hear_backend(Now now, const FencedOut& event, Effects& out);

  // What membership noticed.
  void hear_membership(Now now, Effects& out);
  void heard(Now now, const MemberChanged& event, Effects& out);
  void heard(Now now, const RecordLearned& event, Effects& out);
  void heard(Now now, const DigestLearned& event, Effects& out);
  void heard(Now now, const LinkChanged& event, Effects& out);
  void heard(Now now, const IsolationChanged& event, Effects& out);
  void heard(Now now, const PeerMisbehaved& event, Effects& out);

  // What users ask.
  void ask(Now now, Ticket ticket, const Caller& caller, const SubmitJobs& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const QuoteJob& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const ListJobs& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const GetJob& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const WhyJob& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const ActOnJob& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const ActOnJobs& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const ListSites& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const GetStatus& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const ActOnSite& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const GetFigures& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const ListNodes& call, Effects& out);
  ApiReply act_on_job(Now now, const Caller& caller, const ActOnJob& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const TestPolicy& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const TrustCall& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const BillingCall& call, Effects& out);
  void ask(Now now, Ticket ticket, const Caller& caller, const GetShares& call, Effects& out);

  TrustService::Site for_trust();

  // A leave that was accepted. Nothing refuses it any more.
  struct Leaving {
    // What it waits for: the ends of cancelled guests, the last bills, and after the leave the end of its links.
    enum class Phase : std::uint8_t { guests, bills, farewell };

    Phase phase = Phase::guests;
    std::vector<Ticket> tickets;  // of all calls that wait for it
    Caller caller;
    Instant began;
    Instant until;  // when it goes on, even if what it waits for has not happened
  };
  std::optional<Leaving> leaving_;
  Status may_leave(Now now, const LeaveFederation& call) const;
  Status has_delivered_results(const LeaveFederation& call) const;
  void cancel_guests_to_leave(Now now, const Caller& caller, const std::string& reason, Effects& out);
  bool has_reported_guests(Duration waited) const;
  void close_accounts(Now now, Leaving& leaving, Effects& out);
  void begin_to_leave(Now now, Ticket ticket, const Caller& caller, const LeaveFederation& call, Effects& out);
  void leave_once_settled(Now now, Effects& out);

  std::unique_ptr<Billing> make_billing();
  void take_award(Now now, const SiteName& from, AwardTask task, Effects& out);
  void wake_funded_jobs(Now now, Effects& out);

  bool is_read_only() const { return !condition_.read_only.empty(); }
  void call_read_only(Now now, Ticket ticket, const Caller& caller, const ApiCall& call, Effects& out);

  void restore(Now now, StoredState stored, Effects& out);
  void follow_maintenance(Now now);
  void follow_offer(Now now, const LoadReported::Offer& offer);
  void follow_files_links(Now now, Effects& out);
  ClosedPort closed_port(Now now, const SiteName& site, bool is_stalled) const;

  // Settling.
  void settle(Now now, Effects& out, bool is_gossip = false);
  void tick_work(Now now, Effects& out);
  void job_changed(Now now, const JobId& id, Effects& out);
  void add_queue_facts(Now now, Effects& out);
  void publish_digest(Now now, Effects& out);
  void settle_sandbox_label();
  void count_under_policy(Now now);
  static void merge_awards(Effects& out);
  SiteRecord plain_record() const;
  SiteRecord own_record() const;
};

}  // namespace hansa
