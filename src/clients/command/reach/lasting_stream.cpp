#include "src/clients/command/reach/lasting_stream.hpp"

#include <chrono>
#include <thread>

#include "hansa/types/translation.hpp"
#include "messages/streams.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"

namespace hansa::client {
namespace {

bool is_transient(const Error& error) {
  return error.kind == ErrorKind::unreachable || error.kind == ErrorKind::overloaded ||
         error.kind == ErrorKind::internal;
}

// A host that has just restarted may answer as if the job had ended, so the job's state at the origin decides.
bool is_worth_another_try(const DaemonAddress& address, const std::string& job, const Error& error) {
  const auto code = reason_of(error).code;
  if (!is_transient(error) && code != ReasonCode::stream_job_ended && code != ReasonCode::stream_wrapper_unable &&
      code != ReasonCode::stream_job_not_running)
    return false;
  Daemon daemon(address);
  const auto reply = daemon.ask({.target = "/v1/jobs/" + escape(job)});
  if (!reply) return is_transient(reply.error());
  const auto view = nlohmann::json::parse(reply->body, nullptr, false);
  return object_of(view, "outcome").empty() && text_of(view, "state") != "PENDING";
}

// Reattaches to the command. If the first opening was never answered and the host has no such command, starts it now.
Status open_again(JobStream& stream, const std::string& job, const streams::StreamRequest& request) {
  auto resumed = stream.resume(job, request.lasting_name);
  const bool has_not_started =
      !resumed && !stream.is_lasting() && reason_of(resumed.error()).code == ReasonCode::stream_command_gone;
  return has_not_started ? stream.open(job, request) : resumed;
}

}  // namespace

bool reattach(JobStream& stream, const DaemonAddress& address, const std::string& job,
              const streams::StreamRequest& request, const Error& cause) {
  const auto until = std::chrono::steady_clock::now() + streams::break_max;
  const auto lost_before = stream.lost_bytes();
  bool has_told = false;
  Status attached = cause;
  while (!attached) {
    if (std::chrono::steady_clock::now() > until || !is_worth_another_try(address, job, attached.error())) return false;
    if (is_transient(attached.error()) && !std::exchange(has_told, true))
      complain(tr("the connection to job {} broke. Its program goes on: trying to attach again for {} minutes", job,
                  std::to_string(streams::break_max.count())));
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
    attached = open_again(stream, job, request);
  }
  if (stream.lost_bytes() > lost_before) {
    complain(tr("attached to job {} again: about {} bytes of its output were lost", job,
                std::to_string(stream.lost_bytes() - lost_before)));
  } else if (has_told) {
    complain(tr("attached to job {} again: no output was lost", job));
  }
  return true;
}

}  // namespace hansa::client
