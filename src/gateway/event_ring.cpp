#include "src/gateway/event_ring.hpp"

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "hansa/types/job_rights.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_views.hpp"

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

std::string event_id(const std::string& life, std::uint64_t number) {
  return life + "." + std::to_string(number);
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
  kept(++last_) = {.life = life_, .event = event};
}

void EventRing::restore(NumberedEvent saved) {
  const std::lock_guard lock(mutex_);
  if (saved.number <= last_) return;
  if (saved.number > last_ + 1) never_restored_ = saved.number - 1;
  last_ = last_of_life_[saved.life] = saved.number;
  kept(last_) = {.life = std::move(saved.life), .event = std::move(saved.event)};
}

std::vector<NumberedEvent> EventRing::since(std::uint64_t number) const {
  const std::lock_guard lock(mutex_);
  std::vector<NumberedEvent> found;
  for (auto next = std::max(number, gone()) + 1; next <= last_; ++next)
    found.push_back({kept(next).life, next, kept(next).event});
  return found;
}

std::uint64_t EventRing::gone() const {
  return std::max(never_restored_, last_ - std::min<std::uint64_t>(last_, events_.size()));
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
  if (const auto earlier = last_of_life_.find(id.substr(0, mark)); earlier != last_of_life_.end())
    return EventPlace{.number = std::min(*number, earlier->second), .of_another_life = true};
  if (id.substr(0, mark) != life_ || *number > last_) return EventPlace{.of_another_life = true};
  return EventPlace{.number = *number};
}

EventRing::Piece EventRing::after(const EventPlace& place, std::size_t bytes_max, const Caller& reader) const {
  const std::lock_guard lock(mutex_);
  const auto lost = gone();
  Piece piece{.next = {.number = std::max(lost, place.number)}};
  if (place.of_another_life || place.number < lost) {
    piece.text = lost_text(place, piece.next.number);
    piece.lost = piece.next.number - place.number;
  }
  while (piece.next.number < last_ && piece.text.size() < bytes_max) {
    const auto& event = kept(++piece.next.number).event;
    if (sees_event(reader, event)) piece.text += text_of(piece.next.number);
  }
  return piece;
}

const std::string& EventRing::text_of(std::uint64_t number) const {
  auto& [life, event, text] = kept(number);
  if (text.empty())
    text =
        "id: " + event_id(life, number) + "\nevent: " + event.kind + "\ndata: " + to_text(event_json(event)) + "\n\n";
  return text;
}

std::string EventRing::lost_text(const EventPlace& place, std::uint64_t through) const {
  nlohmann::ordered_json data{{"kind", "lost"}};
  data["count"] = place.of_another_life ? nlohmann::ordered_json() : nlohmann::ordered_json(through - place.number);
  data["text"] =
      place.of_another_life ? "the daemon restarted: some events may be lost" : "these events are no longer kept";
  return "id: " + event_id(life_, through) + "\nevent: lost\ndata: " + to_text(data) + "\n\n";
}

}  // namespace hansa::gateway
