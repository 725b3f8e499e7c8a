// The published system of a job's own site, in which a host runs the job instead of in its own software.
// Contract: docs/contributors/protocol/09-volumes.md, V24 to V29.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/fields.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/volume.hpp"

namespace hansa {

inline constexpr const char* systems_label = "hansa:systems";      // the site runs guests in their home's system
inline constexpr const char* cpu_level_label = "hansa:cpu-level";  // followed by a number of node_software.hpp: "=3"

struct JobSystem {
  // Environments: the root, whose mount is "/", and then the folders of the job's modules. None: the job has no system.
  std::vector<Volume> volumes{};
  std::uint64_t series = 0;  // the same for all versions until the operator withdraws them, or keeps more back
  std::string architecture{};
  std::uint32_t cpu_level = 0;  // that the compiled programs of its modules may need; 0: any
  std::string module_home{};    // holds init/bash, which defines the command `module`
  std::vector<std::string> module_paths{};

  bool exists() const { return !volumes.empty(); }
  bool has(const Volume& volume) const { return std::ranges::count(volumes, volume) > 0; }

  HANSA_FIELDS(volumes, series, architecture, cpu_level, module_home, module_paths)
  bool operator==(const JobSystem&) const = default;
};

// Decides which sites may have a system of this site. Answers come from memory, on any thread.
class SystemGuard {
 public:
  virtual ~SystemGuard() = default;
  virtual bool may_send(const JobSystem& system, const SiteName& site) const = 0;
  // Whether the sites of this region may have it too, behind a centre that may_send() allows.
  virtual bool may_send_behind_centre(const std::string& /*region*/) const { return false; }
};

}  // namespace hansa
