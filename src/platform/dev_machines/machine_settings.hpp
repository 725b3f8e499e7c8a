// What a development machine remembers between its starts, and the job that a start makes of it.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa::dev_machines {

struct Settings {
  std::map<std::string, std::string> options;  // options of `hansa machine create`, by name
  std::vector<std::string> datasets;

  nlohmann::ordered_json to_json() const;
  static Settings from_text(std::string_view json);
};

// The body of POST /v1/machines/NAME/start.
struct StartRequest {
  std::optional<std::map<std::string, std::string>> options;  // an empty value removes a remembered option
  std::optional<std::vector<std::string>> datasets;
  std::uint64_t limit_s = 0;  // the job's time limit, as a quote gave it; 0: the site chooses it
  std::string max_run_cost;
  bool restarts = false;

  static Result<StartRequest> from_text(std::string_view json);
  Settings applied_to(Settings remembered) const;
};

// Returns the body for POST /v1/jobs that starts the machine. Its time limit is the time that the user chose.
Result<std::string> job_of(const std::string& name, const Settings& settings, const std::string& max_run_cost);

}  // namespace hansa::dev_machines
