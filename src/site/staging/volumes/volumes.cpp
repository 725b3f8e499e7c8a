#include "src/site/staging/volumes/volumes.hpp"

#include <algorithm>

#include "hansa/types/utf8.hpp"
#include "messages/datasets.hpp"
#include "messages/limits.hpp"
#include "src/files/chunk.hpp"
#include "src/site/staging/clock.hpp"

namespace hansa::staging {

Volumes::Volumes(VolumeOptions options, VolumeSeams seams)
    : options_(std::move(options)),
      seams_(std::move(seams)),
      store_(options_, [this](const ContentHash& user) { return outputs_.with_kept(seams_.needed(user)); }),
      cache_(options_, [this](const RunKey& run) { return seams_.directory.life_of(run) == RunLife::alive; }),
      stager_(options_, store_, cache_, seams_.sender),
      timer_("volumes", [this](Instant now) { return std::min(tidy(now), save_workspaces(now)); }) {
  options_.shrink_cache = std::bind_front(&VolumeCache::yield_disk, &cache_);
  timer_.post([] {});
}

void Volumes::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_all();
  timer_.stop();
  servers_.stop();
  stager_.stop();
  guest_workspaces_.stop();
  workspaces_.stop();
  outputs_.stop();
}

// Collects garbage once a minute, but not at the start: the volumes of runs in the journal must be pinned first.
Instant Volumes::tidy(Instant now) {
  if (now < tidy_due_) return tidy_due_;
  store_.collect_garbage();
  outputs_.collect_garbage();
  cache_.tidy();
  const std::lock_guard lock(mutex_);
  std::erase_if(grants_, [&](const auto& grant) { return grant.second.used + grant.second.lasts < now; });
  std::erase_if(copies_, [](const auto& copy) { return !copy.second.state.problem.empty(); });
  return tidy_due_ = boot_now() + tidy_every;
}

Instant Volumes::save_workspaces(Instant now) {
  if (now < saves_due_) return saves_due_;
  workspaces_.save_running();
  return saves_due_ = now + options_.workspace_save;
}

// Returns whether the message concerns volumes. A full queue drops a request, and the peer repeats it.
bool Volumes::take(const SiteName& from, BulkMessage& message) {
  auto* data = std::get_if<ChunkData>(&message);
  const auto* missing = std::get_if<ChunkMissing>(&message);
  if (data != nullptr || missing != nullptr) {
    const auto request = data != nullptr ? data->request : missing->request;
    if ((request & volume_request_bit) == 0) return false;
    if (const auto download = (request & output_request_bit) != 0 ? outputs_.download_for(from, request)
                                                                  : stager_.download_for(from, request))
      data != nullptr ? download->on_data(std::move(*data)) : download->on_missing(*missing);
  } else if (const auto* get = std::get_if<VolumeGet>(&message)) {
    (void)servers_.post(holder_of_request(from, *get), [this, from, copy = *get] { serve(from, copy); });
  } else if (const auto* offered = std::get_if<VolumeOffer>(&message)) {
    const auto& volume = offered->volume;
    const VolumeOffer bounded{
        cut_to_bytes(offered->user, 256),
        {.hash = volume.hash, .name = cut_to_bytes(volume.name, 64), .bytes = volume.bytes, .files = volume.files}};
    // A peer can make up user names, so all its offers share one queue.
    (void)servers_.post({.party = "offers", .site = from.value},
                        [this, from, bounded] { seams_.sender.send(from, answer_offer(from, bounded)); });
  } else if (const auto* state = std::get_if<VolumeState>(&message)) {
    hear(from, *state);
  } else if (const auto* asked = std::get_if<WorkspaceGet>(&message)) {
    guest_workspaces_.on_get(from, *asked);
  } else if (const auto* packed = std::get_if<WorkspaceData>(&message)) {
    workspaces_.on_data(from, *packed);
  } else {
    return false;
  }
  return true;
}

// --- As a host ------------------------------------------------------------------------------------------------------

void Volumes::stage(const FetchInputs& command, Done done) {
  const auto run = command.run;
  auto on_end = [run, tell = std::move(done)](const Status& status) {
    if (status) return tell(std::nullopt);
    const auto kind = status.error().kind;
    const auto why = reason_of(status.error());
    tell(InputsFailed{
        run, why,
        kind == ErrorKind::refused || kind == ErrorKind::corrupt || why.code == ReasonCode::volume_not_stored});
  };
  cache_.pin(run, command.volumes);
  stager_.stage({.run = run,
                 .origin = command.origin,
                 .holder = seams_.directory.holder_of_run(run),
                 .volumes = command.volumes,
                 .on_progress =
                     [this, run](std::uint64_t bytes) {
                       seams_.handler.on_event(InputsProgress{run, bytes});
                     },
                 .on_end = std::move(on_end),
                 .organisation = seams_.directory.organisation_of_run(run) ? seams_.directory.user_of(run) : "",
                 .user = command.user,
                 .owner = command.owner});
}

std::vector<StagedVolume> Volumes::staged(const SiteName& origin, const std::vector<Volume>& volumes) {
  std::vector<StagedVolume> all;
  all.reserve(volumes.size());
  for (const auto& volume : volumes) all.push_back({volume, cache_.folder_of(origin, volume)});
  return all;
}

VolumeState Volumes::answer_offer(const SiteName& from, const VolumeOffer& message) {
  const auto& volume = message.volume;
  std::unique_lock lock(mutex_);
  if (const auto known = copies_.find({from, volume.hash}); known != copies_.end())
    return known->second.state.problem.empty() ? known->second.state : copies_.extract(known).mapped().state;
  lock.unlock();
  if (!cache_.folder_of(from, volume).empty()) return {.volume = volume.hash, .bytes = volume.bytes, .is_whole = true};
  const auto begun = begin_copy(from, message);
  return {.volume = volume.hash, .problem = begun ? StatedReason() : StatedReason(reason_of(begun.error()))};
}

// Charges an offer to the same party as the runs of its user.
ShareHolder Volumes::holder_of_offer(const SiteName& from, const VolumeOffer& offer) const {
  if (from == options_.self) return holder_of_user(offer.user);
  return holder_of_guest(hash_of_party(offer.user), person_id_of(offer.user), from);
}

Status Volumes::begin_copy(const SiteName& from, const VolumeOffer& message) {
  if (auto admitted = from == options_.self ? success() : seams_.admits(from, message); !admitted) return admitted;
  const SiteVolume key{from, message.volume.hash};
  const auto holder = holder_of_offer(from, message);
  const auto share = copy_shares_.take(holder.at(from));
  if (!share) return overloaded({ReasonCode::too_many_at_once, {{"what", "copies"}}});
  {
    const std::lock_guard lock(mutex_);
    if (!copies_.emplace(key, Copy{{.volume = key.second}, share}).second) return success();
  }
  const auto on_progress = [this, key](std::uint64_t bytes) {
    const std::lock_guard lock(mutex_);
    if (const auto copy = copies_.find(key); copy != copies_.end()) copy->second.state.bytes = bytes;
  };
  const auto on_end = [this, key, share](const Status& status) {
    const std::lock_guard lock(mutex_);
    copies_.erase(key);
    if (!status) copies_[key] = {{.volume = key.second, .problem = reason_of(status.error())}, share};
  };
  const auto party = from == options_.self ? party_of(message.user) : guest_party(hash_of_party(message.user), from);
  stager_.stage({{}, from, holder, {message.volume}, on_progress, on_end, is_platform_user(message.user) ? party : ""});
  return success();
}

// --- As an origin ---------------------------------------------------------------------------------------------------

std::string Volumes::user_who_offered(const SiteName& to, const ContentHash& volume) {
  const std::lock_guard lock(mutex_);
  const auto grant = grants_.find({to, volume});
  return grant == grants_.end() ? "" : grant->second.offered_by;
}

ShareHolder Volumes::holder_of_request(const SiteName& from, const VolumeGet& get) {
  const bool is_for_copy = get.run == RunKey{};
  return (is_for_copy ? holder_of_user(user_who_offered(from, get.volume)) : seams_.directory.holder_of_run(get.run))
      .at(from);
}

bool Volumes::hosts_run_with_volume(const SiteName& site, const VolumeGet& get) const {
  return seams_.directory.is_host(site, get.run) && seams_.job_names(site, get.run.job, get.volume);
}

// Returns the store from which the peer may read the volume. Its permission outlasts the run that asked first, because
// other runs at that host may wait for the same transfer.
Result<const UserVolumes*> Volumes::holder_for(const SiteName& from, const VolumeGet& get) {
  if (const auto* made_here = outputs_.holder_for(from, get)) return made_here;
  const bool is_host = hosts_run_with_volume(from, get);
  // Stop a transfer that a now suspended user asked for. On this error, runs that wait for it ask again themselves.
  if (get.run == RunKey{} && !seams_.may_go_on(user_who_offered(from, get.volume)))
    return not_found(ReasonCode::chunk_not_of_run);
  const std::lock_guard lock(mutex_);
  if (!is_host && !grants_.contains({from, get.volume})) return not_found(ReasonCode::chunk_not_of_run);
  auto& grant = grants_[{from, get.volume}];
  grant.used = boot_now();
  if (grant.holder == nullptr || !grant.holder->has(get.volume)) grant.holder = store_.holder_of(get.volume);
  if (grant.holder == nullptr) return volume_gone(get.volume);
  return grant.holder;
}

// A grant is not enough for the key of a linked data set: the site must host that run now.
Result<StoredChunk> Volumes::read_for(const SiteName& from, const VolumeGet& get, const UserVolumes& holder) {
  if (get.hash != key_of_link) return holder.read(get.volume, get.hash);
  if (!hosts_run_with_volume(from, get)) return not_found(ReasonCode::chunk_not_of_run);
  auto key = holder.key_of(get.volume);
  if (!key) return key.error();
  return StoredChunk{std::move(*key), {}};
}

// Retries for about a second while the lane is full, because the host would repeat its request only much later.
void Volumes::serve(const SiteName& from, const VolumeGet& get) {
  const auto holder = holder_for(from, get);
  const auto chunk = holder ? read_for(from, get, **holder) : holder.error();
  if (!chunk) {
    seams_.sender.send(from, ChunkMissing{get.request, get.hash, reason_of(chunk.error())});
    return;
  }
  for (auto pause = std::chrono::milliseconds(10);
       !seams_.sender.send(from, ChunkData{get.request, get.hash, chunk->zstd}); pause *= 2) {
    std::unique_lock lock(mutex_);
    if (pause > std::chrono::seconds(1) || changed_.wait_for(lock, pause, [this] { return is_stopping_; })) return;
  }
}

Result<VolumeState> Volumes::offer(const SiteName& site, const VolumeOffer& message) {
  if (site == options_.self) return answer_offer(site, message);
  std::unique_lock lock(mutex_);
  auto& grant = grants_[{site, message.volume.hash}];
  grant.used = boot_now();
  grant.offered_by = message.user;
  grant.lasts = std::chrono::hours(24);  // the site may queue this transfer behind others
  const auto before = grant.answers;
  for (int tries = 0; tries < 5 && !is_stopping_; ++tries) {
    lock.unlock();
    seams_.sender.send(site, message);
    lock.lock();
    if (changed_.wait_for(lock, std::chrono::seconds(1), [&] { return grant.answers != before; })) return grant.state;
  }
  return unreachable({ReasonCode::dataset_copy_silent, {{"site", site.value}}});
}

void Volumes::hear(const SiteName& from, const VolumeState& state) {
  const std::lock_guard lock(mutex_);
  const auto grant = grants_.find({from, state.volume});
  if (grant == grants_.end()) return;
  grant->second.state = state;
  ++grant->second.answers;
  changed_.notify_all();
}

// If the store has dropped chunks of files that were skipped as unchanged, packs again and reads every file.
Result<Volume> Volumes::add(const ChunkOwner& user, const Pack& pack) {
  struct Sink final : ChunkSink {
    explicit Sink(UserVolumes& own) : volumes(own) {}
    Status put(const ContentHash& hash, std::string_view bytes) override {
      return volumes.missing({hash}).empty() ? success() : volumes.put(hash, seal_chunk(bytes));
    }
    UserVolumes& volumes;
  } sink(store_.of(user.id));
  const auto attempt = [&](bool reads_all) {
    const auto hash = pack({options_.limits, sink, reads_all});
    return hash ? sink.volumes.commit(*hash) : hash.error();
  };
  auto volume = attempt(false);
  return !volume && volume.error().kind == ErrorKind::not_found ? attempt(true) : volume;
}

}  // namespace hansa::staging
