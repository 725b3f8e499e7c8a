#include "src/api/json/json_wishes.hpp"

#include <chrono>

#include "hansa/types/utf8.hpp"
#include "messages/requests.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_fields.hpp"

namespace hansa::gateway {

Reason read_prefer(const json& value, PlacementWishes& into) {
  into.greenest = value == "greenest";
  into.names_fastest = value == "fastest";
  for (const auto choice : {Prefer::fastest, Prefer::cheapest, Prefer::local}) {
    if (value != std::string(to_word(choice))) continue;
    into.prefer = choice;
    return {};
  }
  return into.greenest ? Reason()
                       : Reason(ReasonCode::must_be_one_of, {{"words", "fastest, cheapest, local, greenest"}});
}

Reason read_speeds(const json& value, PlacementWishes& into) {
  constexpr std::size_t models_max = 64;
  if (!value.is_object()) return ReasonCode::must_be_object;
  if (value.size() > models_max) return {ReasonCode::must_have_fewer, {{"most", models_max}}};
  for (const auto& [model, factor] : value.items()) {
    auto& speed = into.speeds.emplace_back();
    auto complaint = read_word(json(model), speed.model);
    if (complaint.empty()) complaint = read_amount(factor, speed.factor, speed_factor_max);
    if (complaint.empty() && speed.factor < 1 / speed_factor_max) complaint = ReasonCode::must_be_hundredth;
    if (!complaint.empty()) return in_field(cut_to_bytes(model, 60), std::move(complaint));
  }
  return {};
}

Reason read_deadline_ms(const json& value, PlacementWishes& into) {
  auto complaint = read_moment(value, into.deadline.unix_ms);
  return complaint.empty() && !into.deadline.known() ? ReasonCode::must_be_positive : complaint;
}

// Rounds up to a whole second, so that equal jobs submitted in a burst stay equal and share one call for bids.
Reason read_deadline_in(const json& value, PlacementWishes& into) {
  Duration span{0};
  auto complaint = read_seconds(value, span);
  const auto end = std::chrono::ceil<std::chrono::seconds>(std::chrono::system_clock::now().time_since_epoch() + span);
  into.deadline = {std::chrono::milliseconds(end).count()};
  return complaint;
}

static Reason read_cost_limit(const json& value, Amount& into) {
  const auto amount = parse_amount(value.is_string() ? value.get<std::string>() : value.dump());
  if (!amount || *amount < Amount{}) return Reason(ReasonCode::must_be_cost);
  into = *amount;
  return {};
}

Reason read_max_cost(const json& value, JobRequest& into) {
  auto& caps = into.home.edit().cost_caps = {CostCap{}};
  return read_cost_limit(value, caps.front().amount);
}

Reason read_max_run_cost(const json& value, JobRequest& into) {
  return read_cost_limit(value, into.home.edit().run_cost_max);
}

Reason cancel_at_deadline(JobRequest& request, bool names_time_limit) {
  auto& wishes = request.wishes;
  if (!wishes.deadline.known()) return in_field("placement.deadline_ms", ReasonCode::must_be_given);
  const auto limit_ms = names_time_limit ? request.resources.time_limit / std::chrono::milliseconds(1) : 0;
  wishes.start_by = {wishes.deadline.unix_ms - limit_ms};
  return {};
}

void add_wishes(const JobRequest& request, nlohmann::ordered_json& into) {
  const auto& wishes = request.wishes;
  if (wishes.ranks_by_figure()) into["prefer"] = wishes.greenest ? "greenest" : "cheapest";
  if (wishes.deadline.known()) into["deadline"] = time_json(wishes.deadline);
  if (const auto& caps = request.home->cost_caps; !caps.empty()) into["max_cost"] = format_amount(caps.back().amount);
  if (request.home->limits_each_run()) into["max_run_cost"] = format_amount(request.home->run_cost_max);
}

void add_energy(const Energy& energy, nlohmann::ordered_json& into) {
  const auto [kwh, co2_kg, knows_co2] = energy.sane();
  into["estimated_kwh"] = kwh > 0 ? nlohmann::ordered_json(kwh) : nlohmann::ordered_json();
  into["estimated_co2_kg"] = knows_co2 ? nlohmann::ordered_json(co2_kg) : nlohmann::ordered_json();
}

}  // namespace hansa::gateway
