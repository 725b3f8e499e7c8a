#include "src/clients/command/verbs/capacity_choice.hpp"

#include <algorithm>
#include <functional>
#include <ranges>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/translation.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/language.hpp"

namespace hansa::client {
namespace {

std::vector<std::string> recorded_choices(const nlohmann::json& report, const char* field) {
  std::vector<std::string> choices;
  for (const auto& each : list_of(report, field)) {
    if (each.is_string()) choices.push_back(each.get<std::string>());
  }
  return choices;
}

std::string recorded_choices_text(const nlohmann::json& report, const char* field) {
  const auto choices = recorded_choices(report, field);
  return choices.empty() ? "-" : std::ranges::to<std::string>(choices | std::views::join_with(std::string_view(", ")));
}

std::string title_of_region_in(const nlohmann::json& report, const std::string& region, const char* language) {
  return text_of(object_of(object_of(report, "region_titles"), region.c_str()), language);
}

std::string without_separators(const std::string& name) {
  auto letters = in_lower_case(name);
  std::erase_if(letters, [](char c) { return c == ' ' || c == '-'; });
  return letters;
}

std::string only_match(const std::string& typed, std::vector<std::string> names, const auto& matches) {
  if (typed.empty() || std::ranges::contains(names, typed)) return typed;
  std::erase_if(names, std::not_fn(matches));
  return names.size() == 1 ? names.front() : typed;
}

}  // namespace

Result<CapacityChoice> read_capacity_choice(const Args& args) {
  for (const std::string option : {"region", "model"}) {
    if (std::ranges::count(args.given | std::views::keys, option) > 1)
      return usage_error(tr("give --{} only once: without it, the report lists them all", option));
  }
  CapacityChoice choice{.region = args.last("region").value_or(""), .model = args.last("model").value_or("")};
  if (choice.region.ends_with('/')) choice.region.pop_back();
  return choice;
}

CapacityChoice as_recorded(const CapacityChoice& choice, const nlohmann::json& report) {
  const auto region = in_lower_case(choice.region), model = without_separators(choice.model);
  const auto is_region = [&](const std::string& path) {
    return ("/" + path).ends_with("/" + region) || region == in_lower_case(title_of_region_in(report, path, "en")) ||
           region == in_lower_case(title_of_region_in(report, path, "zh"));
  };
  const auto is_model = [&](const std::string& name) { return without_separators(name).ends_with(model); };
  return {.region = only_match(choice.region, recorded_choices(report, "region_choices"), is_region),
          .model = only_match(choice.model, recorded_choices(report, "model_choices"), is_model)};
}

std::string title_of_region(const nlohmann::json& report, const std::string& region) {
  return title_of_region_in(report, region, language_of_terminal() == Language::zh ? "zh" : "en");
}

std::string capacity_choice_text(const nlohmann::json& report, const CapacityChoice& choice) {
  const auto title = title_of_region(report, choice.region);
  const auto place = title.empty() ? choice.region : title + " (" + choice.region + ")";
  return place + (place.empty() || choice.model.empty() ? "" : ", ") + choice.model;
}

std::optional<Error> refuse_capacity_choice(const nlohmann::json& report, const CapacityChoice& choice) {
  const bool has_figures =
      !list_of(report, "models").empty() || !list_of(report, "spending").empty() || report.contains("other_regions");
  if (has_figures || !choice.is_made()) return std::nullopt;
  if (list_of(report, "model_choices").empty())
    return not_found(tr("this site has recorded no capacity in that period"));
  return not_found(tr("nothing was recorded for {}: that period has the regions {} and the models {}",
                      capacity_choice_text(report, choice), recorded_choices_text(report, "region_choices"),
                      recorded_choices_text(report, "model_choices")));
}

}  // namespace hansa::client
