// Modules whose own files go along with a job as mounts, so that no host has to announce them.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/api/job_needs/job_needs.hpp"

namespace hansa::client {

// By one site of known_sites().
bool is_announced_elsewhere(const std::vector<std::string>& modules, const nlohmann::json& sites);

struct ModuleFiles {
  std::set<std::string> paths;  // module files, software, and the command `module` unless it is the system's
  std::set<std::string> host_labels;
};

// Nothing unless the files of all modules of the job are known.
std::optional<ModuleFiles> files_of_modules(const JobNeeds& needs, const JobVariables& variables);

// What the operator of the own site keeps there.
class KeptModules {
 public:
  KeptModules(const nlohmann::json& site, const JobNeeds& needs);

  // The module whose files would go along with this path; empty: none.
  std::string touched_by(const std::string& path) const;

 private:
  std::map<std::string, std::string> modules_;  // by their paths
};

}  // namespace hansa::client
