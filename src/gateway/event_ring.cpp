#include "src/gateway/event_ring.hpp"

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "hansa/types/job_rights.hpp"
#include "src/api/json_common.hpp"
#include "src/api/json_views.hpp"

namespace hansa::gateway {
namespace {

std::string hex_of(std::uint32_t life) {
  char text[16];
  std::snprintf(text, sizeof text, "%08x", life);
  return text;
}

std::optional<std::uint64_t> number_in(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || end != text.data() + text.size() || text.empty()) return std::nullopt;
  return number;
}

}  // namespace

EventRing::EventRing(std::size_t events_max, std::uint32_t life) : life_(hex_of(life)), events_(events_max) {}

static bool sees_event(const Caller& reader, const FederationEvent& event) {
  if (event.kind == "budget_low") return reader.is_operator || person_of(reader) == event.user;
  if (event.kind.starts_with("charge") || event.kind == "bill_changed" || event.kind == "rental_changed")
    return reader.is_operator;
  if (event.job.empty()) return !is_platform_user(reader.user);
  return sees_work_of(reader, event.user) || is_user_of(reader, event.user, *event.home);
}

void EventRing::add(const FederationEvent& event) {
  const std::lock_guard lock(mutex_);
  kept(++last_) = {.event = event};
}

std::uint64_t EventRing::gone() const {
  return last_ - std::min<std::uint64_t>(last_, events_.size());
}

EventPlace EventRing::end() const {
  const std::lock_guard lock(mutex_);
  return {.number = last_};
}

std::optional<EventPlace> EventRing::place_of(std::string_view id) const {
  const std::lock_guard lock(mutex_);
  if (id == "0") return EventPlace{.number = gone()};
  if (const auto newest = id.starts_with('-') ? number_in(id.substr(1)) : std::nullopt)
    return EventPlace{.number = last_ - std::min(*newest, last_ - gone())};
  const auto mark = id.find('.');
  const auto number = mark == std::string_view::npos ? std::nullopt : number_in(id.substr(mark + 1));
  if (!number) return std::nullopt;
  if (id.substr(0, mark) != life_ || *number > last_) return EventPlace{.of_another_life = true};
  return EventPlace{.number = *number};
}

EventRing::Piece EventRing::after(const EventPlace& place, std::size_t bytes_max, const Caller& reader) const {
  const std::lock_guard lock(mutex_);
  const auto lost = gone();
  Piece piece{.next = {.number = place.of_another_life ? lost : std::max(lost, place.number)}};
  if (place.of_another_life || place.number < lost) {
    piece.text = lost_text(place, lost);
    piece.lost = place.of_another_life ? lost : lost - place.number;
  }
  while (piece.next.number < last_ && piece.text.size() < bytes_max) {
    const auto& event = kept(++piece.next.number).event;
    if (sees_event(reader, event)) piece.text += text_of(piece.next.number);
  }
  return piece;
}

const std::string& EventRing::text_of(std::uint64_t number) const {
  auto& [event, text] = kept(number);
  if (text.empty())
    text = "id: " + id_of(number) + "\nevent: " + event.kind + "\ndata: " + to_text(event_json(event)) + "\n\n";
  return text;
}

std::string EventRing::id_of(std::uint64_t number) const {
  return life_ + "." + std::to_string(number);
}

std::string EventRing::lost_text(const EventPlace& place, std::uint64_t through) const {
  nlohmann::ordered_json data{{"kind", "lost"}};
  data["count"] = place.of_another_life ? nlohmann::ordered_json() : nlohmann::ordered_json(through - place.number);
  data["text"] =
      place.of_another_life ? "the daemon restarted: earlier events are lost" : "these events are no longer kept";
  return "id: " + id_of(through) + "\nevent: lost\ndata: " + to_text(data) + "\n\n";
}

}  // namespace hansa::gateway
