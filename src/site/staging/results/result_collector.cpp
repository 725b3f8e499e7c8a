#include "src/site/staging/results/result_collector.hpp"

#include "hansa/types/sessions/workspace.hpp"
#include "messages/transfers.hpp"
#include "protocol/wire/codec.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/volumes/volume_pack.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/site/staging/checkpoints/checkpoint_outputs.hpp"
#include "src/site/staging/results/folder_records.hpp"
#include "src/site/staging/results/handed_on.hpp"
#include "src/site/staging/store/holders.hpp"
#include "src/site/staging/store/sink_and_source.hpp"
#include "src/site/staging/workspaces/copy_changes.hpp"
#include "src/site/staging/workspaces/workspace_folder.hpp"

namespace hansa::staging {

// Reports a socket or an outward link as missing only if it is a named result, or in a mount (an absolute path).
static void forget_special_files(MissingResults& missing, const PathFilter& is_result) {
  std::erase_if(missing.named, [&](const MissingResult& one) {
    const auto code = one.why.coded->code;
    return (code == ReasonCode::file_kind_refused || code == ReasonCode::link_leaves_folder) &&
           !one.path.starts_with('/') && !is_result(one.path);
  });
  missing.count = missing.named.size();
}

static std::optional<CopyChanges> changes_of_run(RunFolders& folders, const RunKey& run) {
  const auto work = folders.folder_of(run);
  const auto root = work ? open_folder(*work) : work.error();
  return root && has_whole_copy(root->get(), run) ? changes_in_copy(root->get()) : std::nullopt;
}

ResultCollector::ResultCollector(const Context& context, CheckpointWatcher& watcher, Recollector& recollector)
    : context_(context),
      watcher_(watcher),
      recollector_(recollector),
      collections_(context.workers, context.options.retry_after, [this](const RunKey& run) { release(run); }) {}

void ResultCollector::start(const CollectOutputs& command) {
  const auto op = collections_.begin(command.run);
  if (op == nullptr) return;
  op->command = command;
  op->watch = watcher_.end(command.run);
  if (command.checkpoint.empty()) watcher_.drop_states(command.run);
  if (!op->watch && !command.checkpoint.empty()) op->watch = watcher_.make_watch(command.run, command.checkpoint);
  try_to_collect(op);
}

void ResultCollector::try_to_collect(const Op& op) {
  collections_.in_background(
      op, context_.file_workers(op->run), [this, op] { return collect(*op); },
      [this, op](const Result<Collected>& result) { collected(op, result); });
}

Result<Collected> ResultCollector::collect(Collection& collection) const {
  const auto& command = collection.command;
  const auto decoded = decode<JobPayload>(*command.payload);
  auto wanted = decoded.ok() ? wanted_outputs(*decoded) : WantedOutputs{};
  wanted.with_home = !command.in_place && decoded.ok() && decoded->passed_through.returns_home;
  wanted.has_stream_files = command.in_place;
  Manifest mounts;
  if (decoded.ok()) std::ranges::copy_if(decoded->inputs.entries, std::back_inserter(mounts.entries), is_of_mounts);
  if (!mounts.empty()) wanted.unless_in = &mounts;
  if (decoded.ok() && decoded->changes_only) wanted.unless_in = &decoded->inputs;
  if (wanted.unless_in != nullptr) wanted.layout = layout_of(context_.options, command.run);
  if (!command.checkpoint.empty())
    collection.checkpoint = watcher_.last_state(command.run, *collection.watch, collection.cancelled,
                                                decoded.ok() ? decoded->inputs : Manifest(), command.failed_at);
  collection.lacks_room = collection.checkpoint.state.problem.why().code == ReasonCode::checkpoint_lacks_space;
  if (const auto party = context_.seams.directory.organisation_of_run(command.run)) {
    wanted.reserve = [this, &collection, party, holder = collected_holder(command.run)](std::uint64_t bytes) {
      const auto granted = context_.uploads.reserve({holder, *party, chunk_hash(holder), bytes});
      collection.lacks_room = collection.lacks_room || granted < bytes;
      return granted;
    };
    wanted.beyond_share = {ReasonCode::file_beyond_share, {{"site", context_.options.self.value}}};
  }
  make_datasets(collection, wanted);
  if (command.has_workspace) wanted.dataset_folders.emplace_back(workspace_folder);
  const auto of_copy = wanted.globs.empty() ? std::nullopt : changes_of_run(context_.seams.folders, command.run);
  if (of_copy) wanted.changed_in_copy = &of_copy->paths;
  StoreSink sink(context_.chunks, collection);
  const bool hands_on =
      decoded.ok() && decoded->passed_through.hands_on && command.continued->hands_files_on() && !command.in_place;
  auto found = hands_on
                   ? collect_for_next_run(command, *decoded, wanted, sink)
                   : collect_outputs(context_.seams.folders, command.run, wanted, context_.options.output_limits, sink);
  if (!found.ok()) return found;
  if (collection.lacks_room && collection.room_wait.goes_on(context_.options))
    return overloaded({ReasonCode::file_beyond_share, {{"site", context_.options.self.value}}});
  found->missing.add_all(collection.datasets.missing);
  if (of_copy && !of_copy->problem.empty())
    found->missing.add({"*", quoting(ReasonCode::file_refused, "why", of_copy->problem)});
  if (!decoded.ok()) found->missing.add({"*", quoting(ReasonCode::file_refused, "why", reason_of(decoded.error()))});
  const auto held = hold(collection, *found);
  if (held.ok()) return found;
  if (held.error().kind != ErrorKind::internal || collection.disk_failures < disk_failures_max) return held.error();
  miss_all(found->manifest, held.error(), wanted, found->missing);
  found->manifest = {};
  found->hash = {};
  found->bytes = 0;
  return found;
}

// Collects all that the run has changed if that fits the limits, or else only its named results (handed_on.hpp).
Result<Collected> ResultCollector::collect_for_next_run(const CollectOutputs& command, const JobPayload& payload,
                                                        WantedOutputs wanted, ChunkSink& sink) const {
  const auto& checkpoint = command.checkpoint;
  // Leave the checkpoint out of the baseline, so that all its files count as changed if they are collected here.
  const auto sent =
      without_folder(without_folder(payload.inputs, std::string(list_entry)), command.continued->checkpoint);
  wanted.unless_in = &sent;
  wanted.layout = layout_of(context_.options, command.run);
  if (!checkpoint.empty()) wanted.dataset_folders.push_back(checkpoint);
  const auto collect_by = [&](const std::vector<std::string>& globs, bool only_if_whole) {
    wanted.globs = globs;
    wanted.only_if_whole = only_if_whole;
    return collect_outputs(context_.seams.folders, command.run, wanted, context_.options.output_limits, sink);
  };
  const auto named = named_results(*command.continued, payload);
  auto found = collect_by({"*", ".*"}, true);
  if (!found) return found;
  if (found->manifest.changes.left_out.empty() &&
      with_changes(payload, found->manifest, command.continued->checkpoint, context_.options.input_limits)) {
    forget_special_files(found->missing, selected_by(named));
    return found;
  }
  wanted.is_incomplete = true;
  return collect_by(named, false);
}

// Packs the output folders into volumes. A folder for which that fails is collected like any other result.
void ResultCollector::make_datasets(Collection& collection, WantedOutputs& wanted) const {
  const auto& command = collection.command;
  const auto& seams = context_.seams;
  const auto& outputs = command.completed->datasets->outputs;
  if (outputs.empty() || seams.volumes == nullptr) return;
  const auto pack = [&](const std::string& path, const VolumeLimits& limits, ChunkSink& sink) -> Result<ContentHash> {
    if (command.in_place) return seams.users->pack(*command.completed->home, path, limits, sink);
    const auto folder = seams.folders.folder_of(command.run);
    return folder ? pack_job_output(*folder, path, limits, sink) : folder.error();
  };
  auto& made = collection.datasets;
  if (made.volumes.empty()) made = seams.volumes->outputs().make(command, pack, collection.cancelled);
  for (const auto& volume : made.volumes)
    wanted.dataset_folders.push_back(std::ranges::find(outputs, volume.name, &OutputDataset::name)->folder);
}

// Protects the results from garbage collection until the run's origin has fetched them.
Status ResultCollector::hold(const Collection& collection, Collected& found) const {
  if (const auto& folder = collection.command.checkpoint; !folder.empty()) {
    if (auto added = add_to_outputs(context_, folder, collection.checkpoint.files, found); !added.ok()) return added;
  }
  context_.count_results(collected_holder(collection.run), collection.run, found.manifest);
  if (found.manifest.empty()) return success();
  auto held = context_.bundles.put(collected_holder(collection.run), found.manifest);
  if (held.ok()) context_.rights.forget(collection.run);
  return held;
}

// A failed collection is retried, on a full disk without limit, so that no results are lost.
void ResultCollector::collected(const Op& op, const Result<Collected>& result) {
  if (!result.ok()) {
    if (result.error().kind == ErrorKind::internal) ++op->disk_failures;
    return collections_.retry(op, [this, op] { try_to_collect(op); });
  }
  collections_.end(op);
  context_.seams.handler.on_event(OutputsCollected{op->run, result->hash, result->bytes, result->missing,
                                                   result->unmatched, op->checkpoint.state, op->datasets.volumes});
}

void ResultCollector::release(const RunKey& run) {
  context_.bundles.drop(collected_holder(run));
  watcher_.drop_states(run);
  context_.rights.forget(run);
  recollector_.forget(run);
  if (context_.seams.volumes != nullptr) context_.seams.volumes->outputs().release(run);
  drop_layout(context_.options, run);
}

}  // namespace hansa::staging
