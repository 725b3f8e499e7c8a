// What the routes share: reading query parameters, and turning the answer that is expected into a response.
#pragma once

#include <charconv>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <variant>

#include "hansa/types/api.hpp"
#include "messages/gateway.hpp"
#include "messages/requests.hpp"
#include "src/gateway/http/http.hpp"
#include "src/gateway/http/problem.hpp"

namespace hansa::gateway {

inline constexpr auto wait_max = std::chrono::seconds(300);

// The text and nothing else as a number.
template <class Number>
bool read_whole(std::string_view text, Number& into) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), into);
  return error == std::errc{} && end == text.data() + text.size() && !text.empty();
}

// Leaves `into` when the parameter is not given. False when it is no number.
template <class Number>
bool read_number(const HttpRequest& request, std::string_view name, Number& into) {
  const auto text = request.parameter(name);
  return !text || read_whole(*text, into);
}

// Seconds, with a fraction if need be, cut to what a long poll may last.
inline bool read_wait(const HttpRequest& request, Duration& into) {
  double amount = 0;
  if (!read_number(request, "wait", amount) || !(amount >= 0)) return false;
  into = amount >= seconds(wait_max) ? Duration(wait_max) : Duration(static_cast<Duration::rep>(amount * 1e6));
  return true;
}

inline bool is_set(const HttpRequest& request, std::string_view name) {
  const auto value = request.parameter(name);
  return value && *value != "0" && *value != "false";
}

inline HttpResponse bad_parameter(std::string_view name, Reason why) {
  return problem(400, "usage", in_field(name, std::move(why)));
}

// A number of the range that is allowed.
inline Reason must_be_count(std::uint64_t least, std::uint64_t most) {
  return {ReasonCode::must_be_count, {{"least", least}, {"most", most}}};
}

// The handler's answer as the one that the call is answered with.
template <class Answer, class Render>
auto answering(Respond respond, Render render) {
  return [respond = std::move(respond), render = std::move(render)](ApiReply reply) {
    if (!reply) return respond(problem(reply.error()));
    if (const auto* answer = std::get_if<Answer>(&reply.value())) return respond(render(*answer));
    respond(problem(internal_error(ReasonCode::answer_unexpected)));
  };
}

// Takes `count` answers with their index, from any thread, and gives them to `done` when all have come.
template <class Answer, class Done>
auto gather(std::size_t count, Done done) {
  const auto answers = std::make_shared<std::map<std::size_t, Answer>>();
  if (count == 0) done(*answers);
  return [count, done, answers, mutex = std::make_shared<std::mutex>()](std::size_t index, Answer answer) {
    const std::lock_guard lock(*mutex);
    answers->emplace(index, std::move(answer));
    if (answers->size() == count) done(*answers);
  };
}

}  // namespace hansa::gateway
