// What users may ask of a site, and what they are told. The gateway turns HTTP into these and back (docs: GET /v1).
//
// Calls are answered exactly once, in any order. A submission is answered only when it is on disk.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "hansa/policy.hpp"
#include "hansa/types/closed_port.hpp"
#include "hansa/types/feature_choices.hpp"
#include "hansa/types/guests/denial.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/job.hpp"
#include "hansa/types/job_selector.hpp"
#include "hansa/types/maintenance.hpp"
#include "hansa/types/money.hpp"
#include "hansa/types/nodes.hpp"
#include "hansa/types/offer_figures.hpp"
#include "hansa/types/one_of.hpp"
#include "hansa/types/reason.hpp"
#include "hansa/types/records.hpp"
#include "hansa/types/reputation.hpp"
#include "hansa/types/result.hpp"
#include "hansa/types/shares.hpp"
#include "hansa/types/site.hpp"
#include "hansa/types/time.hpp"
#include "hansa/types/trust.hpp"

namespace hansa {

using Ticket = Counter<struct TicketTag>;

// A token's user and a local user may have the same name and be two people.
enum class UserKind : std::uint8_t {
  local,     // by the word of the kernel, or a token that root gave the account of its name
  token,     // any other token, while no local account has its name
  namesake,  // any other token, while one has
  by_name,   // the operator says that one name is one person here
};

// Of a person of the platform (platform_user.hpp). A newcomer has no approved organisation.
enum class OrgRole : std::uint8_t { none, newcomer, member, administrator };

// Who asks. Operators may act on everybody's jobs; readers only look.
struct Caller {
  std::string user;
  bool is_operator = false;
  bool reads_only = false;
  std::string token;        // the id of the token that was shown; empty: the kernel's word, or the site's own token
  bool asks_alone = false;  // nobody else has asked since this connection did: no other waits while it is served
  std::string account{};    // the caller's local account, by the word of the kernel or of root; empty: none
  // A run that is not under that account asks for its user. Of the account it may use only its own job's folder.
  std::optional<Shared<JobHome>> confined_to{};
  JobId job{};  // whose run asks; number 0: no run does
  UserKind kind = UserKind::local;
  bool family_only = false;  // that run speaks for itself, its array and what it submitted
  bool sees_others = true;   // jobs that are not its own
  OrgRole org_role = OrgRole::none;
  bool is_suspended = false;  // a platform user, or its job, that may start and upload nothing
};

// --- Calls ----------------------------------------------------------------------------------------------------------

// Whether a job may leave its own site. automatic: unless something speaks against it.
enum class TravelWish : std::uint8_t { automatic, always, never };

// What a script seems to need of its host. Each narrows the choice of sites only while one is left that fits the job.
struct ScriptNeeds {
  std::vector<std::string> modules;
  bool pmi = false;                // srun starts an MPI program
  std::vector<std::string> paths;  // absolute ones of the home site
  bool home = false;               // no other site will do
  FeatureChoices features = {};
  TravelWish travel = TravelWish::automatic;    // as its user said
  std::vector<std::string> host_labels = {};    // of any other site (site_abilities.hpp)
  std::vector<std::string> architectures = {};  // of its programs; empty: any
  std::string finding = {};                     // what ties it to its home, as words that follow "the job": "uses dask"
  bool strict = false;                          // refuse the job if no site that fits it has what `finding` names
  std::vector<std::string> programs = {};       // of the system, which it calls
  bool lacks_evidence = false;                  // nobody knows what one of its programs uses: it stays if it fits here
  bool host_software = false;                   // it must not run in this site's published system
  std::vector<std::string> published_paths = {};  // those of `paths` that the job's system holds
  std::vector<std::string> provisions = {};       // become those of its wishes if it fits here
  MissRules misses = {};                          // as its user has agreed
};

struct Submission {
  Shared<JobRequest> request;
  EncodedPayload payload;
  ArraySpec array;  // empty: a single job
  bool held = false;
  bool names_time_limit = true;  // else the request's is a default, for which a pool of this site may have another
  std::string idempotency_key;   // the same key again answers with the same job; empty: none
  ScriptNeeds needs = {};
  Rare<Checkpoint> checkpoint{};  // of an ended job, from which this one goes on
};

struct SubmitJobs {
  std::vector<Submission> jobs;  // all or none
};
// Which sites would take it, when and at what price; nothing is submitted or reserved.
struct QuoteJob {
  Shared<JobRequest> request;
  ScriptNeeds needs = {};
};
// attention: lost and failed jobs, then running, waiting and ended ones; the newest first among each.
enum class JobOrder : std::uint8_t { number, newest, oldest, attention };
struct ListJobs {
  JobSelector selector{};
  std::uint32_t limit = 1000;
  // For paging: job numbers above this one, and when a task is given, the tasks of this one above that.
  std::uint64_t after = 0;
  std::optional<std::int32_t> after_task{};
  JobOrder order = JobOrder::number;
  std::uint64_t offset = 0;
  bool counts = true;  // else the search may stop at the end of the page, and the list's `total` means nothing

  bool reaches(const JobId& id) const {
    return id.number > after || (id.number == after && after_task && id.task > *after_task);
  }
};
struct GetJob {
  JobName job;
  Duration wait{0};  // answer when the job is final with its outputs home, or after this long
};
struct WhyJob {
  JobName job;
};
enum class JobAct : std::uint8_t { cancel, hold, release, rerun, requeue, update };
constexpr std::string_view to_word(JobAct act) {
  constexpr std::string_view words[] = {"cancel", "hold", "release", "rerun", "requeue", "update"};
  return words[static_cast<std::size_t>(act)];
}
// Name and comment can change at any time, the others while the job is held.
struct JobChange {
  std::optional<std::string> name;
  std::optional<std::string> comment;
  std::optional<Duration> time_limit;
  std::optional<std::vector<std::string>> pools;
  std::optional<std::vector<Dependency>> dependencies;
  std::optional<Duration> begin_in;  // from now
  std::optional<Amount> run_cost_max;
  // These two change only a service (service.hpp), and nothing else changes with them.
  std::optional<std::uint32_t> replicas;
  std::optional<std::vector<SiteName>> new_replica_avoids;  // one more replica starts, at none of these sites

  bool needs_hold() const { return time_limit || pools || dependencies || begin_in || run_cost_max; }
};
// Answered by Acknowledged; rerun of a job that has ended by Submitted: that makes a new one.
// The inputs with which a new job goes on where an ended one stopped.
struct Continuation {
  EncodedPayload payload;
  std::uint64_t bundle_bytes = 0;
  CheckpointSource checkpoint;
};
struct ActOnJob {
  JobAct act = JobAct::cancel;
  JobName job;
  std::string idempotency_key;  // of the new job
  EncodedPayload payload;       // the ended job's; whoever hands the call to the brain reads it from the store
  // cancel: only in these states; of an array, the tasks that are in them. Empty: in any.
  std::vector<std::string> states;
  Shared<JobChange> change{};
  std::string reason{};                        // cancel: an operator's words for the job's user
  bool spares_tasks = false;                   // cancel: of an array, only the tasks that still wait in it
  bool continues = false;                      // rerun: an ended job goes on from what it has saved
  std::optional<Continuation> continuation{};  // attached with the payload, if the job has saved something
};
// Cancels, holds or releases each selected job as ActOnJob does, all in one step. Answered by ActsDone. A selector
// that is left as it is constructed selects nothing.
struct ActOnJobs {
  JobAct act = JobAct::cancel;
  JobSelector selector{};
  std::string reason{};
};
struct ListSites {};
struct GetStatus {};
struct GetFigures {};
enum class SiteAct : std::uint8_t { drain, resume, forget, adopt, entrust, reclaim };
constexpr std::string_view to_word(SiteAct act) {
  constexpr std::string_view words[] = {"drain", "resume", "forget", "adopt", "entrust", "reclaim"};
  return words[static_cast<std::size_t>(act)];
}
// drain and resume concern this site; forget another one that its operator holds for dead, answered by Forgotten;
// adopt makes this site the custodian of another, entrust hands what it has of a lost one's jobs to its custodian.
struct ActOnSite {
  SiteAct act = SiteAct::drain;
  SiteName site;
  bool even_if_alive = false;
  SiteName custodian;
  Maintenance maintenance;  // drain: when and why; without times at once, and until it is resumed
  std::string pool{};       // reclaim, answered by Reclaimed
  Duration pause{0};        // reclaim: of lending, once the pool is free; 0 ends the pause
};

// --- Trust. All but ShowTrust are for operators; Enrol comes from the enrolment desk, on a stranger's behalf.

struct CreateFederation {
  std::string name;
};
struct Invite {
  SiteName site;       // empty: whatever the newcomer calls itself
  std::string region;  // the newcomer's must lie within it
  SponsorRight sponsor;
  Duration valid{0};
  std::vector<std::string> endpoints;  // of the enrolment desk; filled in by the daemon
};
struct WithdrawInvitation {
  InvitationId invitation;
};
struct JoinFederation {
  std::string line;
};
struct TakeAdmission {
  InvitationLine line;
  Enrolled answer;
};
struct Enrol {
  SignedEnrolment request;
};
struct LeaveFederation {
  bool at_once = false;         // runs and jobs that are still about are left to their fate
  bool cancels_guests = false;  // those that run here, once nothing else can refuse the leave
  std::string reason{};         // for the users of those guests
};
struct BanSite {
  SiteName site;
  bool lift = false;
};
struct EvictSite {
  SiteName site;
  bool subtree = false;
  bool withdraw = false;  // only take back that this site admitted it
  std::string reason;
};
struct NameSponsor {
  SiteName site;
};
struct ShowTrust {};
struct AnnounceTransportKey {
  TransportKey key;
};
struct RotateTransportKey {};
struct CheckSite {
  SiteName site;
};
using TrustCall =
    std::variant<CreateFederation, Invite, WithdrawInvitation, JoinFederation, TakeAdmission, Enrol, LeaveFederation,
                 BanSite, EvictSite, ShowTrust, AnnounceTransportKey, RotateTransportKey, CheckSite, NameSponsor>;

// What policy says of a guest's job: the one in force, or a draft of another; nothing is held.
struct TestPolicy {
  std::shared_ptr<const Policy> draft;  // null: the one in force
  SiteName origin;                      // this site itself: where may a job of the own user go?
  std::string region;                   // of the origin; empty: as known here
  Shared<JobRequest> request;
  WallTime at;  // 0: now
};

// Budgets and bills: billing_api.hpp.
struct BillingRequest;
struct BillingReport;
struct BillingCall {
  std::shared_ptr<const BillingRequest> request;
};
struct BillingAnswer {
  std::shared_ptr<const BillingReport> report;
};

#define HANSA_API_CALLS                                                                                             \
  SubmitJobs, QuoteJob, ListJobs, GetJob, WhyJob, ActOnJob, ListSites, GetStatus, ActOnSite, GetFigures, TrustCall, \
      TestPolicy, BillingCall, GetShares, ListNodes, ActOnJobs

using ApiCall = OneOf<HANSA_API_CALLS>;

// --- Answers --------------------------------------------------------------------------------------------------------

struct Submitted {
  std::vector<JobId> jobs;
  Duration time_limit{0};        // of the last of them, if it named none
  Shared<JobRequest> request{};  // of the last of them, as it was accepted
  std::vector<Reason> budget_warnings{};
  Reason deadline_warning{};
  Reason host_warning{};        // some sites that may run the job can't do all that it asks for
  bool could_continue = false;  // a rerun starts from the beginning, although its job has saved something
};

struct QuoteLine {
  SiteName site;
  bool offers = false;
  Reason reason;  // of a decline, or of silence
  std::string pool;
  std::string model;
  Duration start{0};  // from now, transfer included
  double price_per_hour = 0;
  double tflops = 0;
  bool chosen = false;
  Terms terms{};
  std::optional<Duration> time_covered{};  // the longest time limit that the budget and --max-cost cover there
  OfferFigures figures{};
  std::uint32_t rank = 0;              // 1: placement takes it first; 0: no offer
  Amount voucher_part{};               // of the most that it can cost
  std::uint64_t usual_memory_mib = 0;  // on each node, for a job that names none; 0: no limit
};
struct Quote {
  std::vector<QuoteLine> lines;
  std::string budget{};                 // that would pay; empty: none
  Money available{};                    // of that budget
  std::optional<Amount> max_cost{};     // what the job's --max-cost, and those of its ancestors, leave it
  std::string_view ranked_by = "time";  // or "cost", or "co2"
};

// One row of `hansa queue`, and the whole of `hansa job`. State and reason show as Slurm's words
// (docs/users/job-states.md).
struct JobView {
  JobId id;
  std::string id_text;
  std::string name;
  std::string user;
  std::string state;
  Reason reason;
  SiteName origin;
  SiteName host;               // empty: nowhere yet
  bool host_is_final = false;  // the run is there for good, rather than queued and movable
  std::string where;           // pool and nodes at the host
  std::string resources;       // in words
  Duration time_limit{0};
  std::uint64_t epoch = 0;
  WallTime submitted;
  WallTime started;
  WallTime ended;
  WallTime expected_start;
  Duration age{0};   // of what is known about a remote run
  WallTime since;    // of the state, as far as this daemon knows
  Reason next;       // what will happen next
  SiteName copy_at;  // who tells of it from a copy, when that is not its origin; `age` is then the copy's
  bool outputs_home = false;
  std::optional<Outcome> outcome;  // once final
  std::uint32_t array_tasks_waiting = 0;
  std::string array_waiting;       // which: "5-100%10"
  std::uint64_t staged_bytes = 0;  // of its inputs, at the host by now; while they travel
  Rare<Checkpoint> checkpoint;
  Shared<JobRequest> request;
  std::string machines{};                                  // host names, of a single job that runs at its home
  std::map<std::string_view, std::size_t> array_counts{};  // tasks by state, of an array as a whole
  std::uint32_t array_tasks_held = 0;
  Reason queue{};                  // what the order of its host's queue does with it
  Rare<JobCost> cost{};            // none where no money is involved
  bool host_cannot_merge = false;  // its folder is at a host of an older release
  WallTime results_kept_until{};   // at least; of an array, those of its first task
  std::string blocked_by{};  // the job whose dependency can never be met: itself, a task, or one that it waits for
  Rare<MissedFiles> missed{};
  std::optional<std::string> region_behind{};  // where the job is, if `host` is a centre; empty while that is unknown
};
struct JobList {
  std::vector<JobView> jobs;
  std::uint64_t total = 0;  // before the limit
};
// How the last choice was made. JSON, as noted when it was made.
struct Why {
  JobView job;
  std::string note;
};

struct SiteView {
  SignedRecord record;
  MemberState state = MemberState::alive;
  bool self = false;
  bool connected = false;
  bool draining = false;
  Maintenance drain;                      // as in SiteStatus, of this site itself: others tell only that they drain
  std::vector<Maintenance> windows;       // likewise
  std::optional<ClosedPort> closed_port;  // connected, but no files can travel
  Duration rtt{0};                        // measured; 0: unknown
  Duration age{0};                        // of the digest
  std::vector<PoolDigest> pools;
  bool lacks_link = false;  // alive, but only other sites reach it
  std::optional<std::vector<WaitingUnits>> waiting{};
  bool is_outer = false;                    // the centre of another federation; only a centre has such peers
  std::optional<PassedRunCounts> passed{};  // of a centre
};
struct SiteList {
  std::vector<SiteView> sites;
  std::vector<SiteName> not_heard;  // known by name and key, but nothing has come from them yet
  bool expects_news = false;  // peers were added a moment ago, as at the start, and not all have said what they have
};

// What is wrong, with what an operator can do.
struct SiteProblem {
  Reason what;
  WallTime since;           // as far as this daemon knows
  bool is_warning = false;  // this site itself works
};
struct SiteStatus {
  SiteName site;
  std::string region;
  StoreId store;
  std::string version;
  std::string backend;
  std::string limits;                     // how resources are limited here
  std::vector<Reason> not_enforced = {};  // of the isolation of jobs
  std::vector<GuestDenial> denials = {};
  bool ready = false;
  bool degraded = false;
  std::string problem;  // what is degraded and why
  bool draining = false;
  Maintenance drain;                 // while it drains: since when, why, and when it takes jobs again
  std::vector<Maintenance> windows;  // that are not over, the next one first; a drain with an end is among them
  std::uint64_t jobs_pending = 0;
  std::uint64_t jobs_running = 0;  // of this origin, anywhere
  std::uint64_t runs_here = 0;
  std::uint64_t runs_queued_here = 0;
  std::uint64_t disk_free_bytes = 0;
  std::uint64_t sites_connected = 0;
  std::uint64_t sites_known = 0;      // other ones that may connect
  std::vector<SiteProblem> problems;  // the worst first
  WallTime last_backup = {};          // the newest in backup.folder

  bool is_well() const { return problems.empty() || problems.front().is_warning; }
};
// What a site counts, for /metrics. Keys are few and known beforehand; counts are of this daemon's life.
struct SiteFigures {
  using Counts = std::map<std::string, std::uint64_t>;

  SiteStatus status;
  Counts jobs;   // of this origin, by state as users see it; ended ones while they are remembered
  Counts runs;   // here, whosever: waiting, active, over
  Counts sites;  // others, by state: alive, suspect, failed, left
  std::uint64_t sites_connected = 0;
  std::uint64_t sites_without_files = 0;  // of them, those that no files can travel to and from
  Counts messages_sent;                   // between sites, by name: "Bid"
  Counts messages_received;
  Duration longest_wait{0};               // of a pending job that is free to start, of this origin or a guest here
  std::uint64_t results_undelivered = 0;  // that ended here, and their origins have not acknowledged
  Duration results_oldest{0};             // of them
  WallTime membership_expires;            // of this site in its federation
  Counts events;                          // by kind, as /v1/events shows them: "job_submitted"
  Counts jobs_ended;                      // by final state: "COMPLETED"
  std::vector<FailureStreak> failures{};  // at places that still take jobs
  std::uint64_t holders = 0;              // the members that keep this site's copies, and acknowledge them
  std::uint64_t holders_wanted = 0;       // two, or the number of other members if that is less
};
struct LoadSample {
  WallTime at;
  std::uint64_t accelerators_busy = 0;
  std::uint64_t cores_busy = 0;  // of pools without accelerators
  std::uint64_t waiting = 0;     // jobs of this origin
};
struct Acknowledged {
  std::vector<Reason> still_waits{};  // after a release: all that still keeps the job from being placed
  Maintenance cancelled_window{};     // after a resume of a site that was not drained
};
// One line for each selected job, and for each name that means no job.
struct ActsDone {
  struct Line {
    JobName job;
    Result<Acknowledged> result;
  };
  std::vector<Line> lines;
};
// What became of what was shared with a site that was declared dead.
struct Forgotten {
  std::uint64_t jobs_given_up = 0;       // of this origin, placed again or cancelled
  std::uint64_t runs_perhaps_alive = 0;  // of them, those that may have started there
  std::uint64_t runs_let_go = 0;         // here for that origin, whose records now go by time
  bool may_return = true;                // it is known still: what was given up there is a duty until it answers
};
struct Reclaimed {
  std::uint64_t runs = 0;
  WallTime free_at{};  // of them
  WallTime lends_at{};
};

struct InvitationMade {
  InvitationLine line;
  std::string text;  // the line as it is pasted; filled in by the daemon
};
struct TrustedSite {
  SiteName site;
  std::string standing;  // "member", "configured", "expired", "left", "withdrawn", "evicted", "name taken", "banned"
  IdentityKey identity;
  SiteName sponsor;  // who vouched; the site itself for a founder, empty for a configured one
  bool founder = false;
  bool self = false;
  bool banned = false;  // here
  SponsorRight right;
  std::string region;
  WallTime since;
  WallTime expires;
  std::uint32_t votes_against = 0;
  std::uint32_t votes_needed = 0;
  PromiseCounts promises;      // kept and broken to this site, of late
  Duration expected_delay{0};  // what a promise of it costs this site on average
  std::uint32_t sponsor_votes = 0;
  std::uint32_t sponsor_votes_needed = 0;
};
struct TrustView {
  std::string federation_name;
  FederationId federation;
  std::string standing;  // of this site
  std::vector<TrustedSite> sites;
  std::vector<Invitation> invitations;
};
// What a daemon knows of the way to another site, link by link of the chain.
struct SiteCheck {
  SiteName site;
  std::string failed;                  // the first link that is broken, in one word; empty: none
  std::string text;                    // one line
  std::vector<std::string> endpoints;  // that were tried in vain
  Duration rtt{0};
  Duration clock_ahead{0};  // theirs before ours
  Reason cause = {};        // why the step `failed` did, where that has a code
};

// Of one pool here, for a guest; of one other site, for a job of the own user.
struct PolicyLine {
  std::string place;
  bool accepted = false;
  std::string rule;
  Reason why;
  double price_per_hour = 0;  // of the whole job there
  std::uint64_t units = 0;
  std::uint64_t units_of_guests = 0;  // that guests have there already
};
struct PolicyAnswer {
  bool accepted = false;  // somewhere
  std::string account;    // that the run would belong to; empty: that of all other jobs
  std::vector<PolicyLine> lines;
};

#define HANSA_API_ANSWERS                                                                                         \
  Submitted, Quote, JobList, JobView, Why, SiteList, SiteStatus, Acknowledged, SiteFigures, Forgotten, Reclaimed, \
      InvitationMade, TrustView, Enrolled, SiteCheck, PolicyAnswer, BillingAnswer, ShareList, NodeList, ActsDone

using ApiAnswer = OneOf<HANSA_API_ANSWERS>;
using ApiReply = Result<ApiAnswer>;

// --- What people watch ----------------------------------------------------------------------------------------------

// One thing that happened, as /v1/events streams it. `kind` is one of: job_submitted, job_placed, job_started,
// job_finished, job_moved, job_given_up, run_accepted, run_ended, run_overlap, site_alive, site_suspect, site_failed,
// site_left, site_removed, site_forgotten, maintenance_began, maintenance_ended, files_port_closed,
// budget_low, charge_objected, charges_forked, bill_changed, job_blocked, files_port_open, run_reclaimed,
// files_stalled.
struct FederationEvent {
  std::string kind;
  WallTime at;
  std::string job;  // "wujiang-1042"
  SiteName site;    // whom it concerns: the host, the member
  std::string text;
  std::string user{};      // of a job of this site
  Shared<JobHome> home{};  // likewise
};

// --- Files and logs -------------------------------------------------------------------------------------------------

// What an ended job left at home, and what its user calls the streams among it.
struct JobOutputs {
  Manifest manifest;
  std::string stdout_path;  // as in JobPayload
  std::string stderr_path;
  Manifest deleted{};  // files of its submission folder, while they are kept
  Manifest sent{};     // its inputs, if its user's command merges the results
};

// A job that has not ended has no final outputs. Its latest ones are what its earlier runs left.
enum class OutputsWish : std::uint8_t { final, latest };

struct LogWish {
  bool is_stderr = false;
  bool of_all_runs = false;              // one after the other; else of the current run
  std::uint32_t bytes_max = 256u << 10;  // of the piece
};

struct LogPiece {
  std::uint64_t offset = 0;
  std::string bytes;
  bool complete = false;
};

class ApiHandler {
 public:
  virtual ~ApiHandler() = default;

  // All may be called from the gateway's thread, return at once and answer from any thread.
  virtual void call(const Caller& caller, ApiCall call, std::function<void(ApiReply)> answer) = 0;

  virtual void read_log(const Caller& caller, const JobName& job, LogWish log, std::uint64_t offset, Duration wait,
                        std::function<void(Result<LogPiece>)> answer) = 0;
  virtual void output_manifest(const Caller& caller, const JobName& job, OutputsWish wish,
                               std::function<void(Result<JobOutputs>)> answer) = 0;
  // Chunks of bundles: zstd frames named by the hash of their uncompressed bytes.
  virtual void missing_chunks(const Caller& caller, std::vector<ContentHash> hashes,
                              std::function<void(Result<std::vector<ContentHash>>)> answer) = 0;
  virtual void put_chunk(const Caller& caller, const ContentHash& hash, std::string zstd,
                         std::function<void(Status)> answer) = 0;
  virtual void get_output_chunk(const Caller& caller, const JobName& job, const ContentHash& hash,
                                std::function<void(Result<std::string>)> answer) = 0;
  // Prometheus text of what is counted beside SiteFigures: transport, journal. Returns at once.
  virtual std::string metrics() = 0;
};

}  // namespace hansa
