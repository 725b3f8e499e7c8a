// Recognises a daemon that has not been upgraded as far as the command.
#pragma once

#include <optional>
#include <string>

#include "src/clients/command/http/daemon.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {

// The daemon's version if it is older than 0.6.0, whose status first had maintenance_windows. Nothing if it is silent.
inline std::optional<std::string> version_before_0_6(Daemon& daemon) {
  const auto status = read_json(daemon, "/v1/status");
  if (!status || status->contains("maintenance_windows")) return std::nullopt;
  return text_of(*status, "version");
}

}  // namespace hansa::client
