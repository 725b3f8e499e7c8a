// Outputs: collected at the host into a manifest, pulled by the origin: the manifest first, then what it names.
#include <algorithm>

#include "protocol/wire/codec.hpp"
#include "src/bundle/chunk.hpp"
#include "src/bundle/paths.hpp"
#include "src/staging/engine_store.hpp"

namespace hansa::staging {
namespace {

WantedOutputs wanted_outputs(const JobPayload& payload) {
  return {.globs = payload.outputs, .stdout_path = payload.stdout_path, .stderr_path = payload.stderr_path};
}

// Without the list of the results, all that the job named counts as missing, and its log.
MissingResults all_missing(const WantedOutputs& wanted, const std::string& why) {
  MissingResults missing;
  for (const auto& glob : wanted.globs) missing.add(missing_file(glob, why));
  miss_entry(missing, std::string(stdout_entry), why, wanted);
  return missing;
}

// This site's disk goes on refusing their list.
void miss_all(const Manifest& outputs, const Error& error, const WantedOutputs& wanted, MissingResults& missing) {
  const auto why = to_text({ReasonCode::file_not_stored, {{"error", error.text}}});
  for (const auto& entry : outputs.entries) miss_entry(missing, entry.path, why, wanted);
}

}  // namespace

// --- At the host ----------------------------------------------------------------------------------------------------

void Engine::start(const CollectOutputs& command) {
  const auto op = begin(Kind::collect, command.run, options_.self);
  if (op == nullptr) return;
  op->watch = end_watch(command.run);
  if (command.checkpoint.empty()) drop_states(command.run);
  if (!op->watch && !command.checkpoint.empty()) op->watch = make_watch(command.run, command.checkpoint);
  run_collect(op, command);
}

void Engine::run_collect(const Op& op, const CollectOutputs& command) {
  in_background(
      op, [this, op, command] { return collect(*op, command); },
      [this, op, command](const Result<Collected>& result) { collected(op, command, result); });
}

Result<Collected> Engine::collect(Operation& op, const CollectOutputs& command) {
  const auto decoded = decode<JobPayload>(*command.payload);
  auto wanted = decoded.ok() ? wanted_outputs(*decoded) : WantedOutputs{};
  wanted.has_stream_files = command.in_place;
  if (decoded.ok() && decoded->changes_only) wanted.unless_in = &decoded->inputs;
  op.state = collect_checkpoint(op, command.checkpoint);
  StoreSink sink(parts_.chunks, op);
  auto found = collect_outputs(seams_.folders, op.run, wanted, options_.output_limits, sink);
  if (!found.ok()) return found;
  if (!decoded.ok()) {
    found->missing.add({"*", to_text({ReasonCode::file_refused, {{"why", decoded.error().text}}})});
  }
  const auto held = hold_outputs(op, command.checkpoint, *found);
  if (held.ok()) return found;
  if (held.error().kind != ErrorKind::internal || op.disk_failures < disk_failures_max) return held.error();
  miss_all(found->manifest, held.error(), wanted, found->missing);
  found->manifest = {};
  found->hash = {};
  found->bytes = 0;
  return found;
}

// For the run's origin, until it has them.
Status Engine::hold_outputs(const Operation& op, const std::string& checkpoint, Collected& found) {
  if (auto added = add_to_outputs(checkpoint, op.manifest, found); !added.ok()) return added;
  if (found.manifest.empty()) return success();
  auto held = parts_.bundles.put(collected_holder(op.run), found.manifest);
  if (held.ok()) parts_.rights.forget(op.run);
  return held;
}

// A full disk is no reason to lose results: tried again until there is room.
void Engine::collected(const Op& op, const CollectOutputs& command, const Result<Collected>& result) {
  if (!result.ok()) {
    if (result.error().kind == ErrorKind::internal) ++op->disk_failures;
    return retry(op, [this, op, command] { run_collect(op, command); });
  }
  end(op);
  seams_.handler.on_event(
      OutputsCollected{op->run, result->hash, result->bytes, result->missing, result->unmatched, op->state});
}

// --- At the origin --------------------------------------------------------------------------------------------------

void Engine::start(const PullOutputs& command) {
  if (command.outputs.is_zero()) return seams_.handler.on_event(OutputsHome{command.run, {}});
  const auto op = begin_pull(command, [](const Operation& other) { return !other.folder.empty(); });
  if (op == nullptr) return;
  op->outputs = command.outputs;
  op->request = command.request;
  op->submitted = command.submitted;
  load_manifest(op);
}

void Engine::load_manifest(const Op& op) {
  in_background(
      op, [this, op] { return plan_pull(*op); },
      [this, op](const Result<Missing>& missing) { planned_pull(op, missing); });
}

// What is missing: at first the manifest itself.
Result<Engine::Missing> Engine::plan_pull(Operation& op) {
  if (!op.folder.empty()) return plan_checkpoint(op);
  auto encoded = parts_.chunks.read(op.outputs);
  if (!encoded.ok() && is_here(op)) {
    recollector_.recollect(op.run);
    encoded = parts_.chunks.read(op.outputs);
  }
  if (!encoded.ok()) return Missing{op.outputs};
  auto manifest = decode<Manifest>(*encoded);
  if (!manifest.ok()) return manifest.error();
  const auto left_out = leave_out_unsound(*manifest, options_.output_limits, BundleUse::outputs);
  const auto wanted = left_out.empty() ? WantedOutputs{} : wanted_by(op.run.job);
  op.missing = {};
  for (const auto& one : left_out) miss_entry(op.missing, one.path, one.why, wanted);
  op.manifest = std::move(manifest).value();
  op.has_manifest = true;
  if (!is_here(op)) {  // else its run holds them
    if (auto held = parts_.bundles.put(pull_holder(op.run), op.manifest); !held.ok()) return held.error();
  }
  auto missing = parts_.chunks.missing(chunks_of(op.manifest));
  if (missing.empty() || !is_here(op)) return missing;
  recollector_.recollect(op.run);
  return parts_.chunks.missing(missing);
}

// A full disk always, one that fails a few times.
bool Engine::may_pass(Operation& op, const Error& error) {
  if (error.kind == ErrorKind::overloaded) return true;
  return error.kind == ErrorKind::internal && ++op.disk_failures < disk_failures_max;
}

void Engine::lose(Operation& op, const ContentHash& hash, const std::string& why) {
  op.lost.emplace(hash, to_text({ReasonCode::file_lost, {{"site", op.peer.value}, {"why", why}}}));
}

void Engine::planned_pull(const Op& op, const Result<Missing>& missing) {
  if (!missing.ok() && may_pass(*op, missing.error())) return retry(op, [this, op] { load_manifest(op); });
  if (!missing.ok()) {
    op->problem = missing.error().text;
    lose(*op, op->outputs, "the list of the results is damaged: " + op->problem);
    op->has_manifest = false;
    return bring_home(op);
  }
  if (missing->empty()) return bring_home(op);
  if (!is_here(*op)) return want(op, *missing);
  for (const auto& hash : *missing) lose(*op, hash, "a part of it is damaged or gone");
  bring_home(op);
}

void Engine::bring_home(const Op& op) {
  if (!op->folder.empty()) return bring_checkpoint_home(op);
  in_background(
      op, [this, op] { return keep_outputs(*op); }, [this, op](const Status& status) { kept(op, status); });
}

// Nothing when the job is of another site, which this one adopted.
WantedOutputs Engine::wanted_by(const JobId& job) const {
  const auto encoded = seams_.directory.payload_of(job);
  const auto payload = encoded ? decode<JobPayload>(**encoded) : Result<JobPayload>(JobPayload{});
  return payload.ok() ? wanted_outputs(*payload) : WantedOutputs{};
}

// What can't be had is named and left out, so that what is listed can be read.
void Engine::leave_out_lost(Operation& op) {
  if (op.lost.empty()) return;
  const auto wanted = wanted_by(op.run.job);
  if (!op.has_manifest) {
    const auto why = op.lost.begin()->second;
    const bool has_all = take_earlier_outputs(op);
    op.missing = has_all ? MissingResults{} : all_missing(wanted, why);
  }
  std::erase_if(op.manifest.entries, [&](const ManifestEntry& entry) {
    const auto stored = op.manifest.stored_chunks(entry);
    const auto lost =
        std::find_if(stored.begin(), stored.end(), [&](const ContentHash& hash) { return op.lost.contains(hash); });
    if (lost == stored.end()) return false;
    miss_entry(op.missing, entry.path, op.lost.at(*lost), wanted);
    return true;
  });
}

Status Engine::keep_outputs(Operation& op) {
  leave_out_lost(op);
  return parts_.outputs.put(file_name(op.run.job), op.manifest);
}

// The host has no list of the outputs any more, but an earlier try may have brought them. False when that one left some
// out, or there was none: nobody knows any more which there were.
bool Engine::take_earlier_outputs(Operation& op) {
  const auto encoded = parts_.outputs.get_encoded(file_name(op.run.job));
  auto earlier = encoded.ok() ? decode<Manifest>(*encoded) : Result<Manifest>(encoded.error());
  op.manifest = earlier.ok() ? std::move(earlier).value() : Manifest{};
  op.has_manifest = true;
  const auto missing = parts_.chunks.missing(chunks_of(op.manifest));
  for (const auto& hash : missing) lose(op, hash, "it is not here any more");
  return encoded.ok() && chunk_hash(*encoded) == op.outputs;
}

void Engine::kept(const Op& op, const Status& status) {
  if (status.ok()) return make_durable(op, file_name(op->run.job), [this, op] { write_to_folder(op); });
  if (may_pass(*op, status.error())) return retry(op, [this, op] { bring_home(op); });
  miss_all(op->manifest, status.error(), wanted_by(op->run.job), op->missing);
  outputs_home(op);
}

void Engine::outputs_home(const Op& op) {
  end(op);
  parts_.bundles.drop(pull_holder(op->run));
  seams_.handler.on_event(OutputsHome{op->run, op->missing, op->remark});
}

}  // namespace hansa::staging
