#include "src/simulator/replay/files.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "src/simulator/replay/lending.hpp"
#include "src/simulator/replay/requests.hpp"

namespace hansa::replay {

double Link::send(double bytes, Done done) {
  advance();
  auto key = sent_each_ + bytes;
  while (transfers_.contains(key)) key = std::nextafter(key, HUGE_VAL);
  transfers_[key] = [this, bytes, since = timeline_.now(), arrived = std::move(done)] {
    arrived(bytes / std::max(seconds(timeline_.now() - since), 1e-6));
  };
  arm();
  return key;
}

double Link::cancel(double key) {
  advance();
  transfers_.erase(key);
  arm();
  return std::max(0.0, key - sent_each_);
}

void Link::advance() {
  const auto passed = timeline_.now() - std::exchange(counted_at_, timeline_.now());
  if (!transfers_.empty()) sent_each_ += seconds(passed) * bytes_per_second_ / static_cast<double>(transfers_.size());
}

void Link::arm() {
  ++version_;
  if (transfers_.empty()) return;
  const auto left = (transfers_.begin()->first - sent_each_) * static_cast<double>(transfers_.size());
  timeline_.after(lasting(std::min(left / bytes_per_second_, trace_seconds_max)), [this, version = version_] {
    if (version != version_) return;
    advance();
    const auto first = transfers_.extract(transfers_.begin());
    arm();
    first.mapped()();
  });
}

Cache::Key Cache::key_of(const SiteName& origin, const Volume& volume) const {
  const bool is_public = std::ranges::find(config_.public_names, volume.name) != config_.public_names.end();
  return {is_public ? SiteName{} : origin, volume.kind, volume.name};
}

Result<VolumeEstimate> Cache::estimate(const SiteName& origin, const std::vector<Volume>& volumes) const {
  if (total_bytes(volumes) > config_.cache_bytes_max) return usage_error("its files are larger than this site's cache");
  VolumeEstimate sum;
  for (const auto& volume : volumes) {
    const auto entry = entries_.find(key_of(origin, volume));
    if (entry == entries_.end() || !entry->second.is_whole) sum.missing_bytes += volume.bytes;
  }
  if (const auto speed = speeds_.find(origin); speed != speeds_.end())
    sum.bytes_per_second = static_cast<std::uint64_t>(speed->second);
  return sum;
}

std::pair<Cache::Entry&, bool> Cache::use(const SiteName& origin, const Volume& volume, Instant now) {
  const auto key = key_of(origin, volume);
  const bool is_new = !entries_.contains(key);
  if (is_new) make_room(volume.bytes);
  auto& entry = entries_[key];
  if (is_new) bytes_ += entry.bytes = volume.bytes;
  entry.used = now;
  return {entry, is_new};
}

// Evicts the least recently used volumes, but never one that is still being transferred.
void Cache::make_room(std::uint64_t bytes) {
  const auto age = [](const auto& entry) { return std::pair(!entry.second.is_whole, entry.second.used); };
  while (bytes_ + bytes > config_.cache_bytes_max) {
    const auto oldest = std::ranges::min_element(entries_, {}, age);
    if (oldest == entries_.end() || !oldest->second.is_whole) return;
    bytes_ -= oldest->second.bytes;
    entries_.erase(oldest);
  }
}

void Cache::measured(const SiteName& origin, double bytes_per_second) {
  auto& known = speeds_[origin];
  known = known == 0 ? bytes_per_second : (known + bytes_per_second) / 2;
}

Files::Files(const Trace& trace, sim::Timeline& timeline, Tell tell)
    : trace_(trace), timeline_(timeline), tell_(std::move(tell)), received_(trace.sites.size()) {
  for (const auto& site : trace.sites) caches_.emplace_back(site.config.volumes);
}

Link& Files::link(std::size_t from, std::size_t to) {
  return links_.try_emplace({from, to}, timeline_, trace_.mbit_s[from][to] * 1e6 / 8).first->second;
}

double Files::send(std::size_t from, std::size_t to, std::uint64_t bytes, Link::Done done) {
  ++transfers_;
  received_[to] += static_cast<double>(bytes);
  return link(from, to).send(static_cast<double>(bytes), [this, arrived = std::move(done)](double bytes_per_second) {
    --transfers_;
    arrived(bytes_per_second);
  });
}

std::uint64_t Files::fetch_volume(std::size_t host, std::size_t origin, const SiteName& name, const Volume& volume,
                                  std::function<void()> arrived) {
  const auto used = caches_[host].use(name, volume, timeline_.now());
  auto* entry = &used.first;
  entry->is_whole ? arrived() : entry->waiting.push_back(std::move(arrived));
  if (!used.second) return 0;
  send(origin, host, volume.bytes, [this, host, name, entry](double bytes_per_second) {
    caches_[host].measured(name, bytes_per_second);
    entry->is_whole = true;
    for (const auto& each : std::exchange(entry->waiting, {})) each();
  });
  return volume.bytes;
}

std::uint64_t Files::fetch(std::size_t host, std::size_t origin, const FetchInputs& command,
                           std::uint64_t input_bytes) {
  const Place place{host, command.run};
  if (fetches_.contains(place)) return 0;
  const auto state = fetches_[place] = std::make_shared<Fetch>(Fetch{.origin = origin, .parts_missing = 1});
  const auto arrived = [this, place, wanted = std::weak_ptr(state)] {
    const auto still = wanted.lock();
    if (!still || --still->parts_missing > 0) return;
    fetches_.erase(place);
    tell_(place.first, InputsReady{place.second});
  };
  std::uint64_t bytes = 0;
  if (host != origin) {
    state->parts_missing += command.volumes.size() + (input_bytes > 0);
    const auto owner = name_of_owner(command.origin, command.owner);
    for (const auto& volume : command.volumes) bytes += fetch_volume(host, origin, owner, volume, arrived);
    if (input_bytes > 0)
      state->inputs = send(origin, host, input_bytes, [arrived, fetching = state.get()](double) {
        fetching->inputs.reset();
        arrived();
      });
    bytes += input_bytes;
  }
  arrived();
  return bytes;
}

void Files::drop(std::size_t host, const RunKey& run) {
  const auto dropped = fetches_.extract({host, run});
  if (!dropped) return;
  const auto& state = *dropped.mapped();
  if (!state.inputs) return;
  received_[host] -= link(state.origin, host).cancel(*state.inputs);
  --transfers_;
}

void Files::collect(std::size_t host, const CollectOutputs& command, std::uint64_t output_bytes) {
  if (!command.checkpoint.empty()) {
    ContentHash name;
    std::memcpy(name.bytes.data(), &command.run.epoch.value, sizeof command.run.epoch.value);
    return tell_(
        host, OutputsCollected{.run = command.run, .checkpoint = {.list = {name}, .bytes = bytes_of(checkpoint_gb)}});
  }
  OutputsCollected collected{.run = command.run, .bytes = output_bytes};
  collected.outputs.bytes[0] = output_bytes > 0 ? 1 : 0;
  tell_(host, collected);
}

void Files::bring(std::size_t origin, std::size_t host, const BringCheckpoint& command, std::uint64_t input_bytes) {
  CheckpointHome home{.run = command.run, .host = command.host, .payload = command.payload, .state = command.state};
  home.bundle_bytes = input_bytes + command.state.bytes;
  const auto arrived = [this, origin, home](double) { tell_(origin, home); };
  if (host == origin) return arrived(0);
  send(host, origin, command.state.bytes, arrived);
}

void Files::pull(std::size_t origin, std::size_t host, const RunKey& run, std::uint64_t output_bytes) {
  const auto arrived = [this, origin, run](double) { tell_(origin, OutputsHome{.run = run}); };
  if (host == origin || output_bytes == 0) return arrived(0);
  send(host, origin, output_bytes, arrived);
}

}  // namespace hansa::replay
