// The region and the model that a capacity report is about, as people type them and as the report names them.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "hansa/types/result.hpp"
#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

struct CapacityChoice {
  std::string region = {}, model = {};  // an empty one chooses all

  bool is_made() const { return !region.empty() || !model.empty(); }
  bool operator==(const CapacityChoice&) const = default;
};

Result<CapacityChoice> read_capacity_choice(const Args& args);

// Gives the report's names for a region that was typed as its title or as the end of its path, and for a model that was
// typed with spaces. A name stays as it was typed unless exactly one of the report's fits.
CapacityChoice as_recorded(const CapacityChoice& choice, const nlohmann::json& report);

// Empty if the region has no title.
std::string title_of_region(const nlohmann::json& report, const std::string& region);

// Such as "Suzhou (cn/east/suzhou), a100".
std::string capacity_choice_text(const nlohmann::json& report, const CapacityChoice& choice);

// An error if the period has no figures for the choice. It lists what can be chosen.
std::optional<Error> refuse_capacity_choice(const nlohmann::json& report, const CapacityChoice& choice);

}  // namespace hansa::client
