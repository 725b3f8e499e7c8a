// What `hansa prepare` proposes for one job.
#pragma once

#include "src/clients/command/submit/job_survey.hpp"
#include "src/clients/command/submit/mount_proposal.hpp"
#include "src/clients/command/submit/project.hpp"

namespace hansa::client {

struct ProposedMount {
  MountForm mount;
  std::string why;     // completes a sentence that begins with "the job"
  bool is_new = true;  // false: the mount is declared already, and lacks only consent
  FilesBelow size = {};
};

struct ProjectPlan {
  std::vector<ProposedMount> mounts;
  std::vector<EnvironmentPart> environment;  // is sent without asking for consent
  std::set<std::string> obstacles;           // what still keeps the job at home; each completes "the job …"
  bool needs_apptainer = false;
  std::set<std::string> host_programs;
  std::string unknown_programs;  // completes "the job …"; empty if it calls no unknown program
  std::string unwatched_parts;   // likewise, for unwatched programs and files in the job's folder
  bool was_watched = false;
};

// Scripts in a proposed mount are read too. Modules go along where no other site announces them, or if `sends_modules`.
// The `personal` mounts go along anyway, so they are not proposed.
Result<ProjectPlan> plan_project(Context& context, const Project& project, const Work& work, SubmitForm form,
                                 bool sends_modules, const std::vector<MountForm>& personal);

// The mounts that hansa prepare would propose, if they let the job leave and the user has agreed to all of them in
// other projects. Otherwise there are none.
std::vector<MountForm> mounts_agreed_elsewhere(Context& context, const Project& project, const Work& work,
                                               const SubmitForm& form);

}  // namespace hansa::client
