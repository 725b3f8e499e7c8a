#include "protocol/controller/placement/transfer_speeds.hpp"

namespace hansa {

void TransferSpeeds::follow(Now now, const std::vector<StagingCommand>& commands) {
  for (const auto& command : commands) {
    if (const auto* fetch = std::get_if<FetchInputs>(&command);
        fetch && fetch->origin != self_ && fetch->volumes.empty()) {
      const auto* run = host_.find(fetch->run);
      if (run == nullptr || !run->lacks_folder) fetching_.try_emplace(fetch->run, now.instant);
    }
    if (const auto* pull = std::get_if<PullOutputs>(&command); pull && pull->host != self_) {
      fetching_.try_emplace(pull->run, now.instant);
    }
    if (const auto* drop = std::get_if<DropRunFiles>(&command)) fetching_.erase(drop->run);
  }
}

void TransferSpeeds::hear(Now now, const StagingEvent& event) {
  const auto take = [&](const RunKey& run) {
    const auto since = fetching_.extract(run);
    return since ? now.instant - since.mapped() : Duration{0};
  };
  if (const auto* ready = std::get_if<InputsReady>(&event)) {
    const auto* run = host_.find(ready->run);
    const auto elapsed = take(ready->run);
    if (run) measured(run->record.origin, run->record.request->bundle_bytes, elapsed);
  }
  if (const auto* home = std::get_if<OutputsHome>(&event)) {
    const auto* job = origin_.find(home->run.job);
    const auto* ended = job ? std::get_if<Ended>(&job->record.state) : nullptr;
    const auto elapsed = take(home->run);
    if (ended) measured(ended->host, ended->outcome->output_bytes, elapsed);
  }
  if (const auto* failed = std::get_if<InputsFailed>(&event)) take(failed->run);
}

void TransferSpeeds::measured(const SiteName& peer, std::uint64_t bytes, Duration elapsed) {
  constexpr std::uint64_t enough_bytes = 1u << 20;  // a smaller transfer would measure only the round trip
  if (bytes < enough_bytes || elapsed <= Duration{0}) return;
  const auto speed = static_cast<double>(bytes) / seconds(elapsed);
  auto& known = speeds_[peer];
  known = known == 0 ? speed : known + (speed - known) / 4;
}

double TransferSpeeds::bytes_per_second(const SiteName& peer) const {
  const auto speed = speeds_.find(peer);
  return speed == speeds_.end() ? 0 : speed->second;
}

}  // namespace hansa
