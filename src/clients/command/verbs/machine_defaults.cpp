#include "src/clients/command/verbs/machine_defaults.hpp"

#include <algorithm>
#include <cstdlib>

#include "hansa/types/letter_case.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

struct WantedCards {
  std::string model;
  long count = 0;
};

// --gpus may name the model too, as in "a100:2".
WantedCards wanted_cards(const nlohmann::ordered_json& options) {
  const auto gpus = options.value("gpus", "");
  const auto colon = gpus.find(':');
  const auto model = colon == std::string::npos ? options.value("gpu", "") : gpus.substr(0, colon);
  if (gpus.empty()) return {in_lower_case(model), model.empty() ? 0 : 1};
  return {in_lower_case(model), std::strtol(gpus.substr(colon + 1).c_str(), nullptr, 10)};
}

// Null if no pool has such cards, or none is without cards.
nlohmann::json cheapest_pool(const nlohmann::json& sites, const std::string& chosen_sites, const WantedCards& cards) {
  nlohmann::json cheapest;
  for (const auto& site : list_of(sites, "sites")) {
    if (!chosen_sites.empty() && !("," + chosen_sites + ",").contains("," + text_of(site, "site") + ",")) continue;
    for (const auto& pool : list_of(site, "pools")) {
      const bool suits = (number_of(pool, "accelerators_per_node") > 0) == (cards.count > 0) &&
                         in_lower_case(text_of(pool, "model") + " " + text_of(pool, "pool")).contains(cards.model);
      if (suits && number_of(pool, "units") > 0 &&
          (cheapest.is_null() || number_of(pool, "price_per_unit_hour") < number_of(cheapest, "price_per_unit_hour")))
        cheapest = pool;
    }
  }
  return cheapest;
}

// Two cores, or the cores that the price of the cards includes.
long usual_cores(const nlohmann::json& pool, const WantedCards& cards) {
  const auto cores = static_cast<long>(number_of(pool, "cores_per_node"));
  const auto of_node = static_cast<long>(number_of(pool, "accelerators_per_node"));
  return std::max(1L, cards.count > 0 ? cores * std::min(cards.count, of_node) / of_node : std::min(2L, cores));
}

// An image that is made for some cards suits only those.
std::string first_suitable_image(const nlohmann::json& images, const std::string& model) {
  const auto is_named = [&](const nlohmann::json& word) {
    return word.is_string() && model.contains(in_lower_case(word.get<std::string>()));
  };
  for (const auto& image : list_of(images, "listed")) {
    const auto models = list_of(image, "models");
    if (model.empty() || models.empty() || std::ranges::any_of(models, is_named))
      return "listed:" + text_of(image, "name");
  }
  return {};
}

}  // namespace

void add_machine_defaults(nlohmann::ordered_json& options, const nlohmann::json& sites, const nlohmann::json& images) {
  const auto cards = wanted_cards(options);
  const auto pool = cheapest_pool(sites, options.value("sites", ""), cards);
  if (!options.contains("cpus") && !pool.is_null()) options["cpus"] = std::to_string(usual_cores(pool, cards));
  const auto model = pool.is_null() ? cards.model : in_lower_case(text_of(pool, "model"));
  if (!options.contains("image")) options["image"] = first_suitable_image(images, model);
}

}  // namespace hansa::client
