// Modules whose own files go along with a job as mounts, so that no host has to announce them.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/api/job_needs/job_needs.hpp"

namespace hansa::client {

// Whether a single other site announces all of the modules. `sites` comes from known_sites().
bool is_announced_elsewhere(const std::vector<std::string>& modules, const nlohmann::json& sites);

struct ModuleFiles {
  std::set<std::string> paths;  // module files, software, and the command `module` unless it is the system's
  std::set<std::string> host_labels;
};

// Returns nothing unless the files of all the job's modules are known.
std::optional<ModuleFiles> files_of_modules(const JobNeeds& needs, const JobVariables& variables);

// The modules that the operator of the job's origin does not allow to leave that site.
class KeptModules {
 public:
  KeptModules(const nlohmann::json& site, const JobNeeds& needs);

  // The kept module whose files would be sent if this path were; empty if there is none.
  std::string touched_by(const std::string& path) const;

 private:
  std::map<std::string, std::string> modules_;  // module names by path
};

}  // namespace hansa::client
