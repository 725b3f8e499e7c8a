// Inputs: from what a payload names, by way of the chunks that are missing, to files in the run's folder.
//
// Chunks are asked for in the order in which they are laid out, and each go of laying out ends at the first that is not
// here. A worker is never held by a chunk that is still to come.
#include "protocol/wire/codec.hpp"
#include "src/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/staging/clock.hpp"
#include "src/staging/engine_store.hpp"

namespace hansa::staging {
namespace {

constexpr int rounds_max = 5;

}  // namespace

void Engine::start(const FetchInputs& command) {
  const auto op = begin(Kind::fetch, command.run, command.origin);
  if (op == nullptr) return;
  op->payload = command.payload;
  op->folder = command.checkpoint;
  plan_inputs(op);
}

void Engine::plan_inputs(const Op& op) {
  in_background(
      op, [this, op] { return plan_fetch(*op); },
      [this, op](Result<Missing> missing) {
        if (!missing.ok()) return fail_inputs(op, missing.error().text);
        fetch_or_lay_out(op, *missing);
      });
}

// Held before it is asked what is missing, so that nothing goes in between.
Result<Engine::Missing> Engine::plan_fetch(Operation& op) {
  auto decoded = decode<JobPayload>(*op.payload);
  if (!decoded.ok()) return decoded.error();
  op.manifest = std::move(decoded->inputs);
  if (const auto* list = list_in(op.manifest)) {  // of a checkpoint: it comes before what it names
    if (auto absent = parts_.chunks.missing(list->chunks); !absent.empty()) return absent;
  }
  if (auto sound = complete_inputs(op); !sound.ok()) return sound.error();
  op.has_manifest = true;
  const auto chunks = chunks_of(op.manifest);
  if (chunks.empty()) return Missing{};
  if (!is_here(op)) {  // else its job holds them
    if (auto held = parts_.bundles.put(run_inputs_holder(op.run), op.manifest); !held.ok()) return held.error();
  }
  auto missing = missing_of(op.manifest);
  op.bytes_here = bytes_without(op.manifest, {missing.begin(), missing.end()});
  return missing;
}

// Each once, in the order of the manifest.
Engine::Missing Engine::missing_of(const Manifest& manifest) {
  const auto sorted = parts_.chunks.missing(chunks_of(manifest));
  std::set<ContentHash> absent(sorted.begin(), sorted.end());
  Missing missing;
  for (const auto& entry : manifest.entries) {
    for (const auto& hash : manifest.stored_chunks(entry)) {
      if (absent.erase(hash) > 0) missing.push_back(hash);
    }
  }
  return missing;
}

void Engine::fetch_or_lay_out(const Op& op, const Missing& missing) {
  if (missing.empty()) return lay_out(op);
  if (!is_here(*op)) return want(op, missing);
  fail_inputs(op, std::to_string(missing.size()) + " of the job's chunks are missing: submit the job again");
}

// As far as the chunks reach that are here.
void Engine::lay_out(const Op& op) {
  op->arrivals = op->working;
  if (op->working) return;
  const bool all_came = !downloads_.has({op->run, BundleSide::inputs});
  in_background(
      op, [this, op, all_came] { return unpack_inputs(op, all_came); },
      [this, op](const Result<bool>& done) { laid_out(op, done); });
}

Result<bool> Engine::unpack_inputs(const Op& op, bool all_came) {
  const auto folder = seams_.folders.folder_of(op->run);
  if (!folder.ok()) return folder.error();
  if (folder->empty()) return all_came;  // a backend that lays files out itself
  StoreSource source(parts_.chunks, *op,
                     [this, op](const ContentHash& hash) { loop_.post([this, op, hash] { chunk_read(op, hash); }); });
  return op->layout.go_on(op->manifest, *folder, source,
                          {.limits = limits_of_inputs(*op), .use = BundleUse::inputs, .owner = options_.owner});
}

void Engine::chunk_read(const Op& op, const ContentHash& hash) {
  op->read.insert(hash);
  if (op->unread.erase(hash) > 0) count_backlog(op);
}

// What waits for a worker that is at it holds back what else is asked for. What waits for a chunk before it does not:
// else that one might never be asked for.
void Engine::count_backlog(const Op& op) {
  const TransferKey transfer{op->run, BundleSide::inputs};
  if (find(transfer) != op) return;
  std::uint64_t bytes = 0;
  for (const auto& [hash, size] : op->unread) bytes += size;
  downloads_.set_backlog(transfer, op->working ? bytes / chunk_bytes_max : 0);
}

void Engine::laid_out(const Op& op, const Result<bool>& done) {
  if (op->failure) return fail_inputs(op, *op->failure);
  if (!done.ok() && done.error().kind != ErrorKind::corrupt) return fail_inputs(op, done.error().text);
  if (!done.ok()) return lay_out_again(op, done.error().text);
  if (*done) {
    downloads_.drop({op->run, BundleSide::inputs});
    end(op);
    return seams_.handler.on_event(InputsReady{op->run});
  }
  if (op->arrivals) return lay_out(op);
  count_backlog(op);
  if (!downloads_.has({op->run, BundleSide::inputs})) lay_out_again(op, "a chunk was lost after it had arrived");
}

// A chunk found damaged on our own disk was thrown away, and is fetched again.
void Engine::lay_out_again(const Op& op, const std::string& problem) {
  const auto missing = missing_of(op->manifest);
  if (missing.empty() || ++op->rounds >= rounds_max) return fail_inputs(op, problem);
  fetch_or_lay_out(op, missing);
}

void Engine::fail_inputs(const Op& op, const std::string& why) {
  downloads_.drop({op->run, BundleSide::inputs});
  if (op->working) {
    op->failure = why;
    return;
  }
  end(op);
  seams_.handler.on_event(InputsFailed{op->run, why});
}

void Engine::tell_progress(const Op& op, std::size_t bytes) {
  op->bytes_here += bytes;
  const auto now = boot_now();
  if (now - op->told < options_.progress_every) return;
  op->told = now;
  seams_.handler.on_event(InputsProgress{op->run, op->bytes_here});
}

}  // namespace hansa::staging
