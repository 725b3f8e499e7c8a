// What the handoff keeps on disk: small records, each rewritten whole when it changes.
//
// The journal holds the state, not the history: after a restart the brain is what these records say, and nothing else.
// Payloads (script, environment, files) are written once beside them. docs/contributors/decisions/0002-state-records.md
// says why this is not an event log.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/job.hpp"
#include "hansa/types/money.hpp"
#include "hansa/types/one_of.hpp"
#include "hansa/types/site.hpp"
#include "hansa/types/words.hpp"

namespace hansa {

// --- The origin's side ----------------------------------------------------------------------------------------------

// Placed nowhere: no epoch is alive.
struct Pending {
  HANSA_FIELDS()
  bool operator==(const Pending&) const = default;
};

// An award is on its way to `host`; left at will.
struct Awarding {
  SiteName host;
  StoreId host_store;
  BidId bid;

  HANSA_FIELDS(host, host_store, bid)
  bool operator==(const Awarding&) const = default;
};

enum class Wish : std::uint8_t { none, move, revoke };  // move: only if the run has not started

// The run is the host's: given up only on its answer, a human's word, or a lease run out.
struct Delegated {
  SiteName host;
  StoreId host_store;
  BidId bid;
  Wish wish = Wish::none;
  bool started = false;   // the host said that it runs
  WallTime started_at{};  // by this site's clock; unknown after an upgrade or a restore, until the host says it again

  HANSA_FIELDS(host, host_store, bid, wish, started, appended_group, started_at)
  bool operator==(const Delegated&) const = default;
};

// Never changes again, but for `outputs_home`, and for results that turn out to be missing on their way.
struct Ended {
  SiteName host;  // empty when it never ran
  Shared<Outcome> outcome;
  bool outputs_home = true;

  HANSA_FIELDS(host, outcome, outputs_home)
  bool operator==(const Ended&) const = default;
};

using JobState = std::variant<Pending, Awarding, Delegated, Ended>;

// What a job can go on from. While the state of a run that died is on its way home, the job is not placed.
struct Checkpoint {
  Epoch epoch;  // awaited: of the run that wrote it
  SiteName host;
  ContentHash outputs;                // awaited of a host that names no state: the manifest of all that the run left
  CheckpointState state;              // awaited
  CheckpointSource copy;              // the last whole state that came here; the job's inputs hold it
  std::vector<ContentHash> copied;    // its list
  CheckpointSource resumed;           // what the last run went on from
  StatedReason problem;               // why that run's state could not be used, or no newer one
  std::uint64_t submitted_bytes = 0;  // the request's bundle_bytes as submitted, once a copy changed them
  Epoch warned{};                     // the last run for which the user was told that no copy succeeds

  bool awaited() const { return !outputs.is_zero() || state.exists(); }
  void stop_waiting() {
    outputs = {};
    state = {};
  }

  HANSA_FIELDS(epoch, host, outputs, state, copy, copied, resumed, problem.sentence, submitted_bytes, appended_group,
               problem.coded, appended_group, warned)
  bool operator==(const Checkpoint&) const = default;
};

// Why an object store last kept a host from fetching the job's linked data set.
struct StoreComplaint {
  SiteName host;
  std::string code;
  std::uint32_t times = 0;  // in a row

  HANSA_FIELDS(host, code, times)
  bool operator==(const StoreComplaint&) const = default;
};

// What runs left after which their job was placed again. While files are awaited, the job is not placed.
struct EarlierRuns {
  bool requeue_wished = false;  // the current run becomes one of them, however it ends
  bool own_copy = false;        // one may have changed the folder: a task no longer shares its array's copy
  Epoch epoch;                  // of the last one that left files
  SiteName host;
  ContentHash outputs;  // awaited
  MissingResults missing;
  std::uint64_t conflicts = 0;
  Rare<Reason> remark;
  bool save_given_up = false;  // later jobs do not wait for the workspace of its last run
  Rare<MissedFiles> missed{};  // by the last run that missed any, which may be the current one
  Rare<StoreComplaint> complaint{};

  bool awaited() const { return !outputs.is_zero(); }

  HANSA_FIELDS(requeue_wished, own_copy, epoch, host, outputs, missing, conflicts, remark, appended_group,
               save_given_up, appended_group, missed, appended_group, complaint)
  bool operator==(const EarlierRuns&) const = default;
};

// An epoch that was given up, whose host must still say that it does not run there.
struct Duty {
  Epoch epoch;
  SiteName host;
  StoreId host_store;
  BidId bid;
  bool by_word = false;  // given up by a human's word: it may have been alive, and beside its successor

  HANSA_FIELDS(epoch, host, host_store, bid, by_word)
  bool operator==(const Duty&) const = default;
};

// A run from before this site was restored. Its host, its files and its charge know the job by the store of that time.
struct FormerRun {
  StoreId store;
  Epoch epoch;              // 0: only the job is from then
  bool is_lost = false;     // the job is newer than the backup, so its script is gone
  bool is_hearsay = false;  // and only peers tell of it: it has none of its user's rights

  HANSA_FIELDS(store, epoch, is_lost, is_hearsay)
  bool operator==(const FormerRun&) const = default;
};

struct JobRecord {
  JobId id;
  Epoch epoch;  // the last one used
  JobState state;
  bool cancel_wished = false;
  bool held = false;
  bool folder_read = false;      // its payload names the files of its submission folder
  bool accepts_results = false;  // released, though results that it waited for are missing or in conflict
  std::uint32_t kept_since = 0;  // once ended: a stamp of its origin's Uptime
  StatedReason reason;           // why it waits, or what became of it
  WallTime submitted;
  std::vector<Duty> duties;
  Shared<JobRequest> request;
  Rare<std::string> idempotency_key;
  Rare<ArraySpec> array;        // the tasks not yet split off, when this is the record of a waiting array
  Rare<Checkpoint> checkpoint;  // once a run left one
  Rare<EarlierRuns> earlier{};
  Rare<FormerRun> former{};

  HANSA_FIELDS(id, epoch, state, cancel_wished, held, reason.sentence, submitted, duties, request, idempotency_key,
               array, checkpoint, appended_group, folder_read, appended_group, reason.coded, appended_group,
               accepts_results, earlier, appended_group, former, appended_group, kept_since)
  bool operator==(const JobRecord&) const = default;
};

inline RunKey run_key(const JobRecord& job, Epoch epoch) {
  const bool is_former = epoch.value > 0 && epoch == job.former->epoch;
  return {.job = {is_former ? job.former->store : job.id.store, job.id.number, job.id.task}, .epoch = epoch};
}
// Of its last run.
inline RunKey run_key(const JobRecord& job) {
  return run_key(job, job.epoch);
}

// --- The host's side ------------------------------------------------------------------------------------------------

enum class RunState : std::uint8_t {
  accepted,   // on disk, not confirmed: may not start
  confirmed,  // may start
  started,    // its wrapper holds the start claim
  revoked,    // never started and never will
  returned,   // given back
  finished,
};

// There are as many as jobs that wait: what is small stands together, which saves a tenth of each.
struct RunRecord {
  RunKey key;
  SiteName origin;
  RunState state = RunState::accepted;
  bool stopping = false;      // being stopped, to end as `outcome` or `returned` say: nothing is said yet
  bool answered = false;      // the origin acknowledged the end; or nobody waits for an answer
  bool outputs_kept = false;  // outputs wait to be pulled
  bool forgotten = false;     // the operator holds its origin for lost: it goes by time, answered or not
  bool spared = false;        // a daemon whose journal was lost has started it
  bool unconfirmed = false;   // spared, and its origin has not confirmed it anew
  ReturnReason return_reason = ReturnReason::drained;
  Shared<JobRequest> request;
  Rare<Allocation> allocation;  // once started
  Rare<Outcome> outcome;        // once finished
  StatedReason text;            // why it is stopped or given back
  WallTime accepted_at;
  Rare<BootId> lease_boot;  // the deadline below counts in this boot only
  Instant lease_until = end_of_time;
  Shared<Agreement> agreement;
  std::uint32_t kept_since = 0;  // once over: a stamp of its host's Uptime

  HANSA_FIELDS(key, origin, state, stopping, answered, outputs_kept, request, allocation, outcome, return_reason,
               text.sentence, accepted_at, lease_boot, lease_until, forgotten, appended_group, text.coded,
               appended_group, agreement, appended_group, spared, unconfirmed, appended_group, kept_since)
  bool operator==(const RunRecord&) const = default;
};

// --- What is kept for others ----------------------------------------------------------------------------------------

// What another origin last said of one of its jobs, and when that came here. Decides nothing.
struct JobCopy {
  SiteName origin;
  WallTime as_of;
  JobRecord record;

  HANSA_FIELDS(origin, as_of, record)
  bool operator==(const JobCopy&) const = default;
};

// --- What the brain asks the store to write -------------------------------------------------------------------------

struct PutJob {
  JobRecord record;
  bool operator==(const PutJob&) const = default;
};
struct PutJobPayload {
  JobId job;
  EncodedPayload payload;
  bool operator==(const PutJobPayload&) const = default;
};
struct DropJob {  // with its payload and notes
  JobId job;
  bool operator==(const DropJob&) const = default;
};
struct PutRun {
  RunRecord record;
  bool operator==(const PutRun&) const = default;
};
struct PutRunPayload {
  RunKey run;
  EncodedPayload payload;
  bool operator==(const PutRunPayload&) const = default;
};
struct DropRun {  // with its payload
  RunKey run;
  bool operator==(const DropRun&) const = default;
};
// What `hansa why` shows: how the last choice for this job was made. JSON text.
struct PutNote {
  JobId job;
  std::string text;
  bool operator==(const PutNote&) const = default;
};
// Small facts by name: the next job number, this site's incarnation.
struct PutFact {
  std::string name;
  std::uint64_t value = 0;
  bool operator==(const PutFact&) const = default;
};

struct PutCopy {
  JobCopy copy;
  bool operator==(const PutCopy&) const = default;
};
struct DropCopy {
  JobId job;
  bool operator==(const DropCopy&) const = default;
};

// A small value by its name: what this site knows of trust, for one. Empty bytes remove it.
struct PutDocument {
  std::string name;
  std::string bytes;
  bool operator==(const PutDocument&) const = default;
};

struct ChargeRow;  // charges.hpp
// Never changed or dropped.
struct PutCharge {
  std::shared_ptr<const ChargeRow> row;
  bool operator==(const PutCharge&) const = default;
};

#define HANSA_STORE_RECORDS                                                                                         \
  PutJob, PutJobPayload, DropJob, PutRun, PutRunPayload, DropRun, PutNote, PutFact, PutCopy, DropCopy, PutDocument, \
      PutCharge

using StoreRecord = OneOf<HANSA_STORE_RECORDS>;

}  // namespace hansa
