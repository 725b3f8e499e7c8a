// Checkpoints at the origin: a state of a run's folder is fetched as outputs are, and takes its place among the job's
// inputs, so that the next host fetches it with them.
//
// A state of which a file is lost is none: a job that starts from the beginning is slow, one that goes on from half a
// state is wrong.
#include <algorithm>
#include <limits>

#include "protocol/wire/codec.hpp"
#include "protocol/wire/limits.hpp"
#include "src/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/staging/clock.hpp"
#include "src/staging/engine_store.hpp"

namespace hansa::staging {
namespace {

// Room for what an award holds beside the payload.
constexpr std::size_t payload_bytes_max = limits::control_frame_bytes_max - (64u << 10);

}  // namespace

void Engine::start(const BringCheckpoint& command) {
  drop_arrivals(command.run.job, command.run);
  const auto op = begin_pull(command, [&](const Operation& other) {
    return command.run_is_over && (other.state.list != command.state.list || other.outputs != command.outputs);
  });
  if (op == nullptr) return;
  op->outputs = command.outputs;
  op->folder = command.folder;
  op->payload = command.payload;
  op->state = command.state;
  load_manifest(op);
}

// Checkpoints of a job that are on their way from other runs than `but`.
void Engine::drop_arrivals(const JobId& job, const RunKey& but) {
  std::vector<Key> arrivals;
  for (auto op = operations_.lower_bound({RunKey{.job = job}, Kind::fetch}); op != operations_.end(); ++op) {
    if (op->first.first.job != job) break;
    if (op->first.second == Kind::pull && !op->second->folder.empty() && op->first.first != but)
      arrivals.push_back(op->first);
  }
  for (const auto& key : arrivals) drop(key);
}

// --- What is missing ------------------------------------------------------------------------------------------------

// The list first, then the files that it names.
Result<Engine::Missing> Engine::plan_checkpoint(Operation& op) {
  if (!op.lost.empty()) return refusal(op.lost.begin()->second);
  if (auto missing = parts_.chunks.missing(op.state.exists() ? op.state.list : Missing{op.outputs}); !missing.empty())
    return missing;
  auto files = op.state.exists() ? read_list(list_of(op.state), parts_.chunks) : checkpoint_in_outputs(op);
  if (!files.ok()) return files.error();
  const BundleLimits limits{.bytes_max = std::numeric_limits<std::uint64_t>::max(),
                            .entries_max = options_.input_limits.entries_max};
  if (auto sound = check_manifest(*files, limits, BundleUse::inputs); !sound.ok()) return sound.error();
  StoreSink sink(parts_.chunks, op);
  auto list = op.state.exists() ? Result<ManifestEntry>(list_of(op.state)) : store_list(*files, sink);
  if (!list.ok()) return list.error();
  op.manifest = std::move(files).value();
  op.list = std::move(list).value();
  auto missing = parts_.chunks.missing(chunks_of(op.manifest));
  op.bytes_here = bytes_without(op.manifest, {missing.begin(), missing.end()});
  const auto bytes = op.manifest.size_bytes();
  const auto holder = checkpoint_arrival_holder(op.run.job);
  if (auto room = parts_.checkpoints.make_room(holder, bytes, bytes - op.bytes_here); !room.ok()) return room.error();
  if (auto held = parts_.checkpoints.put(holder, op.manifest, op.list); !held.ok()) return held.error();
  op.has_manifest = true;
  return missing;
}

// Of a host that names no state.
Result<Manifest> Engine::checkpoint_in_outputs(const Operation& op) {
  const auto encoded = parts_.chunks.read(op.outputs);
  if (!encoded.ok()) return encoded.error();
  auto files = decode<Manifest>(*encoded);
  if (!files.ok()) return files;
  std::erase_if(files->entries, [&](const ManifestEntry& entry) { return !is_below(op.folder, entry.path); });
  if (std::all_of(files->entries.begin(), files->entries.end(),
                  [&](const ManifestEntry& entry) { return entry.path == op.folder; }))
    return refusal("the run at " + op.peer.value + " had written none");
  return files;
}

void Engine::tell_checkpoint_progress(const Op& op, std::size_t bytes) {
  if (!op->has_manifest) return;
  op->bytes_here += bytes;
  const auto now = boot_now();
  if (now - op->told < options_.progress_every) return;
  op->told = now;
  seams_.handler.on_event(CheckpointProgress{op->run, op->bytes_here});
}

// --- When all is here -----------------------------------------------------------------------------------------------

void Engine::bring_checkpoint_home(const Op& op) {
  if (!op->has_manifest || !op->lost.empty()) {
    if (op->problem.empty() && !op->lost.empty()) op->problem = op->lost.begin()->second;
    return checkpoint_home(op, std::nullopt);
  }
  in_background(
      op, [this, op] { return next_inputs(*op); },
      [this, op](const Result<NextInputs>& inputs) {
        if (inputs.ok()) return make_durable(op, "", [this, op, next = *inputs] { checkpoint_home(op, next); });
        op->problem = inputs.error().text;
        checkpoint_home(op, std::nullopt);
      });
}

// What the job had for inputs, with the state in the place of an older one.
Result<Engine::NextInputs> Engine::next_inputs(const Operation& op) const {
  const auto payload = decode<JobPayload>(*op.payload);
  if (!payload.ok()) return payload.error();
  const CheckpointInput state{.folder = op.folder,
                              .source = {.site = op.peer,
                                         .epoch = op.run.epoch,
                                         .bytes = op.manifest.size_bytes(),
                                         .written = op.state.written},
                              .replaced = {}};
  auto limits = options_.input_limits;
  for (int attempt = 0; attempt < 2; ++attempt) {
    const auto next = with_checkpoint(*payload, state, op.manifest, op.list, limits);
    auto encoded = encode(next);
    if (encoded.size() <= payload_bytes_max) {
      auto bytes = state.source.bytes;
      for (const auto& entry : next.inputs.entries) {
        if (entry.path != list_entry && !is_below(op.folder, entry.path)) bytes += entry.size_bytes;
      }
      return NextInputs{EncodedPayload(std::move(encoded)), std::max<std::uint64_t>(bytes, 1)};
    }
    limits.entries_max = 0;  // then its list is named instead
  }
  return refusal("the job's script, environment and list of inputs leave no room for it in a message between sites");
}

// Held as an arrival until the commit of the new inputs holds it for the job, and a newer state comes.
void Engine::checkpoint_home(const Op& op, const std::optional<NextInputs>& inputs) {
  end(op);
  CheckpointHome home{.run = op->run, .host = op->peer, .payload = {}, .state = op->state, .problem = op->problem};
  if (inputs) {
    home.payload = inputs->payload;
    home.bundle_bytes = inputs->bytes;
    home.state.bytes = op->manifest.size_bytes();
  } else {
    parts_.checkpoints.drop(checkpoint_arrival_holder(op->run.job));
  }
  seams_.handler.on_event(std::move(home));
}

void Engine::start(const DropCheckpoint& command) {
  drop_checkpoints(command.run.job);
  const auto payload = decode<JobPayload>(*command.payload);
  if (!payload.ok() || payload->checkpoint.folder.empty()) return;
  const auto holder = job_inputs_holder(command.run.job);
  const auto inputs = as_submitted(*payload).inputs;
  if (inputs.empty()) return parts_.bundles.drop(holder);
  (void)parts_.bundles.put(holder, inputs);  // on a full disk the copy stays as long as the job
}

void Engine::drop_checkpoints(const JobId& job) {
  drop_arrivals(job, {});
  parts_.checkpoints.drop(checkpoint_arrival_holder(job));
  parts_.checkpoints.drop(checkpoint_copy_holder(job));
}

// --- Among the inputs of the next run -------------------------------------------------------------------------------

BundleLimits Engine::limits_of_inputs(const Operation& op) const {
  if (op.folder.empty()) return options_.input_limits;
  auto limits = options_.input_limits;
  limits.bytes_max = std::numeric_limits<std::uint64_t>::max();
  limits.entries_max *= 2;
  return limits;
}

// Puts the files of a list in its place, and checks all. The limits of inputs are those of the other files.
Status Engine::complete_inputs(Operation& op) {
  auto& entries = op.manifest.entries;
  if (const auto* list = list_in(op.manifest)) {
    const auto files = read_list(*list, parts_.chunks);
    if (!files.ok()) return files.error();
    std::erase_if(entries, [](const ManifestEntry& entry) { return entry.path == list_entry; });
    entries.insert(entries.end(), files->entries.begin(), files->entries.end());
  }
  Manifest state, others;
  for (const auto& entry : entries) {
    const bool is_state = !op.folder.empty() && is_below(op.folder, entry.path);
    (is_state ? state : others).entries.push_back(entry);
  }
  if (auto sound = check_manifest(others, options_.input_limits, BundleUse::inputs); !sound.ok()) return sound;
  if (state.empty()) return success();
  if (state.entries.size() > options_.input_limits.entries_max)
    return refusal("the checkpoint has more than the " + std::to_string(options_.input_limits.entries_max) +
                   " files that are allowed here (limits.bundle_files_max)");
  if (auto sound = check_manifest(op.manifest, limits_of_inputs(op), BundleUse::inputs); !sound.ok()) return sound;
  const auto missing = parts_.chunks.missing(chunks_of(state));
  return parts_.checkpoints.make_room(checkpoint_state_holders(op.run)[0], state.size_bytes(),
                                      state.size_bytes() - bytes_without(state, {missing.begin(), missing.end()}));
}

std::uint64_t Engine::bytes_without(const Manifest& manifest, const std::set<ContentHash>& absent) {
  std::uint64_t bytes = 0;
  for (const auto& entry : manifest.entries) {
    for (std::size_t i = 0; i < entry.chunks.size(); ++i) {
      if (!absent.contains(manifest.stored_chunks(entry)[i])) bytes += chunk_size(entry.size_bytes, i);
    }
  }
  return bytes;
}

}  // namespace hansa::staging
