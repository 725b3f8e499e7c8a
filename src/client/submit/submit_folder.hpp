// A submission from a folder, as with sbatch. The command only looks at the folder: the daemon reads it when the job
// needs a copy.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "src/api/job_remarks.hpp"
#include "src/job_description/submit_form.hpp"
#include "src/job_description/work.hpp"

namespace hansa::client {

class SubmitFolder {
 public:
  // Completes the form for a job that is submitted by another one.
  SubmitFolder(const Work& work, SubmitForm& form);

  // With the remarks that were withheld so far, for the job to keep.
  void add_to(nlohmann::ordered_json& job) const;
  // What the site made of it, as far as its user may be surprised.
  void tell(const nlohmann::json& answer, const SubmitManner& manner) const;

 private:
  gateway::HomeTies ties() const;
  std::string secret_remark() const;
  void look_at_files();
  void take_parents_folder(const std::string& copy, SubmitForm& form);

  std::string path_;  // empty: the job has no folder
  std::uint64_t bytes_ = 0;
  std::string why_it_stays_;
  std::string largest_;
  std::string secret_;  // the first that is left out
  std::vector<std::string> named_paths_;
  std::string tool_;
  bool needs_pmi_ = false;
};

}  // namespace hansa::client
