#include "src/site/staging/checkpoints/continuation.hpp"

#include "src/files/shared_chunks.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/site/staging/checkpoints/torn_state.hpp"
#include "src/site/staging/results/earlier_runs.hpp"
#include "src/site/staging/results/handed_on.hpp"

namespace hansa::staging {
namespace {

struct ChosenState {
  Manifest files;
  CheckpointSource source;
};

bool holds_a_file(const Manifest& files) {
  return std::ranges::contains(files.entries, EntryKind::file, &ManifestEntry::kind);
}

// A shell reports a program that a signal has ended with an exit code above 128.
bool was_killed(const Outcome& outcome) {
  return outcome.state != FinalState::failed || outcome.exit.signal != 0 || outcome.exit.code > 128;
}

std::optional<ChosenState> state_of_last_run(const LeftByJob& left, const EndOfRun& end, ChunkStore& chunks) {
  if (!left.of_last_run.changes.left_out.empty()) return std::nullopt;
  auto outputs = left.of_last_run;
  unshare(outputs);
  auto state = state_among(outputs, end.checkpoint, chunks);
  SaveEvidence evidence{.whole = left.copy};
  if (was_killed(*end.outcome)) {
    const auto& copied = left.payload.checkpoint.source;
    const bool is_recent = copied.written.unix_ms >= end.outcome->started.unix_ms && !left.copy.empty();
    evidence.killed = {.at = end.outcome->ended, .has_recent_copy = is_recent};
  } else {
    evidence.killed = after_error(end.outcome->ended);
  }
  if (!state || !keep_whole_part(*state, evidence, chunks) || !holds_a_file(*state)) return std::nullopt;
  const auto newest = std::ranges::max(state->entries, {}, &ManifestEntry::modified_ns).modified_ns.value_or(0);
  return ChosenState{*state, {end.host, end.epoch, state->size_bytes(), {newest / 1'000'000}}};
}

std::optional<ChosenState> newest_whole_state(const LeftByJob& left, const EndOfRun& end, ChunkStore& chunks) {
  if (end.checkpoint.empty()) return std::nullopt;
  if (auto last = state_of_last_run(left, end, chunks)) return last;
  if (!holds_a_file(left.copy)) return std::nullopt;
  return ChosenState{left.copy, left.payload.checkpoint.source};
}

std::optional<JobPayload> with_state(const JobPayload& payload, const ChosenState& state, const std::string& folder,
                                     BundleLimits limits, ChunkStore& chunks) {
  const auto list = store_list(state.files, chunks);
  if (!list) return std::nullopt;
  const CheckpointInput input{.folder = folder, .source = state.source};
  auto next = with_checkpoint(payload, input, state.files, *list, limits);
  limits.entries_max = 0;  // makes the payload name the list, not the files
  return encode_for_award(next) ? next : with_checkpoint(payload, input, state.files, *list, limits);
}

}  // namespace

std::optional<Continuation> continuation_of(const LeftByJob& left, const EndOfRun& end, const BundleLimits& limits,
                                            ChunkStore& chunks) {
  const auto state = newest_whole_state(left, end, chunks);
  const bool has_changes = holds_a_file(files_where(left.changes, is_of_work_folder));
  if (end.checkpoint.empty() ? !has_changes : !state) return std::nullopt;
  auto submitted = as_submitted(left.payload);
  submitted.passed_through.words[handed_on_option] = "1";
  auto next = with_changes(submitted, left.changes, end.checkpoint, limits);
  if (state) next = with_state(next.value_or(submitted), *state, end.checkpoint, limits, chunks);
  const auto encoded = next ? encode_for_award(*next) : std::nullopt;
  if (!encoded) return std::nullopt;
  return Continuation{*encoded, bundle_bytes_of(*next), next->checkpoint.source};
}

}  // namespace hansa::staging
