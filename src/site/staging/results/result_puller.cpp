#include "src/site/staging/results/result_puller.hpp"

#include <algorithm>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/sessions/workspace.hpp"
#include "protocol/wire/codec.hpp"
#include "src/files/chunk.hpp"
#include "src/files/folder_changes.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/results/deleted_files.hpp"
#include "src/site/staging/results/folder_records.hpp"
#include "src/site/staging/results/handed_on.hpp"
#include "src/site/staging/results/log_lines.hpp"
#include "src/site/staging/results/submission_folder.hpp"
#include "src/site/staging/results/surplus.hpp"
#include "src/site/staging/results/unmerged_runs.hpp"
#include "src/site/staging/run_files/earlier_logs.hpp"
#include "src/site/staging/store/sink_and_source.hpp"
#include "src/site/staging/volumes/output_volumes.hpp"
#include "src/site/staging/workspaces/workspace_saves.hpp"

namespace hansa::staging {
namespace {

// If the list of results is lost, every output that the job named counts as missing, and so does its log.
MissingResults all_missing(const WantedOutputs& wanted, const Reason& why) {
  MissingResults missing;
  for (const auto& glob : wanted.globs) missing.add(missing_file(glob, why));
  miss_entry(missing, std::string(stdout_entry), why, wanted);
  return missing;
}

// Whether the job changed files in its folder or a mount. Unchanged files from there are never among the results.
bool has_changed_files(const ResultPull& pull) {
  const bool has_folder = pull.command.request->home->has_folder() || (pull.hands_on() && pull.handed_on.is_whole);
  return std::ranges::any_of(pull.manifest.entries, [&](const ManifestEntry& entry) {
    return entry.size_bytes > 0 && (is_of_mounts(entry) || (has_folder && !is_reserved(entry.path)));
  });
}

// A host before release 0.5.0 collects the folder of a data set only if --output names it too.
void miss_uncollected_datasets(ResultPull& pull, const WantedOutputs& wanted) {
  const auto& request = *pull.command.request;
  for (const auto& dataset : request.datasets->outputs) {
    if (!path_is_within(dataset.folder, request.checkpoint) && !selected_by(wanted.globs)(dataset.folder))
      pull.missing.add({dataset.folder, {ReasonCode::file_of_run_given_up, {{"site", pull.host.value}}}});
  }
}

Result<WrittenBack> write_back_once(const Context& context, const RunKey& run, const JobHome& home, WriteBack plan,
                                    ChunkSource& source) {
  MergeJournal journal(context.options, run);
  if (const auto& earlier = journal.result()) return *earlier;
  if (auto kept = keep_deleted(context, run.job, plan); !kept) return kept.error();
  plan.umask = home.umask;
  plan.group = home.group;
  plan.notes = journal.notes();
  plan.keep_note = [&](const std::string& note) { return journal.add(note); };
  auto written = context.seams.users->write(home, plan, source);
  if (written) journal.finish(*written);
  return written;
}

}  // namespace

ResultPuller::ResultPuller(const Context& context, Downloads& downloads, Recollector& recollector)
    : Puller(context, downloads), recollector_(recollector) {
  expire_all_deleted(context);
}

void ResultPuller::start(const PullOutputs& command) {
  if (command.outputs.is_zero()) {
    if (command.request->hands_files_on() && !command.ended_early) (void)keep_final_results(context_, command, {});
    return context_.seams.handler.on_event(OutputsHome{command.run, {}});
  }
  const auto op = pulls_.begin(command.run);
  if (op == nullptr) return;
  op->host = command.host;
  op->outputs = command.outputs;
  op->command = command;
  if (command.request->home->merges_results() && MergeJournal(context_.options, command.run).is_interrupted())
    interrupted_.insert(command.run);
  op->has_manifest = command.discards;
  command.discards ? bring_home(op) : ask_for_missing(op);
}

void ResultPuller::drop(const JobId& job) {
  for (const auto& run : pulls_.runs_of(job)) {
    give_up(run);
    if (context_.seams.volumes == nullptr) continue;
    context_.seams.volumes->workspaces().give_up(run);
    context_.seams.volumes->outputs().give_up(run);
  }
  context_.outputs.drop(file_name(job));
  drop_merge_journal(context_.options, job);
}

void ResultPuller::drop_of_all_runs(const JobId& job) {
  for (const auto& holder : {deleted_holder(job), all_results_holder(job), first_inputs_holder(job),
                             earlier_logs_holder(job), discarded_holder(job)})
    context_.outputs.drop(holder);
}

Result<ResultPuller::Missing> ResultPuller::plan(ResultPull& pull) {
  if (!is_here(pull) && !context_.missing_for(pull.host, {pull.outputs}).empty()) return Missing{pull.outputs};
  auto encoded = context_.chunks.read(pull.outputs);
  if (!encoded.ok() && is_here(pull)) {
    recollector_.recollect(pull.run);
    encoded = context_.chunks.read(pull.outputs);
  }
  if (!encoded.ok()) return Missing{pull.outputs};
  auto manifest = decode<Manifest>(*encoded);
  if (!manifest.ok()) return manifest.error();
  if (const auto& checkpoint = pull.command.request->checkpoint; !checkpoint.empty()) {
    if (auto dropped = drop_earlier_state(context_, pull.run, checkpoint); !dropped) return dropped.error();
  }
  pull.lacks_room = false;
  if (pull.hands_on()) narrow_to_fit(pull, *manifest);
  pull.missing = {};
  const auto left_out = leave_out_unsound(*manifest, leave_out_surplus(pull, *manifest), BundleUse::outputs);
  if (pull.lacks_room && pull.room_wait.goes_on(context_.options))
    return overloaded({ReasonCode::file_beyond_share, {{"site", context_.options.self.value}}});
  const auto wanted = left_out.empty() ? WantedOutputs{} : wanted_by(pull.run.job);
  for (const auto& one : left_out) miss_entry(pull.missing, one.path, one.why.why(), wanted);
  pull.manifest = std::move(manifest).value();
  pull.has_manifest = true;
  if (!is_here(pull)) {  // a run at this site already holds its results
    if (auto held = context_.bundles.put(pull_holder(pull.run), pull.manifest); !held.ok()) return held.error();
  }
  auto missing = context_.missing_for(pull.host, chunks_of(pull.manifest));
  if (missing.empty() || !is_here(pull)) return missing;
  recollector_.recollect(pull.run);
  return context_.chunks.missing(missing);
}

// Shrinks `changes` to the limits. The checkpoint is dropped first, since it is pulled separately with its own limits.
void ResultPuller::narrow_to_fit(ResultPull& pull, Manifest& changes) const {
  const auto fits = [&](Manifest files) {
    leave_out_surplus(pull, files);
    return files.entries.size() == changes.entries.size();
  };
  const auto& request = *pull.command.request;
  if (fits(changes)) return;
  if (!context_.seams.directory.has_ended(pull.run.job))
    changes = without_folder(std::move(changes), request.checkpoint);
  if (fits(changes)) return;
  const auto named = named_results(request, {.outputs = wanted_by(pull.run.job).globs});
  changes = files_where(std::move(changes), selected_by(named));
  note_left_out(changes.changes, "");
}

// Drops results beyond the limits and the organisation's share, and returns the limits that the rest must keep. A run
// at this site was counted against that share when its results were collected.
BundleLimits ResultPuller::leave_out_surplus(ResultPull& pull, Manifest& results) const {
  auto limits = context_.options.output_limits;
  Surplus surplus(limits);
  surplus.fit_limits(results.entries);
  if (const auto party = context_.seams.directory.organisation_of_run(pull.run); party && !is_here(pull)) {
    // Chunks that arrived before a restart are stored already, and need no new room.
    const auto all = std::min(limits.bytes_max, results.size_bytes());
    const auto here = std::min(all, bytes_without(results, context_.missing_for(pull.host, chunks_of(results))));
    limits.bytes_max =
        here + context_.uploads.reserve({pull_holder(pull.run), *party, chunk_hash(pull_holder(pull.run)), all - here});
    pull.lacks_room = pull.lacks_room || limits.bytes_max < all;
    surplus.fit_bytes(results.entries, limits.bytes_max,
                      {ReasonCode::file_beyond_share, {{"site", context_.options.self.value}}});
  }
  surplus.tell(pull.missing, results.changes);
  return limits;
}

// Files for the job's next run are reported as CheckpointProgress, because most of them are usually its checkpoint.
void ResultPuller::on_arrived(const RunKey& run, const ContentHash& hash, std::size_t bytes, bool is_last) {
  if (const auto op = pulls_.find(run);
      op && op->hands_on() && op->progress.add(bytes, context_.options.progress_every))
    context_.seams.handler.on_event(CheckpointProgress{run, op->progress.bytes_here});
  Puller::on_arrived(run, hash, bytes, is_last);
}

void ResultPuller::refuse(const Op& op, const Error& why) {
  op->lose(op->outputs, {ReasonCode::result_list_damaged, {{"why", reason_of(why)}}});
  op->has_manifest = false;
  bring_home(op);
}

// Empty for a job that this site adopted from another, because its payload is not here.
WantedOutputs ResultPuller::wanted_by(const JobId& job) const {
  const auto encoded = context_.seams.directory.payload_of(job);
  const auto payload = encoded ? decode<JobPayload>(**encoded) : Result<JobPayload>(JobPayload{});
  return payload.ok() ? wanted_outputs(*payload) : WantedOutputs{};
}

void ResultPuller::bring_home(const Op& op) {
  const auto keep = [this, op] {
    leave_out_lost(*op);
    if (auto added = add_to_earlier_runs(*op); !added) return added;
    const auto holder = file_name(op->run.job);
    if (const auto owner = context_.seams.directory.owner_of(op->run.job)) context_.outputs.set_owner(holder, *owner);
    context_.count_results(holder, op->run, op->manifest);
    return context_.outputs.put(holder, op->manifest);
  };
  pulls_.in_background(op, context_.file_workers(op->run), keep,
                       [this, op](const Status& status) { kept(op, status); });
}

Status ResultPuller::add_to_earlier_runs(ResultPull& pull) const {
  const auto& command = pull.command;
  if (auto kept = command.ended_early ? keep_logs(context_, pull.run, pull.manifest) : success(); !kept) return kept;
  if (!command.request->hands_files_on())
    return command.request->home->is_remote ? add_unmerged_run(context_, pull.run, pull.manifest) : success();
  if (!command.ended_early) return keep_final_results(context_, command, pull.manifest);
  auto handed_on = hand_on(context_, command, pull.manifest);
  if (!handed_on) return handed_on.error();
  pull.handed_on = std::move(*handed_on);
  return success();
}

// Moves files with lost chunks from the manifest to the missing results, so that every listed file can be read.
void ResultPuller::leave_out_lost(ResultPull& pull) const {
  if (pull.lost.empty()) return;
  const auto wanted = wanted_by(pull.run.job);
  if (!pull.has_manifest) {
    const auto why = pull.lost.begin()->second;
    const bool has_all = take_earlier_outputs(pull);
    pull.missing = has_all ? MissingResults{} : all_missing(wanted, why);
  }
  std::erase_if(pull.manifest.entries, [&](const ManifestEntry& entry) {
    const auto stored = pull.manifest.stored_chunks(entry);
    const auto lost =
        std::find_if(stored.begin(), stored.end(), [&](const ContentHash& hash) { return pull.lost.contains(hash); });
    if (lost == stored.end()) return false;
    miss_entry(pull.missing, entry.path, pull.lost.at(*lost), wanted);
    note_left_out(pull.manifest.changes, entry.path);
    return true;
  });
}

// The host has lost the list of outputs, so use the list that an earlier attempt stored. Returns false if there was
// none, or if it was incomplete: then the names of the missing files are unknown.
bool ResultPuller::take_earlier_outputs(ResultPull& pull) const {
  const auto encoded = context_.outputs.get_encoded(file_name(pull.run.job));
  auto earlier = encoded.ok() ? decode<Manifest>(*encoded) : Result<Manifest>(encoded.error());
  pull.manifest = earlier.ok() ? std::move(earlier).value() : Manifest{};
  pull.has_manifest = true;
  for (const auto& hash : context_.chunks.missing(chunks_of(pull.manifest))) pull.lose(hash, ReasonCode::part_gone);
  return encoded.ok() && chunk_hash(*encoded) == pull.outputs;
}

void ResultPuller::kept(const Op& op, const Status& status) {
  if (status.ok()) {
    return make_durable(op, {.chunks = chunks_of(op->manifest), .outputs_of = file_name(op->run.job)},
                        [this, op] { write_to_folder(op); });
  }
  if (op->is_worth_retrying(status.error())) return pulls_.retry(op, [this, op] { bring_home(op); });
  op->handed_on = {};  // the next run must not depend on files that are not safely on disk
  miss_all(op->manifest, status.error(), wanted_by(op->run.job), op->missing);
  finish(op);
}

// Whether the pull must wait for a write-back to the same folder that a daemon restart interrupted. That write-back
// could otherwise mistake the lines that this job appends to a file for its own.
bool ResultPuller::awaits_interrupted(const ResultPull& pull) {
  std::erase_if(interrupted_, [&](const RunKey& run) { return pulls_.find(run) == nullptr; });
  return !interrupted_.contains(pull.run) && std::ranges::any_of(interrupted_, [&](const RunKey& run) {
    return pulls_.find(run)->command.request->home->folder == pull.command.request->home->folder;
  });
}

void ResultPuller::write_to_folder(const Op& op) {
  const auto& home = *op->command.request->home;
  if (!op->command.writes_back || !home.merges_results() || home.is_remote) return finish(op);
  if (awaits_interrupted(*op)) return pulls_.retry(op, [this, op] { write_to_folder(op); });
  const auto write = [this, op, &home]() -> Result<WrittenBack> {
    auto payload = decode<JobPayload>(*context_.seams.directory.payload_of(op->run.job).value_or(EncodedPayload()));
    if (!payload) return payload.error();
    StoreSource source(context_, context_.options.self, *op, [](const ContentHash&) {});
    auto plan = plan_write_back(op->command, std::move(*payload), op->manifest);
    plan.joins_only_tables = context_.options.joins_only_tables;
    plan.log_lines = log_lines_of(context_.options.self, op->command, plan, op->missing);
    op->remark = remark_on_home(op->host, plan);
    return write_back_once(context_, op->run, home, std::move(plan), source);
  };
  pulls_.in_background(op, context_.workers.folders_of(home.account), write,
                       [this, op](const Result<WrittenBack>& result) { written(op, result); });
}

void ResultPuller::written(const Op& op, const Result<WrittenBack>& result) {
  if (!result && op->is_worth_retrying(result.error())) return pulls_.retry(op, [this, op] { write_to_folder(op); });
  if (result) {
    op->missing.add_all(result->missing);
    op->conflicts = result->conflicts.size();
    op->remark.add(remark_on(result->conflicts));
    op->remark.add(remark_on(result->remarks));
  } else {
    op->remark = {};
    op->missing.add({"*", quoting(ReasonCode::file_not_written, "error", reason_of(result.error()))});
  }
  finish(op);
}

// Data sets are fetched last, because they may take hours.
void ResultPuller::bring_datasets(const Op& op) {
  const auto brought = [this, op](const MadeDatasets& made) {
    op->datasets = made.volumes;
    op->missing.add_all(made.missing);
    for (const auto& each : made.volumes)
      op->remark.add({ReasonCode::dataset_made, {{"dataset", each.name}, {"version", each.version}}});
    finish(op);
  };
  context_.seams.volumes->outputs().bring(op->command, pulls_.hand_over(op, brought));
}

// A failed save is reported as a missing result, which makes the host keep the workspace's files.
void ResultPuller::save_workspace(const Op& op) {
  const auto saved = [this, op](const Result<Volume>& volume) {
    if (!volume) {
      op->missing.add({workspace_files, quoting(ReasonCode::workspace_not_saved, "why", reason_of(volume.error()))});
    } else if (volume->version > 0) {
      op->remark.add({ReasonCode::workspace_saved, {{"workspace", volume->name}, {"version", volume->version}}});
    }
    finish(op);
  };
  context_.seams.volumes->workspaces().save(op->run, op->host, pulls_.hand_over(op, saved));
}

void ResultPuller::finish(const Op& op) {
  if (std::exchange(op->command.saves_workspace, false)) return save_workspace(op);
  if (!op->datasets && !op->command.datasets.empty() && context_.seams.volumes != nullptr) return bring_datasets(op);
  pulls_.end(op);
  context_.bundles.drop(pull_holder(op->run));
  const auto& handed_on = op->handed_on;
  if (handed_on.payload && !op->manifest.changes.is_listed) miss_uncollected_datasets(*op, wanted_by(op->run.job));
  if (handed_on.lacks_results) {
    op->missing.add({"*", ReasonCode::file_not_handed_on});
  } else if (!handed_on.is_whole) {
    op->remark.add({ReasonCode::folder_not_handed_on, {{"site", op->host.value}}});
  }
  context_.seams.handler.on_event(OutputsHome{op->run, op->missing, op->remark, op->conflicts,
                                              op->datasets.value_or(std::vector<Volume>()), has_changed_files(*op),
                                              handed_on.payload, handed_on.bundle_bytes});
}

}  // namespace hansa::staging
