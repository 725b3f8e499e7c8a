// Passage: all that a centre keeps of one run. It binds the run as its origin names it to one host, for good.
//
// Here "origin" and "host" are the centre's two neighbours on the run's way. Either may be another centre.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "hansa/types/records.hpp"

namespace hansa {

enum class PassageState : std::uint8_t {
  awarded,   // the origin has not heard Accepted, so the run can't start
  accepted,  // the origin may have confirmed the run
  started,
  revoked,
  returned,
  finished,
};

// What the centre repeats to the host until that has answered.
enum class PassageQuestion : std::uint8_t {
  none,
  take_back,   // the origin has asked for a run that had not started
  after_loss,  // the host has a new store, and may have lost the run
};

struct Passage {
  // --- These never change.
  SiteName origin;
  IdentityKey origin_key;
  RunKey run;
  Shared<JobRequest> request;  // as the origin sent it, without what only a host needs
  Shared<Agreement> sold{};    // with the origin
  SiteName host;
  StoreId alias;  // of the run's store
  std::string user_at_host{};
  BidId bid{};                 // the host's
  Shared<Agreement> bought{};  // with the host
  std::string pool{};          // as the centre's record calls it
  bool is_outward = false;     // the run leaves the centre's federation
  StoreId centre_store{};
  WallTime awarded_at{};
  bool gets_system = false;  // the host may have the job's published system

  // --- These follow the run.
  StoreId host_store{};
  PassageState state = PassageState::awarded;
  PassageQuestion question = PassageQuestion::none;
  bool is_given_up = false;  // the centre has ended the passage, and answers both sides by itself
  bool is_answered = false;  // the origin has acknowledged the end, or need not
  bool is_origin_forgotten = false;
  bool outputs_kept = false;  // the host has results or a checkpoint that the origin has not acknowledged
  bool owes_charge = false;   // the host may still charge for the run, and the origin has not been charged
  Rare<Outcome> outcome{};
  ReturnReason return_reason = ReturnReason::drained;
  StatedReason text{};           // why it was returned, or the order of the centre's operator to cancel it
  std::uint32_t kept_since = 0;  // once over: a stamp of the centre's Uptime
  WallTime started_at{};

  RunKey run_at_host() const { return {.job = {alias, run.job.number, run.job.task}, .epoch = run.epoch}; }
  bool is_over() const { return state >= PassageState::revoked; }
  bool is_cancelled() const { return text.coded->code == ReasonCode::cancelled_by_operator; }

  HANSA_FIELDS(origin, origin_key, run, request, sold, host, alias, user_at_host, bid, bought, pool, is_outward,
               centre_store, awarded_at, host_store, state, question, is_given_up, is_answered, is_origin_forgotten,
               outputs_kept, owes_charge, outcome, return_reason, text.sentence, text.coded, kept_since, appended_group,
               started_at, appended_group, gets_system)
  bool operator==(const Passage&) const = default;
};

// The part of a request that a passage keeps.
Shared<JobRequest> summary_of(Shared<JobRequest> request);
// The passage without anything that its run has done since the award. This is what a host keeps for the centre.
Passage as_awarded(const Passage& passage);

// Each passage is a document of the journal, whose name is this prefix and the file_name() of its run.
inline constexpr std::string_view passage_documents = "centre/passage/";

std::string encode(const Passage& passage);
Result<Passage> decode_passage(std::string_view bytes);

PutDocument document_of(const Passage& passage);
PutDocument no_document_of(const Passage& passage);
std::vector<Passage> passages_in(const std::map<std::string, std::string>& documents);

}  // namespace hansa
