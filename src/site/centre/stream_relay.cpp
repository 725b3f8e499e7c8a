#include "src/site/centre/stream_relay.hpp"

#include <set>

#include "messages/streams.hpp"
#include "protocol/centre/hidden_names.hpp"
#include "src/api/stream_frames/frames.hpp"
#include "src/site/streams/stream_end.hpp"

namespace hansa::centre {

using streams::failure_text;
using StreamKind = streams::LaneMessage::Kind;

void StreamRelay::on_message(const SiteName& from, std::string_view bytes) {
  const auto message = LaneMessage::decode(bytes);
  if (!message) return;
  auto* stream = find(from, *message);
  const bool opens = message->kind == StreamKind::open;
  if (stream == nullptr)
    return opens && message->to_host ? open(from, *message, bytes) : lanes_.pass_to_site(from, bytes);
  if (opens) return;  // a second one would bring a run and a user that nobody has checked
  stream->silent_s = 0;
  message->to_host ? to_host(*stream, *message) : to_origin(*stream, *message);
}

StreamRelay::Stream* StreamRelay::find(const SiteName& from, const LaneMessage& message) {
  if (message.to_host) {
    const auto number = of_origins_.find({from, message.stream});
    return number == of_origins_.end() ? nullptr : &streams_.at(number->second);
  }
  const auto found = streams_.find(message.stream);
  return found != streams_.end() && found->second.route->host.site == from ? &found->second : nullptr;
}

// Without a passage the answer is that of a silent host, after which a client may try again.
void StreamRelay::open(const SiteName& origin, const LaneMessage& message, std::string_view bytes) {
  const auto refuse = [&](ReasonId why) { close_at_origin(origin, message.stream, failure_text(why, self_.value)); };
  auto request = message.body;
  const auto run = parse_run_file_name(streams::take_word(request));
  const auto user = streams::take_word(request);
  if (!run) return refuse(ReasonCode::stream_malformed);
  const auto hop = passages_.find(origin, *run);
  if (!hop) return lanes_.is_own(*run) ? lanes_.pass_to_site(origin, bytes) : refuse(ReasonCode::stream_no_answer);
  if (!hop->is_to_host || hop->from().user != user) return refuse(ReasonCode::stream_job_not_running);
  auto share = open_.take(hop->route->holder);
  if (!share) return refuse(ReasonCode::stream_too_many);
  const auto number = of_origins_[{origin, message.stream}] = next_number_++;
  auto& stream = streams_[number] = {hop->route, message.stream, number, std::move(share)};
  lanes_.want_lane(hop->to().site);
  const auto body = (file_name(hop->to().run) + '\0' + hop->to().user + '\0').append(request);
  to_host(stream, {.kind = StreamKind::open, .to_host = true, .body = body});
}

void StreamRelay::to_host(Stream& stream, LaneMessage message) {
  message.stream = stream.at_host;
  if (message.kind == StreamKind::close) {
    const auto failure = without_names(stream, message.body);
    message.body = failure;
    if (stream.has_reached_host) lanes_.send(stream.route->host.site, message.encode());
    return forget(stream);
  }
  auto share = unsent_bytes_.take(stream.route->holder, streams::cost_of(message.body));
  if (!share) return fail(stream, ReasonCode::stream_too_many);
  stream.unsent.emplace_back(message.encode(), std::move(share));
  send_unsent(stream);
}

void StreamRelay::send_unsent(Stream& stream) {
  for (const auto& [message, share] : stream.unsent) {
    if (lanes_.send(stream.route->host.site, message)) {
      stream.has_reached_host = true;
    } else {
      if (stream.has_reached_host) fail(stream, ReasonCode::stream_broken);
      return;
    }
  }
  stream.unsent.clear();
}

// Offsets count the bytes of frames, so a `failed` frame can't be rewritten. It becomes a `close`, which says the same.
void StreamRelay::to_origin(Stream& stream, LaneMessage message) {
  std::optional<std::string> failure;
  bool is_last = false;
  if (message.kind == StreamKind::close) failure = without_names(stream, std::exchange(message.body, {}));
  auto rest = message.kind == StreamKind::frames ? message.body : std::string_view();
  for (auto frame = streams::take_frame(rest); frame && !is_last; frame = streams::take_frame(rest)) {
    is_last = frame->is_last();
    if (frame->kind != streams::FrameKind::failed) continue;
    failure = without_names(stream, frame->payload);
    message.body.remove_suffix(rest.size() + frame->size());
  }
  const auto& origin = stream.route->origin.site;
  message.stream = stream.at_origin;
  if (!(failure && message.body.empty()) && !lanes_.send(origin, message.encode()))
    return fail(stream, ReasonCode::stream_broken);
  if (failure) close_at_origin(origin, stream.at_origin, *failure);
  if (failure || is_last) forget(stream);
}

// The detail of stream_node_silent is an address inside the host's cluster.
std::string StreamRelay::without_names(const Stream& stream, std::string_view failure) const {
  if (failure.empty()) return {};
  const auto& region = stream.route->host.region;
  const auto code = streams::take_word(failure).substr(0, 64);
  const auto names = passages_.names();
  const bool is_address = code == to_word(ReasonCode::stream_node_silent);
  return std::string(code) + '\0' + (is_address ? region : HiddenNames(*names, region).text(failure.substr(0, 512)));
}

void StreamRelay::close_at_origin(const SiteName& origin, std::uint64_t number, const std::string& failure) {
  lanes_.send(origin, LaneMessage{.kind = StreamKind::close, .stream = number, .body = failure}.encode());
}

void StreamRelay::fail(const Stream& stream, ReasonId why) {
  const auto failure = failure_text(why, self_.value);
  close_at_origin(stream.route->origin.site, stream.at_origin, failure);
  const LaneMessage close{.kind = StreamKind::close, .to_host = true, .stream = stream.at_host, .body = failure};
  if (stream.has_reached_host) lanes_.send(stream.route->host.site, close.encode());
  forget(stream);
}

void StreamRelay::forget(const Stream& stream) {
  of_origins_.erase({stream.route->origin.site, stream.at_origin});
  streams_.erase(streams_.find(stream.at_host));
}

void StreamRelay::on_lane(const SiteName& peer, bool up) {
  for (auto next = streams_.begin(); next != streams_.end();) {
    auto& stream = next++->second;
    const bool is_host = stream.route->host.site == peer;
    if (up && is_host) {
      send_unsent(stream);
    } else if (!up && (is_host ? stream.has_reached_host : stream.route->origin.site == peer)) {
      fail(stream, ReasonCode::stream_broken);
    }
  }
}

// The two ends give up first on a silent stream, after 40 s. The origin waits 30 s for a stream to open.
bool StreamRelay::tick() {
  constexpr unsigned lane_renewed_every_s = 10, dialling_max_s = 25, silence_max_s = 60;
  const bool renews_lanes = ++ticks_ % lane_renewed_every_s == 0;
  std::set<SiteName> hosts;
  for (auto next = streams_.begin(); next != streams_.end();) {
    auto& stream = next++->second;
    if (renews_lanes || !stream.has_reached_host) hosts.insert(stream.route->host.site);
    if (++stream.silent_s > silence_max_s || (++stream.age_s > dialling_max_s && !stream.has_reached_host)) {
      fail(stream, ReasonCode::stream_no_answer);
    } else {
      send_unsent(stream);
    }
  }
  for (const auto& host : hosts) lanes_.want_lane(host);
  return !streams_.empty();
}

}  // namespace hansa::centre
