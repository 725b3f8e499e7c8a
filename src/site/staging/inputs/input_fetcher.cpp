#include "src/site/staging/inputs/input_fetcher.hpp"

#include "hansa/types/sessions/workspace_copy.hpp"
#include "protocol/wire/codec.hpp"
#include "src/base/os/layer_record.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/site/staging/inputs/input_limits.hpp"
#include "src/site/staging/results/folder_records.hpp"
#include "src/site/staging/store/holders.hpp"
#include "src/site/staging/store/sink_and_source.hpp"
#include "src/site/staging/workspaces/workspace_folder.hpp"

namespace hansa::staging {
namespace {

constexpr int rounds_max = 5;

std::vector<ContentHash> missing_in_order(const Manifest& manifest, const SiteName& owner, const Context& context) {
  const auto sorted = context.missing_for(owner, chunks_of(manifest));
  std::set<ContentHash> absent(sorted.begin(), sorted.end());
  std::vector<ContentHash> missing;
  for (const auto& entry : manifest.entries) {
    for (const auto& hash : manifest.stored_chunks(entry)) {
      if (absent.erase(hash) > 0) missing.push_back(hash);
    }
  }
  return missing;
}

}  // namespace

InputFetcher::InputFetcher(const Context& context, Downloads& downloads)
    : context_(context),
      downloads_(downloads),
      fetches_(context.workers, context.options.retry_after, [this](const RunKey& run) {
        downloads_.drop({run, BundleSide::inputs});
        context_.bundles.drop(run_inputs_holder(run));
      }) {}

void InputFetcher::start(const FetchInputs& command) {
  const auto op = fetches_.begin(command.run);
  if (op == nullptr) return;
  op->command = command;
  auto* volumes = context_.seams.volumes;
  if (command.volumes.empty() || volumes == nullptr) return ask_for_missing(op);
  volumes->stage(command, fetches_.hand_over(op, std::bind_front(&InputFetcher::volumes_staged, this, op)));
}

void InputFetcher::volumes_staged(const Op& op, const std::optional<InputsFailed>& failure) {
  if (!failure) return op->command.has_bundle ? ask_for_missing(op) : finish(op);
  fetches_.end(op);
  context_.seams.handler.on_event(*failure);
}

void InputFetcher::ask_for_missing(const Op& op) {
  fetches_.in_background(
      op, context_.file_workers(op->run), [this, op] { return plan(*op); },
      [this, op](const Result<Missing>& missing) {
        missing.ok() ? fetch_or_lay_out(op, *missing) : fail(op, reason_of(missing.error()));
      });
}

Result<InputFetcher::Missing> InputFetcher::plan(Fetch& fetch) const {
  auto decoded = decode<JobPayload>(*fetch.command.payload);
  if (!decoded.ok()) return decoded.error();
  auto& manifest = fetch.manifest;
  manifest = std::move(decoded->inputs);
  fetch.is_folder_copy =
      decoded->changes_only || decoded->passed_through.hands_on || std::ranges::any_of(manifest.entries, is_of_mounts);
  if (const auto* list = list_in(manifest)) {  // a checkpoint's list must be fetched before its files
    if (auto absent = context_.missing_for(owner_name_in(fetch.command), list->chunks); !absent.empty()) return absent;
    const auto files = read_list(*list, context_.chunks);
    if (!files.ok()) return files.error();
    std::erase_if(manifest.entries, [](const ManifestEntry& entry) { return entry.path == list_entry; });
    manifest.entries.insert(manifest.entries.end(), files->entries.begin(), files->entries.end());
  }
  if (auto sound = admit_inputs(context_, fetch.command, manifest); !sound.ok()) return sound.error();
  fetch.has_manifest = true;
  fetch.shared = SharedInputs::plan(context_, fetch.command, *decoded, manifest, unpack_options(fetch));
  fetch.is_streamed = fetch.command.makes_folder && !fetch.shared;
  if (fetch.shared) fetch.beside_layer = fetch.shared->own_inputs_if_cached();
  return hold(fetch);
}

// Holds the inputs before it checks what is missing, so that no chunk can be collected in between.
Result<InputFetcher::Missing> InputFetcher::hold(Fetch& fetch) const {
  const auto& needed = fetch.needed();
  if (chunks_of(needed).empty()) return Missing{};
  if (fetch.command.origin != context_.options.self) {  // a job of this site already holds its inputs
    if (auto held = context_.bundles.put(run_inputs_holder(fetch.run), needed); !held.ok()) return held.error();
  }
  auto missing = missing_in_order(needed, owner_name_in(fetch.command), context_);
  if (auto fits = reserve_inputs(context_, fetch.command, needed, missing); !fits.ok()) return fits.error();
  fetch.progress.bytes_here = total_bytes(fetch.command.volumes) + bytes_without(fetch.manifest, missing);
  return missing;
}

void InputFetcher::fetch_or_lay_out(const Op& op, const Missing& missing) {
  if (missing.empty()) return lay_out(op);
  if (op->command.origin != context_.options.self)
    return downloads_.want(op->transfer(), owner_name_in(op->command), missing, chunk_sizes_of(op->manifest),
                           context_.seams.directory.holder_of_run(op->run));
  fail(op, {ReasonCode::chunks_missing, {{"count", missing.size()}}});
}

void InputFetcher::on_arrived(const RunKey& run, const ContentHash& hash, std::size_t bytes, bool is_last) {
  const auto op = fetches_.find(run);
  if (op == nullptr) return;
  if (!op->has_manifest) {
    if (is_last) ask_for_missing(op);
    return;
  }
  if (op->progress.add(bytes, context_.options.progress_every))
    context_.seams.handler.on_event(InputsProgress{run, op->progress.bytes_here});
  if (op->is_streamed && !op->read.contains(hash)) op->unread[hash] = bytes;
  lay_out(op);
  count_backlog(op);
}

void InputFetcher::on_lost(const RunKey& run, const ContentHash& hash, const Reason& why) {
  downloads_.give_up({run, BundleSide::inputs}, hash);
  if (const auto op = fetches_.find(run))
    fail(op, {ReasonCode::chunk_not_provided,
              {{"site", op->command.origin.value}, {"chunk", to_hex(hash).substr(0, 12)}, {"why", why}}});
}

// Inputs do not wait for room: the job can go to another host.
void InputFetcher::on_not_stored(const RunKey& run, const ContentHash&, const Error& why) {
  if (const auto op = fetches_.find(run)) fail(op, reason_of(why));
}

// Lays out files up to the first chunk that has not arrived.
void InputFetcher::lay_out(const Op& op) {
  op->arrivals = op->working;
  if (op->working) return;
  const bool all_came = !downloads_.has(op->transfer());
  fetches_.in_background(
      op, context_.file_workers(op->run), [this, op, all_came] { return unpack(op, all_came); },
      [this, op](const Result<bool>& done) { laid_out(op, done); });
}

Result<bool> InputFetcher::unpack(const Op& op, bool all_came) {
  if (!op->command.makes_folder) return all_came;
  const auto folder = context_.seams.folders.folder_of(op->run);
  if (!folder.ok()) return folder.error();
  if (folder->empty()) return all_came;  // a backend that lays files out itself
  if (op->shared && !all_came) return false;
  StoreSource source(context_, owner_name_in(op->command), *op, [this, op](const ContentHash& hash) {
    context_.workers.post([this, op, hash] {
      op->read.insert(hash);
      if (op->unread.erase(hash) > 0) count_backlog(op);
    });
  });
  return unpack_into(*folder, *op, source);
}

UnpackOptions InputFetcher::unpack_options(const Fetch& fetch) const {
  return {.limits = limits_of_inputs(context_.options.input_limits, fetch.command),
          .owner = context_.options.owner,
          .exact_modes = fetch.is_folder_copy,
          .copies_from = fetch.layer.get()};
}

Result<bool> InputFetcher::unpack_into(const std::string& folder, Fetch& fetch, ChunkSource& source) const {
  if (const auto shared = std::exchange(fetch.shared, std::nullopt)) {
    if (shared->lay_out_for_overlay(folder, source)) return true;
    fetch.layer = shared->open_for_copy(source);
  }
  LayerRecord::remove_beside(folder);  // an earlier attempt may have left one
  auto done = fetch.layout.go_on(fetch.manifest, folder, source, unpack_options(fetch));
  if (!done || !*done || !fetch.is_folder_copy) return done;
  const auto kept = keep_layout(context_.options, fetch.run, folder, fetch.manifest);
  return kept ? done : kept.error();
}

// Throttles the download by the chunks that a busy worker has yet to unpack. An idle worker waits for a missing chunk,
// so nothing is throttled then: otherwise that chunk might never be requested.
void InputFetcher::count_backlog(const Op& op) {
  if (fetches_.find(op->run) != op) return;
  std::uint64_t bytes = 0;
  for (const auto& [hash, size] : op->unread) bytes += size;
  downloads_.set_backlog(op->transfer(), op->working ? bytes / chunk_bytes_max : 0);
}

void InputFetcher::laid_out(const Op& op, const Result<bool>& done) {
  if (op->failure) return fail(op, *op->failure);
  if (!done.ok() && done.error().kind != ErrorKind::corrupt) return fail(op, reason_of(done.error()));
  if (!done.ok()) return lay_out_again(op, reason_of(done.error()));
  if (*done) {
    count_inputs(context_, op->command, op->needed());
    downloads_.drop(op->transfer());
    return finish(op);
  }
  if (op->arrivals) return lay_out(op);
  count_backlog(op);
  if (!downloads_.has(op->transfer())) lay_out_again(op, ReasonCode::chunk_lost_again);
}

// A chunk found damaged on our own disk was thrown away, and is fetched again.
void InputFetcher::lay_out_again(const Op& op, const Reason& problem) {
  const auto missing = missing_in_order(op->manifest, owner_name_in(op->command), context_);
  if (missing.empty() || ++op->rounds >= rounds_max) return fail(op, problem);
  fetch_or_lay_out(op, missing);
}

// Copies the job's workspace into the run's folder only now, so that no input file can be written into the workspace.
void InputFetcher::finish(const Op& op) {
  const auto tell = [this, op](const Status& done) {
    if (!done) return fail(op, reason_of(done.error()));
    fetches_.end(op);
    context_.seams.handler.on_event(InputsReady{op->run, op->command.makes_folder});
  };
  const auto* workspace = home_volume_in(op->command.volumes);
  if (workspace == nullptr || !op->command.makes_folder) return tell(success());
  const auto copy = [this, op, workspace]() -> Status {
    const auto work = context_.seams.folders.folder_of(op->run);
    const auto cached = context_.seams.volumes->staged(owner_name_in(op->command), {*workspace}).front().folder;
    return work ? lay_out_workspace(*workspace, cached, *work, op->run, op->cancelled) : work.error();
  };
  fetches_.in_background(op, context_.file_workers(op->run), copy, tell);
}

void InputFetcher::fail(const Op& op, const Reason& why) {
  downloads_.drop(op->transfer());
  if (op->working) {
    op->failure = why;
    return;
  }
  fetches_.end(op);
  context_.seams.handler.on_event(InputsFailed{op->run, why});
}

}  // namespace hansa::staging
