#include "protocol/wire/old_reasons.hpp"

#include "hansa/types/missing_results.hpp"
#include "hansa/types/old_sentences.hpp"

namespace hansa::wire {
namespace {

// An old outcome's sentence may end with a list of missing results, which is cut off before the code is looked up.
void add_code_of_end(StatedReason& reason, const MissingResults& missing) {
  if (reason.has_code()) return;
  const auto named = to_text(missing);
  std::string_view own = reason.text();
  if (named.empty() || !own.ends_with(named)) return add_code(reason);
  own.remove_suffix(named.size());
  if (own.ends_with("; ")) own.remove_suffix(2);
  auto read = read_old_sentence(own);
  mark_missing(read, missing);
  reason.coded = std::move(read);
}

}  // namespace

void add_codes(MissingResult& value) {
  add_code(value.why);
}

void add_codes(CheckpointState& value) {
  add_code(value.problem);
}

void add_codes(Checkpoint& value) {
  add_code(value.problem);
}

void add_codes(RunRecord& value) {
  add_code(value.text);
}

void add_codes(Return& value) {
  add_code(value.text);
}

void add_codes(ChunkMissing& value) {
  add_code(value.reason);
}

void add_codes(Outcome& value) {
  add_code_of_end(value.reason, value.missing);
}

void add_codes(JobRecord& value) {
  const auto* ended = std::get_if<Ended>(&value.state);
  ended ? add_code_of_end(value.reason, ended->outcome->missing) : add_code(value.reason);
}

// Older releases send a policy's decline as the sentence "RULE: WHY".
void add_codes(Decline& value) {
  if (value.reason != DeclineReason::policy) return add_code(value.text);
  if (value.text.has_code() || value.text.empty()) return;
  auto read = read_old_sentence("policy: " + value.text.text());
  if (read.code == ReasonCode::policy && read.find("why")) value.text.coded = std::move(read);
}

}  // namespace hansa::wire
