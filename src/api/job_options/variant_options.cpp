#include "src/api/job_options/variant_options.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "hansa/types/architecture.hpp"
#include "messages/options.hpp"
#include "src/api/job_options/shell_words.hpp"

namespace hansa::client {

static bool set_in_variant(const std::string& setting, VariantForm& variant) {
  const auto equals = setting.find('=');
  if (equals == setting.npos || equals + 1 == setting.size()) return false;
  const auto key = setting.substr(0, equals);
  const auto value = setting.substr(equals + 1);
  if (key == "image") return variant.image = value, true;
  if (key == "script") return variant.script = value, true;
  const auto length = name_length(value);
  if (key != "env" || length == 0 || value[length] != '=') return false;
  variant.environment[value.substr(0, length)] = value.substr(length + 1);
  return true;
}

Status add_variant(const std::string& value, SubmitForm& form) {
  const auto colon = value.find(':');
  const auto model = value.substr(0, colon);
  const auto known =
      std::ranges::find(form.variants, in_capitals(model), [](const auto& v) { return in_capitals(v.model); });
  auto& variant = known != form.variants.end() ? *known : form.variants.emplace_back(VariantForm{.model = model});
  const bool is_model = !model.empty() && model.find_first_of("=, ") == model.npos;
  if (is_model && (colon == value.npos || set_in_variant(value.substr(colon + 1), variant))) return success();
  return usage_error({ReasonCode::not_a_variant, {{"text", value}}});
}

Status set_architectures(const std::string& value, SubmitForm& form) {
  auto& names = form.architectures.emplace();
  if (value == "any") return success();
  for (const auto& word : split(value, ',')) names.emplace_back(architecture_named(word));
  if (!names.empty() && std::ranges::none_of(names, &std::string::empty)) return success();
  return usage_error(
      {ReasonCode::choice_unknown, {{"text", value}, {"words", std::string(architecture_names) + ", any"}}});
}

nlohmann::ordered_json variants_json(const SubmitForm& form) {
  auto list = nlohmann::ordered_json::array();
  for (const auto& variant : form.variants) {
    nlohmann::ordered_json item{{"model", variant.model}};
    if (!variant.image.empty()) item["image"] = variant.image;
    if (!variant.environment.empty()) item["environment"] = variant.environment;
    list.push_back(std::move(item));
  }
  return list;
}

}  // namespace hansa::client
