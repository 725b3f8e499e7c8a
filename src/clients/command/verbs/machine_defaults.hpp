// What a new development machine gets where its user has said nothing. The page's form proposes the same.
#pragma once

#include <nlohmann/json.hpp>

namespace hansa::client {

// Adds the cores and the image to the `options` of a start request. `sites` and `images` are the answers of
// GET /v1/sites and GET /v1/images.
void add_machine_defaults(nlohmann::ordered_json& options, const nlohmann::json& sites, const nlohmann::json& images);

}  // namespace hansa::client
