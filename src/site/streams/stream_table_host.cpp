// The host's part of StreamTable: checks an origin's request for a stream, and starts an exec in the job.
#include "messages/streams.hpp"
#include "src/site/streams/stream_table.hpp"

namespace hansa::streams {

void StreamTable::host(const SiteName& origin, const LaneMessage& message) {
  auto rest = message.body;
  const auto run = parse_run_file_name(take_word(rest));
  const StreamRoute route{origin, run.value_or(RunKey{}), std::string(take_word(rest).substr(0, 512))};
  const auto request = StreamRequest::from_text(rest);
  const auto handle = hosted_[{origin, message.stream}] = next_handle_++;
  auto& stream = streams_[handle] = {
      .handle = handle, .is_hosted = true, .number = message.stream, .route = route, .phase = Phase::opening};
  auto objection = run && request ? world_.objection_to(route) : ReasonCode::stream_malformed;
  // Audit only requests for real runs, because a peer could fill the audit log with made-up runs and names.
  if (request && run && objection != ReasonCode::stream_job_not_running) stream.purpose = request->purpose();
  const auto share = of_guests_.take(world_.holder_of_guest(route), route.run, request && !request->port.empty());
  if (objection == ReasonCode::none && !share) objection = ReasonCode::stream_too_many;
  if (objection == ReasonCode::none) {
    stream.share = share;
    stream.end.add(frame_of(FrameKind::open, rest));
    world_.open_exec(route, handle);
  } else {
    fail(stream, failure_text(objection, self_.value));
  }
  settle(stream);
}

void StreamTable::on_exec(Handle handle, Result<Fd> exec) {
  auto* stream = find(handle);
  if (stream == nullptr) return;
  if (exec) {
    stream->end.attach(std::move(*exec));
  } else if (const auto why = reason_of(exec.error()); to_word(why.code).starts_with("stream_")) {
    fail(*stream, failure_text(why.code, why.text("detail")));
  } else {
    fail(*stream, failure_text(ReasonCode::stream_not_entered, exec.error().text));
  }
  settle(*stream);
}

}  // namespace hansa::streams
