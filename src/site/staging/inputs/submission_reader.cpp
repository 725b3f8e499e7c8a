#include "src/site/staging/inputs/submission_reader.hpp"

#include "messages/run_files.hpp"
#include "messages/transfers.hpp"
#include "protocol/wire/codec.hpp"
#include "src/files/folder_changes.hpp"
#include "src/files/mounts/mount_files.hpp"
#include "src/files/mounts/unmerged_results.hpp"
#include "src/files/paths.hpp"
#include "src/files/shared_chunks.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/site/staging/clock.hpp"
#include "src/site/staging/results/unmerged_runs.hpp"

namespace hansa::staging {
namespace {

// Ends the reading when its job has ended, since a folder can take an hour to read.
class SinkUntilEnd final : public ChunkSink {
 public:
  SinkUntilEnd(const Context& context, const JobId& job, ChunkSink& sink) : context_(context), job_(job), sink_(sink) {}

  Status put(const ContentHash& hash, std::string_view bytes) override {
    if (const auto now = boot_now(); now >= next_look_) {  // once a second: the check is slow for a large array
      next_look_ = now + std::chrono::seconds(1);
      if (context_.seams.directory.has_ended(job_)) return internal_error(ReasonCode::transfer_cancelled);
    }
    return sink_.put(hash, bytes);
  }

 private:
  const Context& context_;
  const JobId job_;
  ChunkSink& sink_;
  Instant next_look_{};
};

// Enforces the size limit again while reading, because a file may have grown since the folder was measured.
class FolderSink final : public ChunkSink {
 public:
  FolderSink(const Context& context, const Uploader& uploader) : context_(context), uploader_(uploader) {}

  Status put(const ContentHash& hash, std::string_view bytes) override {
    const auto most = context_.options.input_limits.bytes_max;
    bytes_ += bytes.size();
    if (bytes_ > most) return refusal({ReasonCode::bundle_too_large, {{"most_bytes", most}}});
    return context_.uploads.put_bytes(uploader_, hash, bytes);
  }

 private:
  const Context& context_;
  const Uploader uploader_;
  std::uint64_t bytes_ = 0;
};

// Reports a missing submission folder. Skipped after 1 s in the queue, as the job may have started and moved it itself.
void check_submission_folder(const Context& context, const ReadFolder& command) {
  context.workers.folders_of(command.home->account)
      .submit([&context, job = command.run.job, home = command.home, asked = boot_now()] {
        if (boot_now() - asked > std::chrono::seconds(1) || !context.seams.users->is_gone(*home)) return;
        const FolderRead gone{job, {}, {ReasonCode::folder_gone, {{"path", in_quotes(home->folder)}}}};
        context.workers.post([&context, gone] { context.seams.handler.on_event(gone); });
      });
}

Result<std::vector<Volume>> read_mount_volumes(const Context& context, const ReadFolder& command) {
  std::vector<Volume> volumes;
  for (const auto& mount : command.home->mounts) {
    if (!mount.is_volume() || command.home->is_remote) continue;
    const auto owner = context.seams.directory.owner_of(command.run.job);
    if (!owner || context.seams.volumes == nullptr) return not_found(ReasonCode::job_record_gone);
    auto volume = context.seams.volumes->add(*owner, [&](const VolumeReading& reading) {
      SinkUntilEnd sink(context, command.run.job, reading.sink);
      return context.seams.users->read_mount(*command.home, mount.path, {reading.limits, sink, reading.reads_all});
    });
    if (!volume) return volume.error();
    volume->kind = VolumeKind::dataset;
    volume->mount = mount.path;
    volumes.push_back(std::move(*volume));
  }
  return volumes;
}

struct StoredChunks final : ChunkSource {
  explicit StoredChunks(ChunkStore& of_site) : store(of_site) {}
  Result<std::string> read(const ContentHash& hash) override { return store.read(hash); }
  ChunkStore& store;
};

// Adds to `inputs` the results of the jobs that this job waited for, and of its own earlier runs.
Status add_earlier_results(const Context& context, const ReadFolder& command, Manifest& inputs, ChunkSink& sink) {
  const auto own = context.outputs.get(all_results_holder(command.run.job));
  if (!own && command.earlier.empty()) return success();
  StoredChunks source(context.chunks);
  LaterInputs later(*command.home, inputs, source, sink);
  for (const auto& [job, home] : command.earlier) {
    if (context.outputs.get_encoded(discarded_holder(job)).ok()) return refusal(ReasonCode::earlier_results_discarded);
    const auto results = context.outputs.get(all_results_holder(job));
    const auto payload = decode<JobPayload>(*context.seams.directory.payload_of(job).value_or(EncodedPayload()));
    if (!results || !payload) continue;
    const auto first = context.outputs.get(first_inputs_holder(job));
    if (auto added = later.add_job({*home, first ? *first : payload->inputs, *results}); !added) return added;
  }
  if (own) {
    if (auto kept = keep_first_inputs(context, command.run.job, inputs); !kept) return kept;
    later.add_own_runs(*own);
  }
  inputs = later.manifest();
  return success();
}

// The user's own cache names the chunks of unchanged files. If the store lacks one, or this user never sent it, all
// files are read.
Result<Manifest> read_changed_files(const Context& context, const ReadFolder& command, const Uploader& user) {
  const auto read = [&](bool reads_all) {
    FolderSink store(context, user);
    SinkUntilEnd sink(context, command.run.job, store);
    return context.seams.users->read(*command.home, context.options.input_limits, sink, reads_all);
  };
  auto files = read(false);
  if (!files || context.uploads.missing(user, chunks_of(*files)).empty()) return files;
  return read(true);
}

// Reads the submission folder and the mounts into the inputs. Uploaded inputs are kept unless the folder replaces them.
Status read_copies(const Context& context, const ReadFolder& command, JobPayload& payload) {
  const auto& home = *command.home;
  const auto owner = context.seams.directory.owner_of(command.run.job);
  if (!owner) return not_found(ReasonCode::job_record_gone);
  const Uploader user{.user = *owner, .is_operator = home.account == "root"};
  if (home.is_remote) {
    FolderSink store(context, user);
    SinkUntilEnd sink(context, command.run.job, store);
    return add_earlier_results(context, command, payload.inputs, sink);
  }
  const auto files = read_changed_files(context, command, user);
  if (!files) return files.error();
  if (home.folder_travels()) payload.inputs = {};
  std::erase_if(payload.inputs.entries, is_of_mounts);
  append_entries(*files, payload.inputs);
  ask_for_changes(home, payload);
  return success();
}

}  // namespace

void SubmissionReader::start(const ReadFolder& command) {
  if (command.only_checks) return check_submission_folder(context_, command);
  const auto answer = [this, job = command.run.job](const Result<FolderRead>& event) {
    context_.workers.post([this, job, event] {
      context_.seams.handler.on_event(event ? *event : FolderRead{job, {}, reason_of(event.error())});
    });
  };
  context_.workers.folders_of(command.home->account).submit([this, command, answer] {
    const auto volumes = read_mount_volumes(context_, command);
    std::vector<ContentHash> chunks;
    const auto payload = volumes ? read(command, chunks) : volumes.error();
    if (!payload) return answer(payload.error());
    const Result<FolderRead> event = FolderRead{command.run.job, *payload, {}, *volumes};
    context_.sync.sync({.chunks = std::move(chunks)},
                       [answer, event](const Status& synced) { answer(synced ? event : synced.error()); });
  });
}

Result<EncodedPayload> SubmissionReader::read(const ReadFolder& command, std::vector<ContentHash>& chunks) const {
  auto payload = decode<JobPayload>(*command.payload);
  if (!payload) return payload.error();
  if (auto copied = read_copies(context_, command, *payload); !copied) return copied.error();
  chunks = chunks_of(payload->inputs);
  auto encoded = encode_for_award(*payload);
  if (!encoded) return refusal(ReasonCode::folder_list_too_long);
  return std::move(*encoded);
}

}  // namespace hansa::staging
