// FileTransfers: files that travel between simulated sites. A transfer takes time, waits for peers that are away and
// for room on the disk, and now and then fails for good. What a daemon asked for is forgotten with that daemon.
// On a stalled link no transfer and no probe arrives, and each attempt breaks the connection for files.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <utility>

#include "hansa/ports/staging.hpp"
#include "hansa/types/rng.hpp"
#include "hansa/types/sessions/workspace.hpp"
#include "src/simulator/engine/timeline.hpp"

namespace hansa::sim {

class FileTransfers {
 public:
  using Tell = std::function<void(StagingEvent event)>;
  using Reachable = std::function<bool(const SiteName& peer)>;

  FileTransfers(Timeline& timeline, Rng rng, Tell tell, Reachable reachable)
      : timeline_(timeline), rng_(rng), tell_(std::move(tell)), reachable_(std::move(reachable)) {}

  double inputs_fail = 0;  // how often inputs can never be had
  bool full = false;       // no room: everything waits
  // What a run has saved by now, which then always arrives. Without it states are drawn, and some are not whole.
  std::function<CheckpointState(const RunKey& run)> state_of;
  std::set<SiteName> stalled;                            // the peers with which only small messages are exchanged
  std::function<void(const SiteName& peer)> break_link;  // needed once a link stalls

  void probe(const SiteName& peer, std::function<void()> answered) {
    timeline_.after(some_time(2'000), [this, peer, answered = std::move(answered), life = life_] {
      if (life == life_ && gets_through(peer)) answered();
    });
  }
  void perform(const StagingCommand& command) {
    std::visit([this](const auto& content) { on(content); }, command);
  }
  // The daemon is gone.
  void crash() {
    ++life_;
    under_way_.clear();
    copies_.clear();
    watched_.clear();
  }

 private:
  enum class Way : std::uint8_t { in, home };
  using Travel = std::pair<RunKey, Way>;

  void on(const FetchInputs& command) {
    const Travel travel{command.run, Way::in};
    if (under_way_.contains(travel)) return;
    const bool fails = rng_.unit() < inputs_fail;
    bring(travel, command.origin,
          fails ? StagingEvent{InputsFailed{command.run, ReasonCode::chunk_lost_again}}
                : StagingEvent{InputsReady{command.run, command.makes_folder}});
  }
  void on(const CollectOutputs& command) {
    OutputsCollected event{.run = command.run};
    if (rng_.below(2) == 0) {
      event.outputs.bytes[0] = 1;
      event.bytes = 1'000;
    }
    watched_.erase(command.run);
    if (!command.checkpoint.empty()) event.checkpoint = some_state(command.run);
    collect(event);
  }
  void on(const PullOutputs& command) {
    const Travel travel{command.run, Way::home};
    if (under_way_.contains(travel) && !copies_.contains(command.run)) return;
    copies_.erase(command.run);
    bring(travel, command.host, OutputsHome{.run = command.run});
  }
  // The last state of a run takes the place of an earlier one that is on its way.
  void on(const BringCheckpoint& command) {
    const Travel travel{command.run, Way::home};
    const bool is_copy = copies_.contains(command.run);
    if (under_way_.contains(travel) && (!is_copy || !command.run_is_over)) return;
    copies_.erase(command.run);
    if (!command.run_is_over) copies_.insert(command.run);
    CheckpointHome home{.run = command.run, .host = command.host, .payload = {}, .state = command.state, .problem = {}};
    if (state_of || rng_.below(4) != 0) {
      home.payload = command.payload;
      home.bundle_bytes = 1'000;
    }
    bring(travel, command.host, home);
  }
  // What was on its way home goes on: the origin waits for it, though the host may have nothing more to give.
  void on(const DropRunFiles& command) {
    under_way_.erase({command.run, Way::in});
    watched_.erase(command.run);
  }
  void on(const DropJobFiles& command) {
    std::erase_if(under_way_, [&](const auto& travel) { return travel.first.first.job == command.job; });
  }
  void on(const WatchCheckpoint& command) {
    if (watched_.insert(command.run).second) write_states(command.run);
  }
  void on(const OpenWorkspace& command) {
    collect(WorkspaceOpened{command.run.job, *workspace_in(command.request->volumes)});
  }
  void on(const CheckMisses& command) {
    collect(MissesChecked{.run = command.run, .until = command.until, .reached = command.until});
  }
  void on(const ReadFolder& command) { collect(FolderRead{.job = command.run.job, .payload = command.payload}); }
  void on(const DropCheckpoint& command) {
    if (copies_.erase(command.run) > 0) under_way_.erase({command.run, Way::home});
  }

  // Now and then a run has written no whole state.
  CheckpointState some_state(const RunKey& run) {
    if (state_of) return state_of(run);
    if (rng_.below(4) == 0) return {.list = {}, .written = {}, .problem = ReasonCode::checkpoint_list_malformed};
    CheckpointState state{.list = {{}}, .list_bytes = 10, .bytes = 1'000, .written = {}, .problem = {}};
    state.list[0].bytes[0] = static_cast<std::uint8_t>(1 + rng_.below(255));
    return state;
  }
  void write_states(const RunKey& run) {
    timeline_.after(some_time(20'000), [this, run, life = life_] {
      if (life != life_ || !watched_.contains(run)) return;
      if (const auto state = some_state(run); state.exists()) tell_(CheckpointMade{.run = run, .state = state});
      write_states(run);
    });
  }

  Duration some_time(std::uint64_t ms_max) {
    return std::chrono::milliseconds(1 + static_cast<std::int64_t>(rng_.below(ms_max)));
  }
  void collect(const StagingEvent& event) {
    timeline_.after(some_time(500), [this, event, life = life_] {
      if (life != life_) return;
      if (full) return collect(event);
      tell_(event);
    });
  }
  bool gets_through(const SiteName& peer) {
    if (!reachable_(peer)) return false;
    if (stalled.contains(peer)) break_link(peer);
    return !stalled.contains(peer);
  }
  // Tried again until the peer is there, unless nobody wants it any more.
  void bring(const Travel& travel, const SiteName& from, StagingEvent event) {
    under_way_[travel] = ++last_;
    timeline_.after(some_time(5'000), [this, travel, from, event = std::move(event), number = last_, life = life_] {
      const auto found = under_way_.find(travel);
      if (life != life_ || found == under_way_.end() || found->second != number) return;
      if (full || !gets_through(from)) return bring(travel, from, event);
      under_way_.erase(found);
      copies_.erase(travel.first);
      tell_(event);
    });
  }

  Timeline& timeline_;
  Rng rng_;
  Tell tell_;
  Reachable reachable_;
  std::map<Travel, std::uint64_t> under_way_;  // with a number, as another may take its place
  std::set<RunKey> copies_;                    // of them, states of runs that go on
  std::set<RunKey> watched_;
  std::uint64_t last_ = 0;
  std::uint64_t life_ = 0;
};

}  // namespace hansa::sim
