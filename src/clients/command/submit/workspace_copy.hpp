// sbatch in a folder of a workspace: the new job runs in a copy of that workspace, at the same path.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/api/job_options/submit_form.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

class WorkspaceCopy {
 public:
  // If the command runs in a workspace, gives the form a copy of it instead of the folder, and this job's data sets.
  Status take_over(Daemon& daemon, SubmitForm& form);
  // Gives the new job the image of this one, unless it names its own.
  void add_image(nlohmann::ordered_json& job) const;
  // Tells the user where the new job's results will be.
  void tell(const Reply& reply, const SubmitForm& form) const;

 private:
  bool is_taken_ = false;
  std::vector<std::string> images_;  // as JSON, one for each architecture
};

}  // namespace hansa::client
