#include "src/backends/shared/guest_ids.hpp"

#include <grp.h>
#include <pwd.h>

#include <fstream>

#include "messages/health.hpp"

namespace hansa {
namespace {

bool maps_ids(const char* path, const SandboxSettings& settings) {
  std::ifstream map(path);
  for (std::uint64_t first = 0, outside = 0, count = 0; map >> first >> outside >> count;) {
    if (first <= settings.ids_from && settings.ids_from + settings.ids <= first + count) return true;
  }
  return !map.is_open();
}

bool is_id_of_host(uid_t id) {
  passwd user{}, *found_user = nullptr;
  group users{}, *found_group = nullptr;
  std::vector<char> buffer(1u << 20);  // large, because a group's entry lists all its members
  ::getpwuid_r(id, &user, buffer.data(), buffer.size(), &found_user);
  ::getgrgid_r(id, &users, buffer.data(), buffer.size(), &found_group);
  return found_user != nullptr || found_group != nullptr;
}

}  // namespace

std::string guest_name(const StartRun& command) {
  return command.request->user + "@" + command.origin.value;
}

Account guest_account(uid_t id) {
  return {.switch_user = true, .name = "hansa-guest", .uid = id, .gid = id, .groups = {id}};
}

bool machine_has_ids(const SandboxSettings& settings) {
  return maps_ids("/proc/self/uid_map", settings) && maps_ids("/proc/self/gid_map", settings);
}

GuestIds::GuestIds(const SandboxSettings& settings, RunFolders folders)
    : first_(settings.ids_from), count_(settings.ids), folders_(std::move(folders)) {
  if (!settings.has_ids) return;
  for (const auto& run : folders_.all()) {
    if (is_over(run)) continue;
    const auto spec =
        RunSpec::from_text(read_file_at(open_folder(folders_.control_of(run)).get(), "spec").value_or(""));
    if (!spec || spec->account_home.starts_with('/')) continue;  // the run has a real account, not a guest id
    holders_[spec->uid].guest = spec->isolation.guest;
    holders_[spec->uid].runs.insert(run);
  }
}

bool GuestIds::is_over(const RunKey& run) const {
  const auto has = [&](const char* file) { return ::access((folders_.control_of(run) + file).c_str(), F_OK) == 0; };
  return has("/status") || !has("/spec");
}

// Looks at the runs of this id only until it finds one that has not ended.
bool GuestIds::is_held(uid_t id) {
  const auto holder = holders_.find(id);
  if (holder == holders_.end()) return false;
  auto& runs = holder->second.runs;
  while (!runs.empty() && is_over(*runs.begin())) runs.erase(runs.begin());
  if (!runs.empty()) return true;
  holders_.erase(holder);
  return false;
}

void GuestIds::forget_ended() {
  for (auto& each : holders_) std::erase_if(each.second.runs, [&](const RunKey& run) { return is_over(run); });
  std::erase_if(holders_, [](const auto& each) { return each.second.runs.empty(); });
}

Result<Account> GuestIds::account_for(const StartRun& command) {
  constexpr std::size_t forget_every = 256;
  const auto guest = guest_name(command);
  const auto begin = std::hash<std::string>{}(guest) % count_;
  if (++starts_ % forget_every == 0) forget_ended();
  for (std::size_t step = 0; step < count_; ++step) {
    const auto id = first_ + static_cast<uid_t>((begin + step) % count_);
    const bool is_own = holders_.contains(id) && holders_.at(id).guest == guest;
    if (!is_own && (is_held(id) || is_id_of_host(id))) continue;
    holders_[id].guest = guest;
    holders_[id].runs.insert(command.run);
    return guest_account(id);
  }
  return refusal(ReasonCode::guest_ids_taken);
}

}  // namespace hansa
