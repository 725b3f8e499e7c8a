// How the command shows centres, and the regions behind them.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace hansa::client {

// A job's host for a column: "taihu", or "cn/west/gansu through wujiang" if the host is a centre. Empty without a host.
std::string place_of_job(const nlohmann::json& job);
// Likewise for an offer in a quote or in an explanation.
std::string place_of_offer(const nlohmann::json& offer);
// An offer's pool, without the region that place_of_offer() names.
std::string pool_of_offer(const nlohmann::json& offer);
// "in cn/west/gansu, through wujiang". Empty unless the job is in a known region behind a centre.
std::string way_to_job(const nlohmann::json& job);

// The next two return a titled table that starts with an empty line, or nothing if they have no rows.
std::string other_regions_text(const nlohmann::json& regions, bool coloured);
// Has a row for each of the sites that has passed runs on, or could.
std::string passed_runs_text(const nlohmann::json& sites, bool coloured);

}  // namespace hansa::client
