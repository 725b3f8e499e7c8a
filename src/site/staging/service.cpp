#include "src/site/staging/service.hpp"

#include <sodium.h>

#include <algorithm>
#include <set>
#include <utility>

#include "messages/jobs.hpp"
#include "messages/limits.hpp"
#include "messages/requests.hpp"
#include "messages/transfers.hpp"
#include "protocol/wire/codec.hpp"
#include "src/files/chunk.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/shared_chunks.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/site/staging/results/deleted_files.hpp"
#include "src/site/staging/results/earlier_runs.hpp"
#include "src/site/staging/results/folder_records.hpp"
#include "src/site/staging/results/unmerged_runs.hpp"
#include "src/site/staging/run_files/earlier_logs.hpp"
#include "src/site/staging/store/holders.hpp"

namespace hansa::staging {
namespace {

template <class Options>
Options with_self(Options options, const SiteName& self) {
  options.self = self;
  return options;
}

ShareLimits upload_memory_limits(const StagingOptions& options) {
  const auto per_user = options.uploads_max * chunk_bytes_max;
  return {.total = 2 * per_user, .per_party = per_user, .reserve = per_user / 4};
}

}  // namespace

Result<std::unique_ptr<StagingService>> StagingService::open(StagingOptions options, StagingSeams seams) {
  if (sodium_init() < 0) return internal_error(ReasonCode::sodium_not_initialised);
  Opened opened;
  auto chunks = ChunkStore::open(options.state_folder + "/chunks", options.chunks, seams.disk);
  if (!chunks.ok()) return chunks.error();
  opened.chunks = std::move(chunks).value();
  opened.owners = std::make_unique<ChunkOwners>(options.state_folder + "/owners", *opened.chunks, seams.disk);
  auto bundles = ManifestBook::open(options.state_folder + "/bundles", *opened.chunks, *opened.owners, seams.disk);
  if (!bundles.ok()) return bundles.error();
  opened.bundles = std::move(bundles).value();
  auto outputs = ManifestBook::open(options.state_folder + "/outputs", *opened.chunks, *opened.owners, seams.disk);
  if (!outputs.ok()) return outputs.error();
  opened.outputs = std::move(outputs).value();
  opened.checkpoints =
      std::make_unique<HeldCheckpoints>(*opened.bundles, *opened.chunks, options.state_folder, options.disk_free_min);
  return std::unique_ptr<StagingService>(new StagingService(std::move(options), seams, std::move(opened)));
}

StagingService::StagingService(StagingOptions options, StagingSeams seams, Opened opened)
    : options_(std::move(options)),
      directory_(seams.directory),
      calls_(seams.calls),
      volumes_(seams.volumes),
      chunks_(std::move(opened.chunks)),
      owners_(std::move(opened.owners)),
      bundles_(std::move(opened.bundles)),
      outputs_(std::move(opened.outputs)),
      checkpoints_(std::move(opened.checkpoints)),
      sync_(*chunks_, *outputs_),
      rights_(seams.directory, *bundles_),
      peer_requests_(options_.peer_requests, seams.sender, seams.adapters),
      logs_(with_self(options_.logs, options_.self), {seams.directory, seams.folders, *chunks_, *bundles_, *outputs_},
            seams.sender, peer_requests_, seams.adapters),
      run_files_(with_self(options_.run_files, options_.self), seams.directory, seams.folders, peer_requests_,
                 seams.adapters),
      uploads_(options_, *chunks_, *owners_, *bundles_),
      upload_memory_(upload_memory_limits(options_)),
      engine_(options_, seams, {*chunks_, *bundles_, *outputs_, rights_, sync_, *checkpoints_, *owners_, uploads_},
              logs_) {}

// Threads first, all of them: each posts to others.
StagingService::~StagingService() {
  sync_.stop();
  engine_.stop();
  if (volumes_ != nullptr) volumes_->stop();
}

void StagingService::on_bulk_frame(const SiteName& from, BulkMessage message) {
  if (std::holds_alternative<VolumeGet>(message) || std::holds_alternative<ChunkData>(message))
    engine_.keep_chunk_memory();
  if (volumes_ != nullptr && volumes_->take(from, message)) return;
  struct Forward {
    StagingService& service;
    const SiteName& from;
    void operator()(ChunkGet& get) const { service.engine_.on_get(from, get); }
    void operator()(ChunkData& data) const { service.engine_.on_data(from, std::move(data)); }
    void operator()(ChunkMissing& missing) const { service.engine_.on_missing(from, missing); }
    void operator()(LogGet& get) const { service.logs_.on_get(from, get); }
    void operator()(LogData& data) const { service.peer_requests_.on_data(from, std::move(data)); }
    void operator()(FolderGet& get) const { service.run_files_.on_get(from, get); }
    void operator()(FolderData& data) const { service.peer_requests_.on_data(from, std::move(data)); }
    void operator()(FileGet& get) const { service.run_files_.on_get(from, get); }
    void operator()(FileData& data) const { service.peer_requests_.on_data(from, std::move(data)); }
    void operator()(StepsGet& get) const { service.run_files_.on_get(from, get); }
    void operator()(SignalSend& get) const { service.run_files_.on_get(from, get); }
    void operator()(StepsData& data) const { service.peer_requests_.on_data(from, std::move(data)); }
    void operator()(VolumeGet&) const {}
    void operator()(VolumeOffer&) const {}
    void operator()(VolumeState&) const {}
    void operator()(WorkspaceGet&) const {}
    void operator()(WorkspaceData&) const {}
    void operator()(ApiGet& get) const {
      if (service.calls_ != nullptr) service.calls_->on_get(from, std::move(get));
    }
    void operator()(ApiData& data) const {
      if (service.calls_ != nullptr) service.calls_->on_data(from, std::move(data));
    }
  };
  std::visit(Forward{*this, from}, message);
}

void StagingService::on_link(const SiteName& peer, bool up) {
  engine_.on_link(peer, up);
  if (volumes_ != nullptr) volumes_->on_link(peer, up);
  peer_requests_.on_link(peer, up);
}

Status StagingService::check_inputs(const Uploader& uploader, const Manifest& inputs) {
  if (auto sound = check_manifest(inputs, options_.input_limits, BundleUse::inputs); !sound.ok()) return sound;
  const auto missing = uploads_.missing(uploader, chunks_of(inputs));
  if (missing.empty()) return success();
  return usage_error(
      {ReasonCode::inputs_not_uploaded, {{"chunks", missing.size()}, {"first", to_hex(missing.front())}}});
}

Status StagingService::keep_inputs(const JobId& job, const Manifest& inputs) {
  if (chunks_of(inputs).empty()) return success();
  if (auto kept = keep_checkpoint(job, inputs); !kept.ok()) return kept;
  // Without the list a later daemon would take the job's chunks for a cache.
  const auto holder = job_inputs_holder(job);
  set_owner(*bundles_, holder, job);
  for (int attempt = 0; attempt < 2; ++attempt) {
    if (auto put = bundles_->put(holder, inputs); !put.ok()) return put;
    if (bundles_->sync({holder}).empty()) return success();
  }
  return internal_error(ReasonCode::file_list_not_kept);
}

void StagingService::set_owner(ManifestBook& book, const std::string& holder, const JobId& job) {
  if (const auto owner = directory_.owner_of(job)) book.set_owner(holder, *owner);
}

// A list that can't be read is noticed by whoever fetches the inputs.
Status StagingService::keep_checkpoint(const JobId& job, const Manifest& inputs) {
  const auto holder = checkpoint_copy_holder(job);
  const auto* list = list_in(inputs);
  if (list == nullptr) return checkpoints_->drop(holder), success();
  auto files = read_list(*list, *chunks_);
  if (const auto party = directory_.organisation_of_run({.job = job}); party && files.ok())
    owners_->held().count(holder, party->for_checkpoints(), chunks_of(*files));
  return files.ok() ? checkpoints_->put(holder, std::move(files).value(), *list) : success();
}

// Counted from what is held: many jobs are on record, and few of them have files.
void StagingService::keep_only(const std::vector<JobId>& jobs, const std::vector<RunKey>& runs) {
  std::set<std::string> idle;  // with what was half pulled: its command comes again, and holds again
  for (auto* book : {bundles_.get(), outputs_.get()}) {
    for (auto& holder : book->holders()) idle.insert(std::move(holder));
  }
  const auto count = [this](const ManifestBook& book, const std::string& holder,
                            const std::optional<ChunkOwner>& party) {
    if (party) owners_->held().count(holder, *party, book.held(holder));
  };
  for (std::size_t i = 0; i < jobs.size() && !idle.empty(); ++i) {
    for (const auto& holder : {file_name(jobs[i]), all_results_holder(jobs[i]), earlier_logs_holder(jobs[i])}) {
      if (idle.erase(holder) == 0) continue;
      count(*outputs_, holder, directory_.organisation_of_run({.job = jobs[i]}));
      set_owner(*outputs_, holder, jobs[i]);
    }
    if (const auto holder = job_inputs_holder(jobs[i]); idle.erase(holder) > 0) set_owner(*bundles_, holder, jobs[i]);
    for (const auto& holder : {deleted_holder(jobs[i]), first_inputs_holder(jobs[i])}) {
      if (idle.erase(holder) > 0) set_owner(*outputs_, holder, jobs[i]);
    }
    idle.erase(discarded_holder(jobs[i]));
    idle.erase(checkpoint_copy_holder(jobs[i]));
  }
  for (std::size_t i = 0; i < runs.size() && !idle.empty(); ++i) {
    if (const auto holder = run_inputs_holder(runs[i]); idle.erase(holder) > 0)
      count(*bundles_, holder, directory_.party_of_run(runs[i]));
    if (const auto holder = collected_holder(runs[i]); idle.erase(holder) > 0)
      count(*bundles_, holder, directory_.organisation_of_run(runs[i]));
    for (const auto& holder : checkpoint_state_holders(runs[i])) idle.erase(holder);
  }
  keep_only_records_of(options_, jobs, runs);
  for (const auto& holder : idle) {
    checkpoints_->drop(holder);
    bundles_->drop(holder);
    outputs_->drop(holder);
  }
}

void StagingService::missing_chunks(const Uploader& uploader, const std::vector<ContentHash>& hashes,
                                    const std::function<void(Result<std::vector<ContentHash>>)>& answer) {
  auto missing = uploads_.missing(uploader, hashes);
  auto present = without(hashes, missing);
  if (chunks_->is_synced(present)) return answer(std::move(missing));
  sync_.sync({.chunks = std::move(present)}, [this, uploader, hashes, answer](const Status& synced) {
    const bool is_known = synced.ok() || synced.error().kind == ErrorKind::corrupt;
    is_known ? answer(uploads_.missing(uploader, hashes)) : answer(synced.error());
  });
}

void StagingService::put_chunk(const Uploader& uploader, const ContentHash& hash, std::string zstd,
                               std::function<void(Status)> answer) {
  const ShareHolder holder{.party = to_hex(uploader.user.share_holder().id),
                           .person = uploader.user.group ? to_hex(uploader.user.id) : "",
                           .is_operator = uploader.is_operator};
  auto memory = upload_memory_.take(holder, zstd.size());
  if (!memory) return answer(overloaded({ReasonCode::too_many_at_once, {{"what", "uploads"}}}));
  engine_.with_upload(holder, [this, uploader, hash, memory = std::move(memory), zstd = std::move(zstd),
                               answer = std::move(answer)]() mutable {
    const auto stored = uploads_.put_frame(uploader, hash, std::exchange(zstd, {}));
    memory.reset();
    if (!stored.ok()) return answer(stored.error());
    sync_.sync({.chunks = {hash}}, [hash, answer = std::move(answer)](const Status& synced) {
      if (synced.ok() || synced.error().kind != ErrorKind::corrupt) return answer(synced);
      answer(overloaded({ReasonCode::chunk_not_kept, {{"hash", to_hex(hash).substr(0, 12)}}}));
    });
  });
}

void StagingService::earlier_manifest(const JobId& job, std::function<void(Result<Manifest>)> answer) {
  engine_.with_chunk([this, job, answer = std::move(answer)] {
    fetched_.forget(job);
    answer(results_of_all_runs(job));
  });
}

void StagingService::output_manifest(const JobId& job, std::function<void(Result<Manifest>)> answer) {
  engine_.with_chunk([this, job, answer = std::move(answer)] {
    fetched_.forget(job);  // the chunks that are asked for next are those of this list
    auto manifest = outputs_->get(file_name(job));
    if (!manifest.ok()) return answer(not_found(ReasonCode::outputs_not_home));
    auto all = results_of_all_runs(job);
    answer(std::move(all ? all : manifest));
  });
}

// The mark comes first. If a full disk refuses it, it is written into the room that the lists leave.
void StagingService::delete_results(const JobId& job, std::function<void(Status)> answer) {
  engine_.with_chunk([this, job, answer = std::move(answer)] {
    const auto mark = discarded_holder(job);
    const auto marked = outputs_->put(mark, Manifest{});
    for (const auto& holder : {file_name(job), all_results_holder(job), earlier_logs_holder(job), deleted_holder(job)})
      outputs_->drop(holder);
    checkpoints_->drop(checkpoint_copy_holder(job));
    fetched_.forget(job);
    const bool is_kept = (marked.ok() || outputs_->put(mark, Manifest{}).ok()) && outputs_->sync({mark}).empty();
    answer(is_kept ? success() : Status(internal_error(ReasonCode::output_list_not_kept)));
  });
}

bool StagingService::are_results_deleted(const JobId& job) const {
  return outputs_->get_encoded(discarded_holder(job)).ok();
}

Manifest StagingService::checkpoint_copy(const JobId& job) const {
  if (auto kept = checkpoints_->files_of(checkpoint_copy_holder(job))) return std::move(*kept);
  if (directory_.has_ended(job)) return {};
  const auto payload = decode<JobPayload>(*directory_.payload_of(job).value_or(EncodedPayload()));
  auto state = payload ? state_in(*payload, *chunks_) : payload.error();
  return state ? std::move(*state) : Manifest{};
}

// A state that came with a run's files is at least as new as the copy. Each state lists the checkpoint folder itself.
Result<Manifest> StagingService::results_of_all_runs(const JobId& job) const {
  auto all =
      earlier_changes(*outputs_, job, decode<JobPayload>(*directory_.payload_of(job).value_or(EncodedPayload())));
  auto copy = checkpoint_copy(job);
  if (copy.empty()) return all;
  if (!all) return copy;
  const auto folder = std::ranges::min(copy.entries, {}, &ManifestEntry::path).path;
  const auto is_of_state = [&](const ManifestEntry& entry) { return is_below(folder, entry.path); };
  if (std::ranges::none_of(all->entries, is_of_state)) append_entries(copy, *all);
  return all;
}

std::optional<Continuation> StagingService::continuation_of(const JobId& job, const JobPayload& payload,
                                                            const EndOfRun& end) const {
  if (are_results_deleted(job)) return std::nullopt;
  LeftByJob left{.payload = payload, .copy = checkpoint_copy(job)};
  if (auto changes = earlier_changes(*outputs_, job, payload)) left.changes = std::move(*changes);
  if (auto outputs = outputs_->get(file_name(job))) left.of_last_run = std::move(*outputs);
  return staging::continuation_of(left, end, options_.input_limits, *chunks_);
}

JobPayload StagingService::as_submitted(const JobId& job, JobPayload payload) const {
  return submitted_payload(*outputs_, job, std::move(payload));
}

Manifest StagingService::first_inputs(const JobId& job, const JobPayload& payload) const {
  if (!payload.passed_through.has(merged_by_user_option)) return {};
  const auto first = outputs_->get(first_inputs_holder(job));
  auto inputs = first ? *first : payload.inputs;
  std::erase_if(inputs.entries, [](const ManifestEntry& entry) { return entry.path == list_entry; });
  return inputs;
}

Manifest StagingService::deleted_files(const JobId& job) const {
  auto files = outputs_->get(deleted_holder(job));
  return files ? std::move(*files) : Manifest{};
}

void StagingService::get_output_chunk(const JobId& job, const ContentHash& hash,
                                      std::function<void(Result<std::string>)> answer) {
  engine_.with_chunk([this, job, hash, answer = std::move(answer)] {
    const auto place = fetched_.find(job, hash, [&] {
      auto files = deleted_files(job);
      if (const auto results = outputs_->get(file_name(job))) append_entries(*results, files);
      if (const auto results = results_of_all_runs(job)) append_entries(*results, files);
      if (const auto payload = decode<JobPayload>(*directory_.payload_of(job).value_or(EncodedPayload())))
        append_entries(first_inputs(job, *payload), files);
      return files.empty() ? std::nullopt : std::optional(ChunkIndex(files));
    });
    if (!place) return answer(not_found({ReasonCode::chunk_not_of_outputs, {{"hash", to_hex(hash)}}}));
    answer(frame_at(*place, *chunks_));
  });
}

void StagingService::read_log(const LogQuery& query, const SiteName& host, LogAnswer answer) {
  logs_.read(query, host, std::move(answer));
}

}  // namespace hansa::staging
