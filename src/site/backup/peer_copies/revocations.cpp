// The file has two lines, each a batch: the latest change of each ban and data set, then the unsent changes.
#include "src/site/backup/peer_copies/revocations.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>

#include "messages/site_files.hpp"
#include "src/base/os/replace_file.hpp"

namespace hansa::sealed {

static bool can_be_undone(const Change& change) {
  return change.kind == Kind::ban || change.kind == Kind::dataset_sites;
}

static bool is_ban(const Change& change) {
  return std::holds_alternative<Ban>(change.record);
}

// A ban that is in the journal but not in the revocations file gets the lowest version. The journal may come from an
// old backup, so any change to that ban that peers return must win.
Result<std::unique_ptr<Revocations>> Revocations::open(Parts parts, const std::set<std::string>& banned) {
  std::unique_ptr<Revocations> opened(new Revocations(std::move(parts)));
  if (auto loaded = opened->load(); !loaded) return loaded.error();
  for (const auto& site : banned) {
    const auto known = opened->latest_.find(site);
    if (known == opened->latest_.end() || !is_ban(known->second)) opened->add({Kind::ban, site, 0, Ban{}}, 1);
  }
  for (const auto& [site, change] : opened->latest_) {
    if (is_ban(change) && !banned.contains(site)) opened->not_in_force_.insert(site);
  }
  return opened;
}

Status Revocations::load() {
  std::ifstream file(parts_.path);
  if (!file && errno == ENOENT) return success();
  if (!file)
    return internal_error({ReasonCode::site_file_forbidden, {{"path", parts_.path}, {"error", std::strerror(errno)}}});
  const auto next_line = [&] {
    std::string line;
    std::getline(file, line);
    return read_batch(line);
  };
  const auto latest = next_line();
  const auto unsent = next_line();
  if (!latest || !unsent) return corrupt({ReasonCode::revocations_damaged, {{"path", parts_.path}}});
  for (const auto& each : *latest) latest_[each.id] = each;
  unsent_ = *unsent;
  return success();
}

Status Revocations::save() const {
  Batch latest;
  for (const auto& [id, change] : latest_) latest.push_back(change);
  if (replace_file(parts_.path, to_bytes(latest) + '\n' + to_bytes(unsent_) + '\n', {.is_synced = true}))
    return success();
  return internal_error({ReasonCode::site_file_not_written, {{"path", parts_.path}, {"error", std::strerror(errno)}}});
}

void Revocations::add(Change change, std::int64_t version_min) {
  std::erase_if(unsent_, [&](const Change& each) { return each.kind == change.kind && each.id == change.id; });
  if (can_be_undone(change)) {
    change.version = std::max(version_min, latest_[change.id].version + 1);
    latest_[change.id] = change;
    not_in_force_.erase(change.id);
  }
  unsent_.push_back(std::move(change));
}

Status Revocations::note(Change change) {
  const auto now = parts_.clock();
  const std::lock_guard lock(mutex_);
  // Drop expired sign-outs: a site without peers never sends them, and would collect them for ever.
  std::erase_if(unsent_, [&](const Change& each) {
    const auto* sign_out = std::get_if<SignOut>(&each.record);
    return sign_out != nullptr && sign_out->until_ms < now.unix_ms;
  });
  add(std::move(change), now.unix_ms);
  return save();
}

// Sign-outs go last, so that a flood of them delays no ban. A token is sent alone, so that release 0.4.0 can read it.
Result<Batch> Revocations::next_batch() const {
  constexpr std::size_t changes_max = 50;
  const std::lock_guard lock(mutex_);
  for (const auto kind : {Kind::ban, Kind::token, Kind::invitation, Kind::dataset_sites, Kind::session}) {
    Batch batch;
    for (const auto& each : unsent_) {
      if (each.kind == kind && batch.size() < (kind == Kind::token ? 1 : changes_max)) batch.push_back(each);
    }
    if (!batch.empty()) return batch;
  }
  return Batch();
}

Status Revocations::mark_sent(const Batch& batch) {
  const std::lock_guard lock(mutex_);
  std::erase_if(unsent_, [&](const Change& each) { return std::ranges::count(batch, each) > 0; });
  return save();
}

// The lock is released while the change is enforced, because enforcing may call note().
Status Revocations::apply_one(const Change& change) {
  const auto is_outdated = [&] {
    return can_be_undone(change) && latest_.contains(change.id) && latest_.at(change.id).version >= change.version;
  };
  std::unique_lock lock(mutex_);
  if (is_outdated()) return success();
  lock.unlock();
  auto done = parts_.enforce(change);
  if (!done && done.error().kind != ErrorKind::not_found) return done;
  lock.lock();
  if (!can_be_undone(change) || is_outdated()) return success();
  latest_[change.id] = change;
  not_in_force_.erase(change.id);
  if (!done && is_ban(change)) not_in_force_.insert(change.id);
  return save();
}

Status Revocations::apply(const Batch& batch) {
  for (const auto& change : batch) {
    if (auto done = apply_one(change); !done) return done;
  }
  return success();
}

void Revocations::enforce_bans() {
  std::unique_lock lock(mutex_);
  for (const auto& site : std::set(not_in_force_)) {
    const auto ban = latest_.at(site);
    lock.unlock();
    const bool is_in_force = is_ban(ban) && parts_.enforce(ban).ok();
    lock.lock();
    if (is_in_force) not_in_force_.erase(site);
  }
}

}  // namespace hansa::sealed
