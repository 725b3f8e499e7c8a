#include "src/clients/command/verbs/capacity_choice.hpp"

#include <algorithm>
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

}  // namespace

Result<CapacityChoice> read_capacity_choice(const Args& args) {
  for (const std::string option : {"region", "model"}) {
    if (std::ranges::count(args.given | std::views::keys, option) > 1)
      return usage_error(tr("give --{} only once: without it, the report lists them all", option));
  }
  CapacityChoice choice{.region = args.last("region").value_or(""), .model = args.last("model").value_or("")};
  if (choice.region.ends_with('/')) choice.region.pop_back();
  std::ranges::replace(choice.model, ' ', '-');
  return choice;
}

CapacityChoice with_recorded_region(CapacityChoice choice, const nlohmann::json& report) {
  auto regions = recorded_choices(report, "region_choices");
  if (choice.region.empty() || std::ranges::contains(regions, choice.region)) return choice;
  const auto typed = in_lower_case(choice.region);
  std::erase_if(regions, [&](const std::string& region) {
    return !("/" + region).ends_with("/" + typed) && typed != in_lower_case(title_of_region_in(report, region, "en")) &&
           typed != in_lower_case(title_of_region_in(report, region, "zh"));
  });
  if (regions.size() == 1) choice.region = regions.front();
  return choice;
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
  if (has_figures || !choice.is_made() || list_of(report, "model_choices").empty()) return std::nullopt;
  return not_found(tr("nothing was recorded for {}: that period has the regions {} and the models {}",
                      capacity_choice_text(report, choice), recorded_choices_text(report, "region_choices"),
                      recorded_choices_text(report, "model_choices")));
}

}  // namespace hansa::client
