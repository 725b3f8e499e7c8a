// A step of a job on several nodes of a Kubernetes site. Its pods share no files, so each other pod gets the job's
// folder before the step, and gives its changes back afterwards. hansa-pod does that, and stands in for each task.
#pragma once

#include <string>
#include <vector>

#include "src/clients/command/slurm/steps/task_group.hpp"

namespace hansa::client {

// Outside a Kubernetes job on several nodes, all methods do nothing.
class PodStep {
 public:
  // These two return false on failure. hansa-pod prints the cause itself.
  bool lend_folder(const std::vector<std::string>& nodes);
  bool take_folder_back() const;

  void lead_to_its_pod(TaskStart& task) const;

 private:
  std::vector<Fd> lenders_;
};

}  // namespace hansa::client
