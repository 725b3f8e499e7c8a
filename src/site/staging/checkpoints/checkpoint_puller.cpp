#include "src/site/staging/checkpoints/checkpoint_puller.hpp"

#include <algorithm>
#include <limits>

#include "protocol/wire/codec.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/site/staging/checkpoints/checkpoint_outputs.hpp"
#include "src/site/staging/results/earlier_runs.hpp"
#include "src/site/staging/results/unmerged_runs.hpp"
#include "src/site/staging/store/sink_and_source.hpp"

namespace hansa::staging {

void CheckpointPuller::give_up_replaced_by(const BringCheckpoint& command) {
  for (const auto& run : pulls_.runs_of(command.run.job)) {
    const auto other = pulls_.find(run);
    const bool differs = other->command.state.list != command.state.list || other->outputs != command.outputs;
    if (run != command.run || (command.run_is_over && differs)) give_up(run);
  }
}

void CheckpointPuller::start(const BringCheckpoint& command) {
  const auto op = pulls_.begin(command.run);
  if (op == nullptr) return;
  op->host = command.host;
  op->outputs = command.outputs;
  op->command = command;
  ask_for_missing(op);
}

void CheckpointPuller::drop(const JobId& job) {
  drop(DropCheckpoint{.run = {.job = job}});
}

void CheckpointPuller::drop(const DropCheckpoint& command) {
  const auto& job = command.run.job;
  const auto payload = decode<JobPayload>(*command.payload);
  for (const auto& run : pulls_.runs_of(job)) give_up(run);
  context_.checkpoints.drop(checkpoint_arrival_holder(job));
  if (!command.keeps_copy) context_.checkpoints.drop(checkpoint_copy_holder(job));
  if (!payload.ok()) return;
  if (command.keeps_copy && !context_.outputs.get_encoded(discarded_holder(job))) keep_copy(command.run, *payload);
  const auto holder = job_inputs_holder(job);
  const auto inputs = submitted_payload(context_.outputs, job, *payload).inputs;
  if (inputs == payload->inputs) return;
  if (inputs.empty()) return context_.bundles.drop(holder);
  (void)context_.bundles.put(holder, inputs);  // if the disk is full, the checkpoint just stays among the inputs
}

// Keeps the checkpoint in the payload as this site's copy, unless an older release has already freed its chunks.
void CheckpointPuller::keep_copy(const RunKey& run, const JobPayload& payload) const {
  const auto state = state_in(payload, context_.chunks);
  if (!state || state->empty() || !context_.chunks.missing(chunks_of(*state)).empty()) return;
  const auto holder = checkpoint_copy_holder(run.job);
  if (context_.checkpoints.has(holder) || context_.checkpoints.put(holder, *state, {.path = std::string(list_entry)}))
    context_.count_checkpoint(holder, run, *state);
}

Result<CheckpointPuller::Missing> CheckpointPuller::plan(CheckpointPull& pull) {
  if (!pull.lost.empty()) return refusal(pull.lost.begin()->second);
  const auto& state = pull.command.state;
  auto& chunks = context_.chunks;
  if (auto missing = context_.missing_for(pull.host, state.exists() ? state.list : Missing{pull.outputs});
      !missing.empty())
    return missing;
  auto files =
      state.exists() ? read_list(list_of(state), chunks) : state_in_outputs(chunks, pull.command.folder, pull.outputs);
  if (!files.ok()) return files.error();
  if (!state.exists() && files->empty())
    return refusal({ReasonCode::checkpoint_not_written, {{"site", pull.host.value}}});
  const BundleLimits limits{.bytes_max = std::numeric_limits<std::uint64_t>::max(),
                            .entries_max = context_.options.input_limits.entries_max};
  if (auto sound = check_manifest(*files, limits, BundleUse::inputs); !sound.ok()) return sound.error();
  StoreSink sink(chunks, pull);
  auto list = state.exists() ? Result<ManifestEntry>(list_of(state)) : store_list(*files, sink);
  if (!list.ok()) return list.error();
  pull.manifest = std::move(files).value();
  pull.list = std::move(list).value();
  return hold(pull);
}

// Makes room for the state and protects its chunks from collection. Returns the chunks that are still missing.
Result<CheckpointPuller::Missing> CheckpointPuller::hold(CheckpointPull& pull) const {
  auto missing = context_.missing_for(pull.host, chunks_of(pull.manifest));
  pull.progress.bytes_here = bytes_without(pull.manifest, missing);
  const auto bytes = pull.manifest.size_bytes();
  const auto holder = checkpoint_arrival_holder(pull.run.job);
  if (auto room = context_.make_room_for_checkpoint(holder, pull.run, bytes, bytes - pull.progress.bytes_here);
      !room.ok())
    return pull.command.run_is_over && pull.room_wait.goes_on(context_.options) ? overloaded(reason_of(room.error()))
                                                                                : room.error();
  if (auto held = context_.checkpoints.put(holder, pull.manifest, pull.list); !held.ok()) return held.error();
  pull.has_manifest = true;
  return missing;
}

void CheckpointPuller::on_arrived(const RunKey& run, const ContentHash& hash, std::size_t bytes, bool is_last) {
  const auto op = pulls_.find(run);
  if (op && op->has_manifest && op->progress.add(bytes, context_.options.progress_every))
    context_.seams.handler.on_event(CheckpointProgress{run, op->progress.bytes_here});
  Puller::on_arrived(run, hash, bytes, is_last);
}

void CheckpointPuller::bring_home(const Op& op) {
  if (!op->lost.empty()) return fail(op, op->lost.begin()->second);
  const auto keep = [this, op](const Result<NextInputs>& inputs) {
    if (!inputs.ok()) return fail(op, reason_of(inputs.error()));
    auto chunks = chunks_of(op->manifest);
    chunks.insert(chunks.end(), op->list.chunks.begin(), op->list.chunks.end());
    make_durable(op, {.chunks = std::move(chunks)}, [this, op, next = *inputs] { finish(op, next); });
  };
  pulls_.in_background(
      op, context_.file_workers(op->run), [this, op] { return next_inputs(*op); }, keep);
}

Result<CheckpointPuller::NextInputs> CheckpointPuller::next_inputs(const CheckpointPull& pull) const {
  const auto payload = decode<JobPayload>(*pull.command.payload);
  if (!payload.ok()) return payload.error();
  const CheckpointInput state{.folder = pull.command.folder,
                              .source = {.site = pull.host,
                                         .epoch = pull.run.epoch,
                                         .bytes = pull.manifest.size_bytes(),
                                         .written = pull.command.state.written},
                              .replaced = {}};
  if (!pull.command.run_is_over) (void)drop_earlier_state(context_, pull.run, state.folder);  // the next pull retries
  auto limits = context_.options.input_limits;
  for (int attempt = 0; attempt < 2; ++attempt) {
    const auto next = with_checkpoint(*payload, state, pull.manifest, pull.list, limits);
    if (auto encoded = encode_for_award(next)) return NextInputs{std::move(*encoded), bundle_bytes_of(next)};
    limits.entries_max = 0;  // makes the second attempt name the list, not the files
  }
  return refusal(ReasonCode::checkpoint_no_room);
}

// The pulled chunks stay held until the next checkpoint arrives, or they could be deleted before the new inputs commit.
void CheckpointPuller::finish(const Op& op, const NextInputs& inputs) {
  pulls_.end(op);
  CheckpointHome home{.run = op->run,
                      .host = op->host,
                      .payload = inputs.payload,
                      .bundle_bytes = inputs.bytes,
                      .state = op->command.state};
  home.state.bytes = op->manifest.size_bytes();
  context_.seams.handler.on_event(std::move(home));
}

void CheckpointPuller::fail(const Op& op, const Reason& problem) {
  pulls_.end(op);
  context_.checkpoints.drop(checkpoint_arrival_holder(op->run.job));
  context_.seams.handler.on_event(
      CheckpointHome{.run = op->run, .host = op->host, .payload = {}, .state = op->command.state, .problem = problem});
}

}  // namespace hansa::staging
