#include "src/api/json/json_common.hpp"

#include <cmath>
#include <nlohmann/json.hpp>

namespace hansa::gateway {
namespace {

using Json = nlohmann::ordered_json;

// Writes a whole number as an integer, so that a count appears as 3 and not as 3.0.
Json number_json(double number) {
  constexpr double whole_max = 9'007'199'254'740'992;
  if (std::trunc(number) == number && std::abs(number) <= whole_max) return static_cast<std::int64_t>(number);
  return number;
}

Json value_json(const ReasonValue& value) {
  if (const auto* text = std::get_if<std::string>(&value.value)) return *text;
  if (const auto* number = std::get_if<double>(&value.value)) return number_json(*number);
  auto reasons = Json::array();
  for (const auto& reason : std::get<std::vector<Reason>>(value.value)) {
    reasons.push_back(Json{{"code", to_word(reason.code)}, {"values", reason_values_json(reason)}});
  }
  return reasons;
}

}  // namespace

std::string to_text(const nlohmann::ordered_json& value) {
  return value.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

Json object_with_room(std::size_t fields) {
  auto object = Json::object();
  object.get_ref<Json::object_t&>().reserve(fields);
  return object;
}

nlohmann::ordered_json time_json(WallTime time) {
  if (!time.known()) return nullptr;
  return format_utc(time);
}

Json reason_values_json(const Reason& reason) {
  auto values = Json::object();
  for (const auto& value : reason.values) values[value.name] = value_json(value);
  return values;
}

Json maintenance_json(const Maintenance& maintenance) {
  if (!maintenance.planned()) return nullptr;
  return {
      {"from", time_json(maintenance.from)}, {"until", time_json(maintenance.until)}, {"reason", maintenance.reason}};
}

}  // namespace hansa::gateway
