// The files that go with a submission.
#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "hansa/types/bundle.hpp"
#include "hansa/types/result.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

struct Bundle {
  Manifest manifest;                            // empty: no files travel
  std::string base;                             // the folder that its paths are relative to
  std::string workdir;                          // within it, where the job starts
  std::map<std::string, std::string> followed;  // files that a link led to, and where they are

  nlohmann::ordered_json json() const;
};

// Asks the daemon which chunks it lacks and sends those.
Status upload(Daemon& daemon, const Bundle& bundle);

}  // namespace hansa::client
