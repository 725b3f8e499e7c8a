// logs.
#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <thread>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/clients/command/http/patience.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/log_tail.hpp"
#include "src/clients/command/jobs/missing_report.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

struct Piece {
  std::uint64_t next = 0;  // offset behind its bytes
  bool complete = false;
  bool empty = true;
  bool is_unwanted = false;  // the reader has closed the pipe
};

// False: the pipe is closed, as whoever read this has enough. Anything else that hinders would cut the log off
// unnoticed.
Result<bool> print_now(const std::string& bytes) {
  print(bytes);
  const int lost = flush_output();
  if (lost == 0) return true;
  forget_output_error();
  if (lost == EPIPE) return false;
  return internal_error(tr("the log is incomplete: can't write to standard output: {}", std::strerror(lost)));
}

// The part of the log to print: all of it, or its last lines. A follower also gets what comes after them.
Result<LogPart> wanted_part(Daemon& daemon, const std::string& log, const Args& args) {
  if (!args.has("tail")) return LogPart{};
  const auto lines = parse_count(*args.last("tail"));
  if (!lines) return usage_error(tr("--tail: must be a number of lines from 0 to 1000000"));
  const auto read = [&](std::uint64_t offset, std::uint64_t wanted) -> Result<std::string> {
    auto reply =
        ask_for_news(daemon, log + "&offset=" + std::to_string(offset) + "&limit=" + std::to_string(wanted), "");
    if (!reply) return reply.error();
    return std::move(reply->body);
  };
  auto part = find_last_lines(read, *lines);
  if (part && args.has("follow")) part->end = LogPart{}.end;
  return part;
}

// Prints what there is from `offset` on, but nothing from `end` on.
Result<Piece> print_piece(Daemon& daemon, const std::string& log, std::uint64_t offset, std::uint64_t end, bool wait) {
  auto reply = ask_for_news(daemon, log + "&offset=" + std::to_string(offset), wait ? "&wait=30" : "");
  if (!reply) return reply.error();
  reply->body.resize(std::min<std::uint64_t>(reply->body.size(), end - offset));
  const auto& told = reply->headers["x-hansa-offset"];
  std::uint64_t at = offset;
  std::from_chars(told.data(), told.data() + told.size(), at);
  const auto wants_more = print_now(reply->body);
  if (!wants_more) return wants_more.error();
  return Piece{.next = at + reply->body.size(),
               .complete = !*wants_more || reply->headers["x-hansa-complete"] == "true",
               .empty = !*wants_more || reply->body.empty(),
               .is_unwanted = !*wants_more};
}

// A log that is missing reads as an empty one.
void say_if_missing(const nlohmann::json& job) {
  MissingReport missing;
  missing.add(job);
  missing.say();
}

// The runs of a reclaimable job belong together, and a job between two runs has only the logs of earlier ones.
bool usually_shows_all_runs(const nlohmann::json& job) {
  return object_of(job, "request").contains("reclaimable") ||
         (number_of(job, "epoch") > 0 && job.value("started", nlohmann::json()).is_null());
}

}  // namespace

Outcome run_logs(Context& context, const Args& args) {
  if (args.words.size() != 1) return usage_error(tr("name one job, as in hansa logs wujiang-1042"));
  if (auto named = check_jobs(args.words); !named) return named.error();
  const auto at_first = read_json(context.daemon, "/v1/jobs/" + escape(args.words.front()));
  if (at_first) remark_on_missing_link(*at_first);
  const bool all_runs = args.has("all-runs") || (at_first && usually_shows_all_runs(*at_first));
  const auto log = "/v1/jobs/" + escape(args.words.front()) +
                   "/logs?stream=" + (args.has("stderr") ? "stderr" : "stdout") + (all_runs ? "&all_runs=1" : "");
  const bool follow = args.has("follow");
  const auto part = wanted_part(context.daemon, log, args);
  if (!part) return part.error();
  auto offset = part->begin;
  bool has_ended = false;
  while (true) {
    const auto piece = print_piece(context.daemon, log, offset, part->end, follow);
    if (!piece) return piece.error();
    offset = piece->next;
    if (!piece->empty || (!piece->complete && follow)) continue;
    if (offset > 0 && (!follow || !all_runs || piece->is_unwanted)) return 0;
    const auto reply = context.daemon.ask({.target = "/v1/jobs/" + escape(args.words.front())});
    if (!reply) return reply.error();
    const auto job = parse_answer(reply->body);
    if (!job) return job.error();
    if (offset > 0 && (has_ended || !flag_of(object_of(*job, "request"), "requeue")))
      return 0;  // else a run may follow
    if ((!follow || has_ended) && !object_of(*job, "array_counts").empty())
      remark(tr("an array has no log of its own: name a task, as in hansa logs {}_INDEX", args.words.front()));
    if (!piece->complete) return 0;
    if (!follow || has_ended) return say_if_missing(*job), 0;
    // A run that moved before its start leaves a complete and empty log. The job's own is still to come.
    has_ended = job->contains("outcome") && job->at("outcome").is_object();
    if (!has_ended) std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
}

}  // namespace hansa::client
