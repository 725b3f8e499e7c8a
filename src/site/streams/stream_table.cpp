// The parts of StreamTable that origin and host share. Each handler ends with settle(), which alone removes a stream.
#include "src/site/streams/stream_table.hpp"

#include <sys/epoll.h>

#include "messages/streams.hpp"

namespace hansa::streams {

static constexpr unsigned ping_every_s = 10, silence_max_s = 40, opening_max_s = 30, outliving_max_s = 10;

StreamTable::~StreamTable() {
  for (const auto& [handle, stream] : streams_) {
    if (stream.phase == Phase::open) note(stream, true, "closed: the daemon stops");
  }
}

StreamTable::Stream* StreamTable::find(Handle handle) {
  const auto found = streams_.find(handle);
  return found == streams_.end() ? nullptr : &found->second;
}

void StreamTable::for_each(const std::function<void(Stream&)>& act) {
  for (auto next = streams_.begin(); next != streams_.end();) {
    auto& stream = next++->second;
    if (stream.phase != Phase::draining) act(stream);
    settle(stream);
  }
}

bool StreamTable::send(const Stream& stream, LaneMessage::Kind kind, std::uint64_t offset, std::string_view body) {
  return world_.send(stream.route.peer, LaneMessage{kind, !stream.is_hosted, stream.number, offset, body}.encode());
}

void StreamTable::send_frames(Stream& stream, std::string_view frames) {
  if (frames.empty()) return;
  if (!send(stream, LaneMessage::Kind::frames, stream.end.sent(), frames))
    return fail(stream, failure_text(ReasonCode::stream_broken));
  stream.end.count_sent(frames);
  if (stream.is_hosted) follow_exec(stream, frames);
}

void StreamTable::on_message(const SiteName& from, std::string_view bytes) {
  const auto message = LaneMessage::decode(bytes);
  if (!message) return;
  const auto hosted = hosted_.find({from, message->stream});
  if (message->to_host && hosted == hosted_.end()) {
    if (message->kind == LaneMessage::Kind::open) host(from, *message);
    return;
  }
  auto* stream = find(message->to_host ? hosted->second : message->stream);
  if (stream == nullptr || stream->is_hosted != message->to_host || stream->route.peer != from) return;
  if (stream->phase == Phase::opening || stream->phase == Phase::open) hear(*stream, *message);
  settle(*stream);
}

void StreamTable::hear(Stream& stream, const LaneMessage& message) {
  using Kind = LaneMessage::Kind;
  stream.silent_s = 0;
  if (message.kind == Kind::close) {
    stream.end.add(frame_of(FrameKind::failed, message.body.substr(0, 512)));
    return finish(stream, message.body.empty() && stream.is_hosted ? success() : Status(failure_in(message.body)));
  }
  if ((message.kind == Kind::frames && !stream.end.receive(message.offset, message.body)) ||
      (message.kind == Kind::credit && !stream.end.take_credit(message.offset, std::chrono::steady_clock::now())) ||
      (message.kind == Kind::ping && message.offset != stream.end.received()))
    return fail(stream, failure_text(ReasonCode::stream_broken));
  if (message.kind == Kind::frames && !stream.is_hosted) follow_exec(stream, message.body);
}

void StreamTable::follow_exec(Stream& stream, std::string_view frames) {
  while (const auto frame = take_frame(frames)) {
    if (frame->kind == FrameKind::failed) return finish(stream, failure_in(frame->payload));
    if (stream.phase == Phase::opening) {
      stream.phase = Phase::open;
      note(stream, true, "opened");
      if (stream.on_opened) std::exchange(stream.on_opened, {})(success());
    }
    if (frame->kind == FrameKind::exit) return finish(stream, success());
  }
}

// Closes the stream towards the peer and the local socket. An empty `failure` means that the user has left.
void StreamTable::fail(Stream& stream, const std::string& failure) {
  if (stream.phase == Phase::draining) return;
  if (stream.phase >= Phase::opening) send(stream, LaneMessage::Kind::close, 0, failure);
  stream.end.add(frame_of(FrameKind::failed, failure));
  finish(stream, failure.empty() ? success() : Status(failure_in(failure)));
}

// The audit log gets only a failure's code, because its detail may be text that the job chose.
void StreamTable::finish(Stream& stream, const Status& how) {
  const bool was_open = std::exchange(stream.phase, Phase::draining) == Phase::open;
  const auto why = how ? "" : ": " + std::string(to_word(reason_of(how.error()).code));
  if (was_open && !stream.purpose.starts_with("port"))
    note(stream, true, "closed after " + std::to_string(stream.age_s) + " s" + why);
  if (!was_open) note(stream, how.ok(), "not opened" + why);
  if (stream.on_opened) std::exchange(stream.on_opened, {})(how ? Status(failure_in({})) : how);
}

// Writes the stream's audit line, only once if origin and host are the same site. Repeated refusals and connections to
// ports are just counted, since a browser opens many.
void StreamTable::note(const Stream& stream, bool allowed, const std::string& text) {
  const auto& route = stream.route;
  if (stream.purpose.empty() || (stream.is_hosted && route.peer == self_)) return;
  const auto &origin = stream.is_hosted ? route.peer : self_, &place = stream.is_hosted ? self_ : route.peer;
  world_.audit({.act = "reach",
                .actor = route.user + "@" + origin.value,
                .subject = format_job(origin, route.run.job),
                .allowed = allowed,
                .text = stream.purpose + " at " + place.value + " " + text,
                .repeats = !allowed || stream.purpose.starts_with("port")});
}

bool StreamTable::is_reading(const Stream& stream) const {
  return stream.phase != Phase::awaits_lane && stream.phase != Phase::draining && stream.end.may_read();
}

// Reads a ready socket. If the job's side hangs up, its last output is still sent. A client's hang-up ends the stream.
void StreamTable::on_ready(Handle handle, std::uint32_t events) {
  auto* stream = find(handle);
  if (stream == nullptr) return;
  stream->watched.reset();
  if (!stream->is_hosted && (events & EPOLLHUP) != 0 && !is_reading(*stream)) fail(*stream, {});
  for (int turn = 0; turn < 4 && is_reading(*stream); ++turn) {
    auto frames = stream->end.read();
    if (frames.empty()) break;
    stream->phase == Phase::unasked ? take_request(*stream, std::move(frames)) : send_frames(*stream, frames);
  }
  if (stream->end.is_closed()) fail(*stream, stream->is_hosted ? failure_text(ReasonCode::stream_job_ended) : "");
  settle(*stream);
}

void StreamTable::settle(Stream& stream) {
  stream.end.write();
  if (stream.phase == Phase::draining && (stream.is_hosted || !stream.end.has_unwritten())) {
    if (stream.is_hosted) hosted_.erase({stream.route.peer, stream.number});
    streams_.erase(streams_.find(stream.handle));
    return;
  }
  if (const auto credit = stream.end.credit_due()) send(stream, LaneMessage::Kind::credit, *credit);
  std::uint32_t events = 0;
  if (is_reading(stream)) events |= EPOLLIN;
  if (stream.end.has_unwritten()) events |= EPOLLOUT;
  if (stream.end.socket() < 0 || stream.watched == events || (stream.is_hosted && events == 0)) return;
  stream.watched = events;
  world_.watch(stream.end.socket(), stream.handle, events);
}

void StreamTable::on_lane(const SiteName& peer, bool up) {
  wanted_lately_.erase(peer);
  for_each([&](Stream& stream) {
    if (stream.route.peer != peer) return;
    if (up && stream.phase == Phase::awaits_lane) ask_host(stream);
    if (!up && stream.phase >= Phase::opening) fail(stream, failure_text(ReasonCode::stream_broken));
  });
}

bool StreamTable::tick() {
  if (++ticks_ % ping_every_s == 0 || streams_.empty()) wanted_lately_.clear();
  const bool goes_on = !streams_.empty();
  for_each([this](Stream& stream) { age(stream); });
  return goes_on;
}

// Runs a stream's timeouts and pings. A stream briefly outlives its job, so that a slow reader gets the last output.
void StreamTable::age(Stream& stream) {
  const auto& route = stream.route;
  if ((++stream.age_s > opening_max_s && stream.phase != Phase::open) || ++stream.silent_s > silence_max_s)
    return fail(stream, failure_text(ReasonCode::stream_no_answer, (stream.is_hosted ? self_ : route.peer).value));
  if (stream.phase >= Phase::opening && stream.age_s % ping_every_s == 0) {
    send(stream, LaneMessage::Kind::ping, stream.end.sent());
    send(stream, LaneMessage::Kind::credit, stream.end.credit_given());
  }
  if (stream.is_hosted) {
    if (world_.objection_to(route) == ReasonCode::stream_not_allowed)
      fail(stream, failure_text(ReasonCode::stream_not_allowed, self_.value));
    return;
  }
  if (wanted_lately_.insert(route.peer).second || stream.phase == Phase::awaits_lane) world_.want_lane(route.peer);
  if (!stream.end.has_unwritten() && !world_.is_current(route) && ++stream.outlived_s > outliving_max_s)
    fail(stream, failure_text(ReasonCode::stream_job_ended));
}

}  // namespace hansa::streams
