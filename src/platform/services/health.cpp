#include "src/platform/services/health.hpp"

#include <sys/socket.h>

#include <charconv>

#include "messages/services.hpp"
#include "messages/streams.hpp"

namespace hansa::serving {
namespace {

using namespace std::chrono_literals;

constexpr Duration check_time_max = 10s;
constexpr unsigned failed_checks_max = 3;
constexpr std::size_t status_line_bytes = std::string_view("HTTP/1.1 200").size();

unsigned status_in(std::string_view response) {
  unsigned status = 0;
  if (response.starts_with("HTTP/1.") && response.size() >= status_line_bytes)
    std::from_chars(&response[status_line_bytes - 3], response.data() + status_line_bytes, status);
  return status;
}

Reason why_not_connected(const Error& error) {
  const auto why = reason_of(error);
  const bool is_closed = why.code == ReasonCode::stream_port_closed || why.code == ReasonCode::stream_wrapper_unable;
  return is_closed ? ReasonCode::replica_not_listening : why;
}

}  // namespace

void Health::tick(Instant now, const Probe& probe, const Connect& connect) {
  if (check_) return follow(now, probe);
  if (now < next_check_) return;
  connect(check_.emplace(Check{now}).opening.ask());
}

void Health::follow(Instant now, const Probe& probe) {
  auto& check = *check_;
  if (auto opened = check.opening.take()) {
    if (!*opened) return end_check(now, why_not_connected(opened->error()));
    check.socket = std::move((*opened)->socket);
    const auto request = "GET " + (probe.path.empty() ? "/" : probe.path) +
                         " HTTP/1.1\r\nHost: " + (has_local_host_ || refusal_ != 0 ? "localhost" : probe.host) +
                         "\r\nX-Forwarded-Prefix: " + probe.prefix +
                         "\r\nUser-Agent: hansa-health\r\nConnection: close\r\n\r\n";
    ::send(check.socket.get(), request.data(), request.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  }
  char piece[16'384];
  const auto count = check.socket.valid() ? ::recv(check.socket.get(), piece, sizeof piece, MSG_DONTWAIT) : -1;
  if (count > 0) check.response.append(piece, std::min(static_cast<std::size_t>(count), status_line_bytes));
  const auto status = status_in(check.response);
  if (status == 0 && count != 0 && now < check.begun + check_time_max) return;
  if (status != 0) return take_status(now, probe, status);
  end_check(now, ReasonCode::replica_silent, probe.has_open_requests && now < busy_until_);
}

void Health::take_status(Instant now, const Probe& probe, unsigned status) {
  last_response_ = now;
  const bool may_refuse_name = status == 400 || status == 403 || status == 421;
  if (may_refuse_name && !has_local_host_ && refusal_ == 0) {
    refusal_ = status;
    return check_.reset();
  }
  has_local_host_ = has_local_host_ || (refusal_ != 0 && !may_refuse_name);
  const bool has_passed = status < (probe.path.empty() ? 500U : 400U);
  const bool is_busy = (status == 429 || status == 503) && probe.has_open_requests && now < busy_until_;
  end_check(now, has_passed ? Reason() : Reason(ReasonCode::replica_unhealthy, {{"status", status}}), is_busy);
}

void Health::note_answer(Instant now, Duration took) {
  last_response_ = now;
  busy_until_ = std::max(busy_until_, now + 30s + 2 * took);
}

// A check does not count if the server is only busy, or if all of the replica's connections are taken.
void Health::end_check(Instant now, Reason problem, bool is_busy) {
  check_.reset();
  refusal_ = 0;
  if ((is_busy && is_ready_) || problem.code == ReasonCode::stream_too_many) {
    next_check_ = now + 2s;
    return;
  }
  failures_ = problem.empty() ? 0 : failures_ + 1;
  is_ready_ = problem.empty() || (is_ready_ && failures_ < failed_checks_max);
  if (is_ready_) last_ready_ = now;
  problem_ = is_ready_ ? Reason() : std::move(problem);
  next_check_ = now + (is_ready_ ? 10s : 1s);
}

void Health::doubt(Instant now, Reason why) {
  if (!std::exchange(is_ready_, false)) return;
  problem_ = std::move(why);
  last_ready_ = next_check_ = now;
}

bool Health::is_failing(Instant now) const {
  return !is_ready_ && last_ready_ && now > *last_ready_ + 1min;
}

bool Health::is_dead(Instant now) const {
  return !is_ready_ && last_ready_ && now > last_response_ + 5min;
}

}  // namespace hansa::serving
