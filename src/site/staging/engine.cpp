#include "src/site/staging/engine.hpp"

#include <algorithm>

#include "src/site/staging/clock.hpp"
#include "src/site/staging/store/holders.hpp"
#include "src/site/staging/workspaces/workspace_saves.hpp"

namespace hansa::staging {

Engine::Engine(const StagingOptions& options, const StagingSeams& seams, Stores stores, LogReader& logs)
    : workers_(options.chunk_workers, [this](Workers::Event event) { loop_.post(std::move(event)); }),
      context_{stores, options, seams, workers_},
      downloads_(options.downloads),
      recollector_(seams.folders, stores.bundles, stores.chunks),
      receiver_(context_, downloads_, std::bind_front(&Engine::listener_of, this)),
      server_(context_, recollector_),
      submission_reader_(context_),
      miss_checker_(context_, logs),
      input_fetcher_(context_, downloads_),
      checkpoint_watcher_(context_),
      result_collector_(context_, checkpoint_watcher_, recollector_),
      result_puller_(context_, downloads_, recollector_),
      checkpoint_puller_(context_, downloads_),
      loop_("staging", [this](Instant now) { return tick(now); }) {
  loop_.post([] {});  // the first tick sets the timers
}

// The loop first: then nothing refers to the operations but the workers, who are told to be quick.
void Engine::stop() {
  loop_.stop();
  miss_checker_.stop();
  input_fetcher_.cancel_all();
  result_collector_.cancel_all();
  result_puller_.cancel_all();
  checkpoint_puller_.cancel_all();
  checkpoint_watcher_.cancel_all();
  if (context_.seams.users != nullptr) context_.seams.users->stop();
  workers_.stop();
}

// --- Commands -------------------------------------------------------------------------------------------------------

void Engine::perform(const StagingCommand& command) {
  loop_.post([this, command] { std::visit([this](const auto& one) { start(one); }, command); });
}

// A run has one pull at a time, of its results or of its checkpoint. The one that is in the way is given up: its chunks
// that came are found again.
void Engine::start(const PullOutputs& command) {
  if (!command.outputs.is_zero()) {
    checkpoint_puller_.give_up(command.run);
    if (postpone_while_a_pull_ends(command.run, command)) return;
  }
  result_puller_.start(command);
}

void Engine::start(const BringCheckpoint& command) {
  checkpoint_puller_.give_up_replaced_by(command);
  if (const auto results = result_puller_.pull_of(command.run); results && command.run_is_over) {
    if (command.state.exists() || command.outputs != results->outputs) result_puller_.give_up(command.run);
  }
  if (postpone_while_a_pull_ends(command.run, command) || result_puller_.pull_of(command.run)) return;
  checkpoint_puller_.start(command);
}

bool Engine::postpone_while_a_pull_ends(const RunKey& run, const StagingCommand& command) {
  constexpr auto worker_ends = std::chrono::milliseconds(20);
  if (!result_puller_.is_ending(run) && !checkpoint_puller_.is_ending(run)) return false;
  workers_.after(worker_ends, [this, command] { std::visit([this](const auto& one) { start(one); }, command); });
  return true;
}

void Engine::start(const OpenWorkspace& command) {
  context_.seams.volumes->workspaces().open(command);
}

void Engine::start(const DropRunFiles& command) {
  checkpoint_watcher_.end(command.run);
  input_fetcher_.drop(command.run);
  if (context_.seams.volumes != nullptr) context_.seams.volumes->give_up(command.run);
  result_collector_.drop(command.run);
}

void Engine::start(const DropJobFiles& command) {
  if (!command.inputs_only) result_puller_.drop(command.job);
  if (command.outputs_only) return;
  if (!command.inputs_only) result_puller_.drop_of_all_runs(command.job);
  if (!command.inputs_only) checkpoint_puller_.drop(command.job);
  context_.bundles.drop(job_inputs_holder(command.job));
}

// --- Chunks ---------------------------------------------------------------------------------------------------------

void Engine::on_get(const SiteName& from, const ChunkGet& get) {
  loop_.offer([this, from, get] {
    if (!server_.has_room_for(from)) return;  // asked beyond its window: asks again
    checkpoint_watcher_.asked_for(get);
    memory_.use(boot_now());
    server_.serve(from, get);
  });
}

void Engine::on_missing(const SiteName& from, const ChunkMissing& missing) {
  loop_.offer([this, from, missing] { receiver_.on_missing(from, missing); });
}

void Engine::on_link(const SiteName& peer, bool up) {
  loop_.post([this, peer, up] { downloads_.link(peer, up, boot_now()); });
}

void Engine::keep_chunk_memory() {
  loop_.offer([this] { memory_.use(boot_now()); });
}

void Engine::with_chunk(std::function<void()> work) {
  keep_chunk_memory();
  workers_.chunks().submit(std::move(work));
}

void Engine::with_upload(const ShareHolder& holder, std::function<void()> work) {
  keep_chunk_memory();
  workers_.uploads().of(holder).submit(std::move(work));
}

ChunkListener& Engine::listener_of(const TransferKey& transfer) {
  if (transfer.side == BundleSide::inputs) return input_fetcher_;
  if (checkpoint_puller_.pull_of(transfer.run)) return checkpoint_puller_;
  return result_puller_;
}

// --- Timers ---------------------------------------------------------------------------------------------------------

std::optional<Instant> Engine::tick(Instant now) {
  workers_.run_due(now);
  const auto receiver_due = receiver_.tick(now);
  look_at_memory(now);
  if (!garbage_due_ || *garbage_due_ <= now) {
    if (garbage_due_) collect_garbage();
    garbage_due_ = now + context_.options.garbage_every;
  }
  return std::min({*garbage_due_, receiver_due, workers_.deadline(), memory_.deadline().value_or(end_of_time)});
}

void Engine::collect_garbage() {
  workers_.chunks().submit([this] {
    context_.chunks.collect_garbage();
    context_.owners.drop_expired();
  });
}

void Engine::look_at_memory(Instant now) {
  const bool is_idle = input_fetcher_.is_idle() && result_collector_.is_idle() && result_puller_.is_idle() &&
                       checkpoint_puller_.is_idle();
  if (!is_idle) memory_.use(now);
  if (!memory_.is_over(now)) return;
  context_.chunks.forget_fresh();
  memory_.give_back();
}

}  // namespace hansa::staging
