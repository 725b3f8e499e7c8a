// Checkpoints at the host: whole states are kept while the run goes on, and the last one when it is over.
//
// Looking and packing have a thread of their own, made for the first run that has a checkpoint, and take a tenth of its
// time at most: hundreds of GB must not hold up other jobs' files.
#include <algorithm>

#include "protocol/wire/codec.hpp"
#include "src/bundle/chunk.hpp"
#include "src/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/staging/clock.hpp"
#include "src/staging/engine_store.hpp"

namespace hansa::staging {
namespace {

CheckpointState state_of(const WholeState& whole) {
  return {.list = whole.list.chunks,
          .list_bytes = whole.list.size_bytes,
          .bytes = whole.files.size_bytes(),
          .written = whole.written};
}

}  // namespace

// After a restart the states of before are still held: the newer one counts as the newest.
std::shared_ptr<CheckpointWatch> Engine::make_watch(const RunKey& run, const std::string& folder) {
  const auto holders = checkpoint_state_holders(run);
  auto make_room = [this, holder = holders[0]](std::uint64_t bytes, std::uint64_t fresh) {
    return parts_.checkpoints.make_room(holder, bytes, fresh);
  };
  std::shared_ptr<CheckpointWatch> watch(
      new CheckpointWatch{.folder = {folder, options_.input_limits.entries_max, parts_.chunks, std::move(make_room)}});
  std::vector<std::pair<WallTime, std::size_t>> known;
  for (std::size_t slot = 0; slot < holders.size(); ++slot) {
    if (const auto state = parts_.checkpoints.state_of(holders.at(slot))) known.emplace_back(state->written, slot);
  }
  std::sort(known.begin(), known.end());
  for (const auto& [written, slot] : known) {
    watch->slots.fill(slot, parts_.checkpoints.state_of(holders.at(slot))->list.front());
  }
  return watch;
}

// The run's files are laid out: what was held to do so may go, or is held again by its first state.
void Engine::start(const WatchCheckpoint& command) {
  parts_.bundles.drop(run_inputs_holder(command.run));
  if (options_.checkpoint_every <= Duration{0} || watches_.contains(command.run)) return;
  watches_[command.run] = make_watch(command.run, command.folder);
  look_later(command.run, options_.checkpoint_every);
}

void Engine::look_later(const RunKey& run, Duration wait) {
  delayed_.emplace(boot_now() + wait, [this, run] {
    const auto watch = watches_.find(run);
    if (watch != watches_.end()) look_at_checkpoint(run, watch->second);
  });
}

void Engine::look_at_checkpoint(const RunKey& run, const std::shared_ptr<CheckpointWatch>& watch) {
  if (!checkpoint_worker_) checkpoint_worker_ = std::make_unique<WorkerPool>(1);
  checkpoint_worker_->submit([this, run, watch] {
    const auto begun = boot_now();
    const auto folder = seams_.folders.folder_of(run);
    std::optional<WholeState> whole;
    if (folder.ok() && !folder->empty()) whole = watch->folder.look(*folder);
    auto kept = whole ? keep_state(run, *watch, *whole) : Result<CheckpointState>(not_found("no new state"));
    const auto wait = std::max<Duration>(options_.checkpoint_every, 9 * (boot_now() - begun));
    loop_.post([this, run, watch, kept, wait] {
      const auto found = watches_.find(run);
      if (found == watches_.end() || found->second != watch) return;
      if (kept.ok()) seams_.handler.on_event(CheckpointMade{run, *kept});
      look_later(run, wait);
    });
  });
}

Result<CheckpointState> Engine::keep_state(const RunKey& run, CheckpointWatch& watch, const WholeState& whole) {
  const std::lock_guard lock(watch.mutex);
  if (watch.run_is_over) return not_found("the run is over");
  return hold_state(run, watch, whole);
}

Result<CheckpointState> Engine::hold_state(const RunKey& run, CheckpointWatch& watch, const WholeState& whole) {
  const auto slot = watch.slots.next();
  auto held = parts_.checkpoints.put(checkpoint_state_holders(run).at(slot), whole.files, whole.list);
  if (!held.ok()) return held.error();
  watch.slots.fill(slot, whole.list.chunks.front());
  parts_.rights.forget(run);
  return state_of(whole);
}

void Engine::checkpoint_asked_for(const ChunkGet& get) {
  const auto watch = get.side == BundleSide::outputs ? watches_.find(get.run) : watches_.end();
  if (watch == watches_.end()) return;
  const std::lock_guard lock(watch->second->mutex);
  watch->second->slots.asked_for(get.hash);
}

// --- When the run is over -------------------------------------------------------------------------------------------

// No state is kept by a look any more once this has returned.
std::shared_ptr<CheckpointWatch> Engine::end_watch(const RunKey& run) {
  const auto found = watches_.extract(run);
  if (!found) return nullptr;
  found.mapped()->folder.stop_looking();
  const std::lock_guard lock(found.mapped()->mutex);
  found.mapped()->run_is_over = true;
  return found.mapped();
}

void Engine::drop_states(const RunKey& run) {
  for (const auto& holder : checkpoint_state_holders(run)) parts_.checkpoints.drop(holder);
}

// The folder as the run left it, or else the last whole state that was kept.
CheckpointState Engine::collect_checkpoint(Operation& op, const std::string& folder) {
  if (folder.empty()) return {};
  const auto run_folder = seams_.folders.folder_of(op.run);
  if (run_folder.ok() && run_folder->empty()) return {};  // a backend that keeps files itself
  auto whole =
      run_folder.ok() ? op.watch->folder.pack(*run_folder, &op.cancelled) : Result<WholeState>(run_folder.error());
  const std::lock_guard lock(op.watch->mutex);
  auto kept = whole.ok() ? hold_state(op.run, *op.watch, *whole) : Result<CheckpointState>(whole.error());
  if (kept.ok()) {
    op.manifest = std::move(whole->files);
    return std::move(kept).value();
  }
  const auto holder = checkpoint_state_holders(op.run).at(op.watch->slots.newest());
  auto last = parts_.checkpoints.state_of(holder).value_or(CheckpointState{});
  if (auto files = parts_.checkpoints.files_of(holder); last.exists() && files.ok()) op.manifest = std::move(*files);
  last.problem = kept.error().text;
  return last;
}

// Released origins look for a checkpoint among the outputs, and go on from whatever lies in its folder. So the state is
// there as a whole, or nothing of it.
Status Engine::add_to_outputs(const std::string& folder, const Manifest& state, Collected& found) {
  if (folder.empty()) return success();
  Manifest others{.shared_chunks = found.manifest.shared_chunks}, part;
  for (const auto& entry : found.manifest.entries) {
    (is_below(folder, entry.path) ? part : others).entries.push_back(entry);
  }
  auto both = others;
  both.entries.insert(both.entries.end(), state.entries.begin(), state.entries.end());
  const bool fits = !state.empty() && encode(both).size() <= chunk_bytes_max &&
                    check_manifest(both, options_.output_limits, BundleUse::outputs).ok();
  if (fits) return list_outputs(std::move(both), found);
  if (part.empty()) return success();
  const auto why = to_text({ReasonCode::file_refused, {{"why", "it is part of a checkpoint that is not whole here"}}});
  for (const auto& entry : part.entries) found.missing.add(missing_file(entry.path, why));
  return list_outputs(std::move(others), found);
}

Status Engine::list_outputs(Manifest outputs, Collected& found) {
  found.manifest = std::move(outputs);
  found.bytes = found.manifest.size_bytes();
  found.hash = {};
  if (found.manifest.empty()) return success();
  const auto encoded = encode(found.manifest);
  found.hash = chunk_hash(encoded);
  return parts_.chunks.put_bytes(found.hash, encoded);
}

}  // namespace hansa::staging
