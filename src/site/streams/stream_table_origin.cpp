// The origin's part of StreamTable: reads a client's request from its socket, and sends it to the job's host.
#include "messages/streams.hpp"
#include "src/site/streams/stream_table.hpp"

namespace hansa::streams {

StreamTable::Stream& StreamTable::add(StreamRoute route) {
  const auto handle = next_handle_++;
  return streams_[handle] = {.handle = handle, .number = handle, .route = std::move(route)};
}

void StreamTable::open(StreamRoute route, Fd socket, Share share) {
  auto& stream = add(std::move(route));
  stream.share = std::move(share);
  stream.end.attach(std::move(socket));
  settle(stream);
}

void StreamTable::connect(StreamRoute route, Fd socket, const std::string& port, StreamEnd::EndMark mark,
                          AnswerTo<Unit> on_opened) {
  auto& stream = add(std::move(route));
  stream.on_opened = std::move(on_opened);
  stream.end.attach(std::move(socket), std::move(mark));
  take_request(stream, frame_of(FrameKind::open, StreamRequest{.port = port}.to_text()));
  settle(stream);
}

void StreamTable::take_request(Stream& stream, std::string frames) {
  std::string_view rest = frames;
  const auto first = take_frame(rest).value_or(Frame{});
  const auto request = first.kind == FrameKind::open ? StreamRequest::from_text(first.payload) : std::nullopt;
  if (!request) return fail(stream, failure_text(ReasonCode::stream_malformed));
  stream.purpose = request->purpose();
  stream.share = of_users_.take(holder_of_user(stream.route.user), stream.route.run, !request->port.empty());
  if (!stream.share) return fail(stream, failure_text(ReasonCode::stream_too_many, self_.value));
  stream.first_frames = std::move(frames);
  stream.phase = Phase::awaits_lane;
  ask_host(stream);
  const auto& peer = stream.route.peer;
  if (wanted_lately_.insert(peer).second || stream.phase == Phase::awaits_lane) world_.want_lane(peer);
}

void StreamTable::ask_host(Stream& stream) {
  std::string_view rest = stream.first_frames;
  auto body = file_name(stream.route.run) + '\0' + stream.route.user + '\0';
  body += take_frame(rest).value_or(Frame{}).payload;
  if (!send(stream, LaneMessage::Kind::open, 0, body)) return;
  stream.phase = Phase::opening;
  send_frames(stream, rest);
  stream.first_frames.clear();
}

void StreamTable::on_unable(const SiteName& host) {
  for_each([&](Stream& stream) {
    if (stream.route.peer == host && stream.phase == Phase::awaits_lane)
      fail(stream, failure_text(ReasonCode::stream_host_unable, host.value));
  });
}

}  // namespace hansa::streams
