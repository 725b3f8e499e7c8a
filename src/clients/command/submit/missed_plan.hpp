// What `hansa prepare --missed` proposes for the files that a job looked for in vain at another site.
#pragma once

#include "src/clients/command/submit/brought_modules.hpp"
#include "src/clients/command/submit/project_plan.hpp"

namespace hansa::client {

struct MissedByJob {
  std::set<std::string> paths;         // a host has chosen them, so they may be any text
  std::string folder;                  // from which the job was submitted
  std::vector<MountForm> mounts = {};  // of the job's project, as far as its user has agreed to them
  std::size_t tasks = 1;
  bool has_system = false;  // the job's site has published its system
};

struct MissedPlan {
  std::vector<ProposedMount> mounts;
  std::map<std::string, std::string> left_out;  // by path: why it gets no mount, and what to do instead
};

MissedPlan plan_for_missed(const MissedByJob& job, const KeptModules& kept);

}  // namespace hansa::client
