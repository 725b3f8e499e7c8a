// A step of a Kubernetes job on several nodes. The pods share no files, so the job's folder is copied to the other pods
// before the step, and their changes are copied back afterwards. hansa-pod copies, and starts each task in its pod.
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
