// Submission folders at the origin: read into a job's inputs, and given its outputs.
#include <filesystem>

#include "protocol/wire/codec.hpp"
#include "protocol/wire/limits.hpp"
#include "src/bundle/stream_path.hpp"
#include "src/staging/engine_store.hpp"

namespace hansa::staging {
namespace {

// A confined job's streams stay within its folder.
std::string stream_file(const std::string& pattern, const JobHome& home, const StreamFacts& facts) {
  const auto file = (std::filesystem::path(home.start_folder) / expand_stream_path(pattern, facts)).lexically_normal();
  if (pattern.empty() || file == "/dev/null") return {};
  if (!home.confined) return file;
  // Not ".profile" in a home folder.
  if (home.folder_stays)
    return expand_stream_path(pattern == home.stdout_path ? "slurm-%j.out" : "slurm-%j.err", facts);
  const auto place = place_of_stream(file.lexically_relative(home.folder));
  return place ? *place : std::string();
}

WriteBack plan_write_back(const JobHome& home, JobPayload payload, const StreamFacts& facts, WallTime submitted) {
  const auto& job = facts.job;
  const bool replaces = payload.passed_through["open-mode"] != "append" && !home.confined;
  return {.folder = home.folder,
          .job = std::to_string(job.number) + (job.task == JobId::no_task ? "" : "_" + std::to_string(job.task)),
          .sent = std::move(payload.inputs),
          .stdout_file = stream_file(payload.stdout_path, home, facts),
          .stderr_file = stream_file(payload.stderr_path, home, facts),
          .streams_replace_before_ns = replaces ? submitted.unix_ms * 1'000'000 : 0};
}

std::string remark_on(const std::vector<std::string>& conflicts) {
  constexpr std::size_t named_max = 5;
  std::string text;
  for (std::size_t i = 0; i < std::min(named_max, conflicts.size()); ++i) text += (i > 0 ? "; " : "") + conflicts[i];
  return conflicts.size() <= named_max ? text
                                       : text + "; and " + std::to_string(conflicts.size() - named_max) + " more";
}

}  // namespace

// One account's work is done in order: two of its jobs may have changed the same file.
WorkerPool& Engine::folder_worker(const std::string& account) {
  auto& worker = folder_workers_[std::hash<std::string>{}(account) % folder_workers_.size()];
  if (!worker) worker = std::make_unique<WorkerPool>(1);
  return *worker;
}

void Engine::start(const ReadFolder& command) {
  const auto answer = [this, job = command.run.job](const Result<EncodedPayload>& payload) {
    loop_.post([this, job, payload] {
      seams_.handler.on_event(payload ? FolderRead{job, *payload, ""} : FolderRead{job, {}, payload.error().text});
    });
  };
  folder_worker(command.home->account).submit([this, command, answer] {
    std::vector<ContentHash> chunks;
    const auto payload = read_folder(command, chunks);
    if (!payload) return answer(payload);
    parts_.sync.sync({.chunks = std::move(chunks)},
                     [answer, payload](const Status& synced) { answer(synced ? payload : synced.error()); });
  });
}

Result<EncodedPayload> Engine::read_folder(const ReadFolder& command, std::vector<ContentHash>& chunks) {
  constexpr std::size_t request_bytes_max = 64u << 10;
  auto payload = decode<JobPayload>(*command.payload);
  if (!payload) return payload.error();
  const Operation reading;
  StoreSink sink(parts_.chunks, reading);
  auto files = seams_.users->read(*command.home, options_.input_limits, sink);
  if (!files) return files.error();
  chunks = chunks_of(*files);
  payload->inputs = std::move(*files);
  payload->outputs = {"*", ".*"};
  payload->changes_only = true;
  auto encoded = encode(*payload);
  if (encoded.size() + request_bytes_max > limits::control_frame_bytes_max || !decode<JobPayload>(encoded))
    return refusal("the list of its files is too long: leave some out with .hansaignore");
  return EncodedPayload(std::move(encoded));
}

void Engine::write_to_folder(const Op& op) {
  const auto& home = *op->request->home;
  if (!home.has_folder()) return outputs_home(op);
  const auto write = [this, op, &home]() -> Result<WrittenBack> {
    auto payload = decode<JobPayload>(*seams_.directory.payload_of(op->run.job).value_or(EncodedPayload()));
    if (!payload) return payload.error();
    const StreamFacts facts{op->run.job, op->request->name, op->request->user, op->peer.value};
    auto plan = plan_write_back(home, std::move(*payload), facts, op->submitted);
    plan.results = op->manifest;
    StoreSource source(parts_.chunks, *op, [](const ContentHash&) {});
    return seams_.users->write(home, plan, source);
  };
  const auto written = [this, op](const Result<WrittenBack>& result) {
    if (!result && may_pass(*op, result.error())) return retry(op, [this, op] { write_to_folder(op); });
    if (result) {
      for (const auto& one : result->missing.named) op->missing.add(one);
      op->missing.count += result->missing.count - result->missing.named.size();
      op->remark = remark_on(result->conflicts);
    } else {
      op->missing.add({"*", to_text({ReasonCode::file_not_written, {{"error", result.error().text}}})});
    }
    outputs_home(op);
  };
  in_background(op, write, written, &folder_worker(home.account));
}

}  // namespace hansa::staging
