#include "src/site/staging/checkpoints/checkpoint_watcher.hpp"

#include <algorithm>

#include "messages/transfers.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/site/staging/checkpoints/torn_state.hpp"
#include "src/site/staging/clock.hpp"
#include "src/site/staging/store/holders.hpp"

namespace hansa::staging {

// Releases the chunks of the run's inputs, which are unpacked by now. A checkpoint holds the chunks it needs itself.
void CheckpointWatcher::start(const WatchCheckpoint& command) {
  auto inputs = context_.bundles.get(run_inputs_holder(command.run));
  if (!inputs) inputs = context_.bundles.get(job_inputs_holder(command.run.job));  // a run at its own site
  context_.bundles.drop(run_inputs_holder(command.run));
  if (context_.options.checkpoint_every <= Duration{0} || watches_.contains(command.run)) return;
  watches_[command.run] = make_watch(command.run, command.folder);
  if (auto resumed = inputs ? state_among(*inputs, command.folder, context_.chunks) : inputs)
    watches_[command.run]->resumed = std::move(*resumed);
  look_later(command.run, context_.options.checkpoint_every);
}

// Finds the states that were held before a restart, and fills the slots with them in the order of their age.
std::shared_ptr<CheckpointWatch> CheckpointWatcher::make_watch(const RunKey& run, const std::string& folder) const {
  auto& held = context_.checkpoints;
  const auto holders = checkpoint_state_holders(run);
  auto make_room = [&context = context_, run, holder = holders[0]](std::uint64_t bytes, std::uint64_t fresh) {
    return context.make_room_for_checkpoint(holder, run, bytes, fresh);
  };
  std::shared_ptr<CheckpointWatch> watch(new CheckpointWatch{
      .folder = {folder, context_.options.input_limits.entries_max, context_.chunks, std::move(make_room)}});
  std::vector<std::tuple<WallTime, std::size_t, ContentHash>> known;
  for (std::size_t slot = 0; slot < holders.size(); ++slot) {
    if (const auto state = held.state_of(holders.at(slot)))
      known.emplace_back(state->written, slot, state->list.front());
  }
  std::sort(known.begin(), known.end());
  for (const auto& [written, slot, list] : known) watch->slots.fill(slot, list);
  return watch;
}

void CheckpointWatcher::look_later(const RunKey& run, Duration wait) {
  context_.workers.after(wait, [this, run] {
    const auto watch = watches_.find(run);
    if (watch != watches_.end()) look(run, watch->second);
  });
}

void CheckpointWatcher::look(const RunKey& run, const std::shared_ptr<CheckpointWatch>& watch) {
  context_.workers.checkpoints_of(context_.seams.directory.holder_of_run(run)).submit([this, run, watch] {
    const auto begun = boot_now();
    auto kept = keep_new_state(run, *watch);
    const auto wait = std::max<Duration>(context_.options.checkpoint_every, 9 * (boot_now() - begun));
    context_.workers.post([this, run, watch, kept = std::move(kept), wait] {
      const auto found = watches_.find(run);
      if (found == watches_.end() || found->second != watch) return;
      if (kept.ok()) context_.seams.handler.on_event(CheckpointMade{run, *kept});
      look_later(run, wait);
    });
  });
}

Result<CheckpointState> CheckpointWatcher::keep_new_state(const RunKey& run, CheckpointWatch& watch) const {
  const auto folder = context_.seams.folders.folder_of(run);
  const auto restless = context_.seams.folders.restless_file_of(run);
  auto whole = folder.ok() && !folder->empty() ? watch.folder.look(*folder, restless) : std::nullopt;
  const std::lock_guard lock(watch.mutex);
  if (!whole) return report_obstacle(watch, watch.folder.obstacle());
  // Distrust a checkpoint found after the run ended or was killed: a half-written file then looks finished too.
  if (watch.run_is_over || context_.seams.folders.killed_at(run).known())
    return not_found(ReasonCode::checkpoint_after_run);
  if (const auto left_out = leave_out_unfinished(run, watch, *whole, watch.resumed); !left_out) {
    watch.last_rejected = std::move(whole->files);
    return report_obstacle(watch, ++watch.rejected < 3 ? Reason() : reason_of(left_out.error()));
  }
  watch.last_rejected = {};
  watch.obstacle = {};
  watch.rejected = 0;
  return hold_state(run, watch, *whole);
}

// Returns a state that has only a problem, once for each kind of obstacle. The caller holds the watch's mutex.
Result<CheckpointState> CheckpointWatcher::report_obstacle(CheckpointWatch& watch, const Reason& obstacle) {
  if (obstacle.empty() || obstacle.code == watch.obstacle.code) return not_found(ReasonCode::checkpoint_not_new);
  watch.obstacle = obstacle;
  return CheckpointState{.problem = quoting(ReasonCode::checkpoint_not_copied, "why", obstacle)};
}

// The caller holds the watch's mutex.
Result<CheckpointState> CheckpointWatcher::hold_state(const RunKey& run, CheckpointWatch& watch,
                                                      const WholeState& whole) const {
  const auto slot = watch.slots.next();
  auto held = context_.checkpoints.put(checkpoint_state_holders(run).at(slot), whole.files, whole.list);
  if (!held.ok()) return held.error();
  context_.count_checkpoint(checkpoint_state_holders(run).at(slot), run, whole.files);
  watch.slots.fill(slot, whole.list.chunks.front());
  context_.rights.forget(run);
  return CheckpointState{.list = whole.list.chunks,
                         .list_bytes = whole.list.size_bytes,
                         .bytes = whole.files.size_bytes(),
                         .written = whole.written};
}

void CheckpointWatcher::asked_for(const ChunkGet& get) {
  const auto watch = get.side == BundleSide::outputs ? watches_.find(get.run) : watches_.end();
  if (watch == watches_.end()) return;
  const std::lock_guard lock(watch->second->mutex);
  watch->second->slots.asked_for(get.hash);
}

std::shared_ptr<CheckpointWatch> CheckpointWatcher::end(const RunKey& run) {
  const auto found = watches_.extract(run);
  if (!found) return nullptr;
  found.mapped()->folder.stop_looking();
  const std::lock_guard lock(found.mapped()->mutex);
  found.mapped()->run_is_over = true;
  return found.mapped();
}

// Like keep_whole_part(), with all that this host knows of the run. The caller holds the watch's mutex.
Result<Reason> CheckpointWatcher::leave_out_unfinished(const RunKey& run, CheckpointWatch& watch, WholeState& state,
                                                       const Manifest& inputs) const {
  auto whole = context_.checkpoints.files_of(checkpoint_state_holders(run).at(watch.slots.newest()));
  KilledRun killed{.at = context_.seams.folders.killed_at(run),
                   .has_recent_copy = whole.ok() && watch.folder.comes_to_rest()};
  if (!killed.at.known()) killed = after_error(watch.failed_at);
  if (const auto every = context_.options.checkpoint_every; every > Duration{0})
    killed.rest = std::min(every, killed.rest);
  if (const auto* list = list_in(inputs); !whole.ok() && list != nullptr) whole = read_list(*list, context_.chunks);
  const SaveEvidence evidence{.whole = whole.ok() ? *whole : inputs,
                              .killed = killed.at.known() ? std::optional(killed) : std::nullopt,
                              .rejected = watch.last_rejected,
                              .is_log = std::bind_front(&CheckpointFolder::is_log, &watch.folder),
                              .was_rewritten = std::bind_front(&CheckpointFolder::was_rewritten, &watch.folder)};
  auto left_out = keep_whole_part(state.files, evidence, context_.chunks);
  if (!left_out || left_out->empty()) return left_out;
  auto list = store_list(state.files, context_.chunks);
  if (!list) return list.error();
  state.list = std::move(*list);
  return left_out;
}

LastState CheckpointWatcher::last_state(const RunKey& run, CheckpointWatch& watch, const std::atomic<bool>& cancelled,
                                        const Manifest& inputs, WallTime failed_at) const {
  const auto folder = context_.seams.folders.folder_of(run);
  if (folder.ok() && folder->empty()) return {};  // a backend that keeps files itself
  auto whole = folder.ok() ? watch.folder.pack(*folder, &cancelled) : Result<WholeState>(folder.error());
  const std::lock_guard lock(watch.mutex);
  watch.failed_at = failed_at;
  const auto left_out = whole.ok() ? leave_out_unfinished(run, watch, *whole, inputs) : whole.error();
  auto kept = left_out.ok() ? hold_state(run, watch, *whole) : left_out.error();
  if (kept.ok()) kept->problem = *left_out;
  if (kept.ok()) return {.state = std::move(kept).value(), .files = std::move(whole->files)};
  const auto holder = checkpoint_state_holders(run).at(watch.slots.newest());
  LastState last{.state = context_.checkpoints.state_of(holder).value_or(CheckpointState{}), .files = {}};
  if (auto files = context_.checkpoints.files_of(holder); last.state.exists() && files.ok())
    last.files = std::move(*files);
  last.state.problem = reason_of(kept.error());
  return last;
}

void CheckpointWatcher::drop_states(const RunKey& run) const {
  for (const auto& holder : checkpoint_state_holders(run)) context_.checkpoints.drop(holder);
}

void CheckpointWatcher::cancel_all() {
  for (auto& [run, watch] : watches_) watch->folder.stop_looking();
}

}  // namespace hansa::staging
