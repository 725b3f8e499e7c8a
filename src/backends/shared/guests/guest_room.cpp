#include "src/backends/shared/guests/guest_room.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "src/backends/shared/guests/guest_shares.hpp"
#include "src/base/os/layer_record.hpp"
#include "src/node/run/disk_use.hpp"
#include "src/node/run/disk_warning.hpp"
#include "src/node/run/start_claim.hpp"

namespace hansa {

GuestRoom::GuestRoom(const BackendSettings& settings, const RunFolders& folders)
    : settings_(settings), folders_(folders) {
  for (const auto& run : folders_.all()) {
    if (is_over(run)) continue;
    const auto spec =
        RunSpec::from_text(read_file_at(open_folder(folders_.control_of(run)).get(), "spec").value_or(""));
    if (spec) watch(run, *spec);
  }
}

// Listing all runs for each of 10,000 short guests would take quadratic time, so the last sum serves until the disk has
// changed noticeably.
std::uint64_t GuestRoom::deletable_bytes(std::uint64_t free_bytes) const {
  const std::lock_guard lock(measuring_);
  const auto [less, more] = std::minmax(free_bytes, deletable_.free_bytes);
  if (more - less > more / 64 || Clock::now() > deletable_.at + std::chrono::seconds(5))
    deletable_ = {disk_.deletable_bytes(), free_bytes, Clock::now()};
  return deletable_.bytes + settings_.disk.idle_cache_bytes();
}

// Frees up to 1 GiB above free_bytes_min, which is about what a fast disk can write between two checks.
DiskSpace GuestRoom::keep_ahead(const DiskSpace& space) const {
  const auto ahead = std::min<std::uint64_t>(std::uint64_t{1} << 30, space.all_bytes / 4);
  if (!has_guests() || (space.free_bytes >= settings_.disk.free_bytes_min + ahead && !space.lacks_files)) return space;
  RunDisk(folders_, settings_.disk).make_room_for(ahead);
  settings_.disk.shrink_cache(ahead);
  return space_at(folders_.root());
}

// Runs under a batch system (pulse_us > 0) may wait for long, so their limits don't reduce the space of new guests.
Status GuestRoom::bound(const StartRun& command, RunSpec& spec) const {
  constexpr std::uint64_t loop_bytes_max = std::uint64_t{1} << 43;
  const auto& rules = settings_.disk;
  const auto layer = LayerRecord::read_beside(spec.work_folder);  // its files may be copied to the guest's disk
  const auto input_bytes = bytes_used(spec.work_folder) + (layer ? layer->bytes : 0);
  auto free_bytes = space_at(folders_.root()).free_bytes;
  free_bytes += deletable_bytes(free_bytes);
  std::uint64_t promised = 0;
  if (const std::lock_guard lock(mutex_); spec.pulse_us == 0) {
    for (const auto& [run, guest] : guests_)
      promised += run == command.run ? 0 : static_cast<std::uint64_t>(guest.bytes_max);
  }
  const auto room = free_bytes - std::min(free_bytes, rules.free_bytes_min + input_bytes);
  auto share = disk_share(share_of_site(command.allocation, settings_.pools), room, promised);
  auto named = rules.guest_bytes_max > 0 ? rules.guest_bytes_max : rules.run_bytes_max;
  if (const auto asked = std::uint64_t{spec.launch.disk_mib.value_or(0)} << 20; asked > 0) {
    const auto most = named > 0 ? named : std::max(share.bytes_max, (room - std::min(room, promised)) / 2);
    if (asked > most)
      return refusal({ReasonCode::disk_not_available, {{"asked", size_text(asked)}, {"most", size_text(most)}}});
    named = share.sure_bytes = asked;
  }
  spec.disk_bytes_max = static_cast<std::int64_t>(named > 0 ? std::min(named, loop_bytes_max) : share.bytes_max);
  spec.limits = {.disk_share_bytes = static_cast<std::int64_t>(share.sure_bytes),
                 .disk_reserve_bytes = static_cast<std::int64_t>(rules.free_bytes_min),
                 .input_bytes = static_cast<std::int64_t>(input_bytes),
                 .processes_max = static_cast<std::int64_t>(process_share(command.allocation.per_node))};
  const auto& asked = command.request->resources;
  if (asked.per_node.memory_mib == 0 && !asked.exclusive && !asked.whole_memory)
    spec.limits.memory_share_mib = static_cast<std::int64_t>(command.allocation.per_node.memory_mib);
  return success();
}

void GuestRoom::watch(const RunKey& run, const RunSpec& spec) {
  const std::lock_guard lock(mutex_);
  if (spec.limits.apply() && !is_trial(run))
    guests_[run] = {spec.disk_bytes_max, spec.limits, spec.pulse_us > 0, spec.launch.idle_s.has_value()};
}

void GuestRoom::release(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  guests_.erase(run);
}

bool GuestRoom::has_guests() const {
  const std::lock_guard lock(mutex_);
  return !guests_.empty();
}

bool GuestRoom::is_over(const RunKey& run) const {
  const auto control = open_folder(folders_.control_of(run));
  if (!control.valid() || ::faccessat(control.get(), "status", F_OK, 0) == 0) return true;
  const auto claim = read_claim(control.get());
  return claim && claim->by_host;
}

bool GuestRoom::has(const RunKey& run) const {
  const std::lock_guard lock(mutex_);
  return guests_.contains(run);
}

// A guest on a local disk gets no pause, since looks cost little there.
std::chrono::milliseconds GuestRoom::safe_pause() const {
  constexpr std::uint64_t fastest_bytes_per_ms = 2u << 20;
  const std::lock_guard lock(mutex_);
  if (guests_.empty()) return std::chrono::milliseconds::max();
  auto room = free_bytes_measured_ - std::min(free_bytes_measured_, settings_.disk.free_bytes_min);
  for (const auto& [run, guest] : guests_)
    room = std::min(room, guest.full_at_filled - std::min(guest.full_at_filled, filled_bytes_));
  return std::chrono::milliseconds(room / fastest_bytes_per_ms);
}

// Schedules the guest's next measurement, which is slow on a shared file system. It is due when the disk has filled by
// half of the guest's remaining limit. Others' deletions can mask that, so it is also due after 1 s per remaining MiB.
void GuestRoom::postpone(Guest& guest, std::int64_t used_bytes) const {
  if (!guest.is_on_shared_disk) return;
  const auto left = std::max<std::int64_t>(0, guest.bytes_max - used_bytes);
  guest.full_at_filled = filled_bytes_ + static_cast<std::uint64_t>(left);
  guest.due_at_filled = filled_bytes_ + static_cast<std::uint64_t>(left) / 2;
  guest.due_at =
      Clock::now() + std::min<std::chrono::seconds>(std::chrono::minutes(30), std::chrono::seconds(left >> 20));
}

std::map<RunKey, GuestRoom::Guest> GuestRoom::guests_to_measure(bool is_short) {
  const std::lock_guard lock(mutex_);
  const auto is_due = [&, now = Clock::now()](const auto& each) {
    return is_short || filled_bytes_ >= each.second.due_at_filled || now >= each.second.due_at;
  };
  std::erase_if(guests_, [&](const auto& each) { return is_due(each) && is_over(each.first); });
  std::map<RunKey, Guest> due;
  std::copy_if(guests_.begin(), guests_.end(), std::inserter(due, due.end()), is_due);
  return due;
}

bool GuestRoom::is_time_to_measure(std::uint64_t free_bytes) {
  constexpr std::uint64_t step_bytes = 8u << 20;
  free_bytes_measured_ = std::max(free_bytes_measured_, free_bytes);
  if (free_bytes_measured_ - free_bytes < step_bytes && Clock::now() < measured_at_ + std::chrono::seconds(5))
    return false;
  const std::lock_guard lock(mutex_);
  filled_bytes_ += std::exchange(free_bytes_measured_, free_bytes) - free_bytes;
  measured_at_ = Clock::now();
  return true;
}

// Gives a session its warning, or takes it back. Returns whether the session still has time to make room.
bool GuestRoom::keep_warning(const RunKey& run, bool is_above) const {
  namespace files = std::filesystem;
  const auto path = files::path(folders_.control_of(run)) / disk_warning_file;
  std::error_code error;
  if (!is_above) {
    files::remove(path, error);
    return true;
  }
  if (!files::exists(path, error)) std::ofstream(path).close();
  const auto warned_at = files::last_write_time(path, error);
  return !error && files::file_time_type::clock::now() < warned_at + disk_warning_time;
}

std::vector<std::pair<RunKey, StopRequest>> GuestRoom::overdrawn(std::uint64_t free_bytes) {
  if (!has_guests() || !is_time_to_measure(free_bytes)) return {};
  const bool is_short = free_bytes < settings_.disk.free_bytes_min / 2;
  std::vector<std::pair<RunKey, StopRequest>> found;
  std::pair<std::int64_t, RunKey> worst{};
  for (const auto& [run, guest] : guests_to_measure(is_short)) {
    const bool has_disk = !guest.limits.disk_formatter.empty();
    if (has_disk && !is_short) continue;
    const auto used = static_cast<std::int64_t>(bytes_used(folders_.of(run) + (has_disk ? disk_file : ""))) -
                      guest.limits.input_bytes;
    const bool is_above = !has_disk && used > guest.bytes_max;
    const bool is_spared = guest.is_session && keep_warning(run, is_above) && !is_short;
    if (is_above && !is_spared) found.emplace_back(run, StopRequest::disk_limit);
    worst = std::max(worst, {used - guest.limits.disk_share_bytes, run});
    if (const std::lock_guard lock(mutex_); guests_.contains(run)) postpone(guests_.at(run), used);
  }
  if (is_short && found.empty() && worst.first > 0) found.emplace_back(worst.second, StopRequest::disk_reserve);
  return found;
}

}  // namespace hansa
