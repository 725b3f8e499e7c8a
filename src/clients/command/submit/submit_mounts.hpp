// A submission's mounts: which of them may travel, and how (docs/users/mounts.md).
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "hansa/types/job.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/clients/command/files/bundle.hpp"
#include "src/clients/command/submit/submit_folder.hpp"
#include "src/files/manifest_check.hpp"
#include "src/files/mounts/mount_layout.hpp"

namespace hansa::client {

// Its steps are in the order of their use.
class SubmitMounts {
 public:
  SubmitMounts(Daemon& daemon, SubmitForm& form) : daemon_(daemon), form_(form) {}

  // Settles whether the site reads the user's files, or this command sends them.
  Status ask_site();
  Status look_at_files(const SubmitFolder& folder);
  // If the site can't read them: adds the folder and the copied mounts to the bundle, and uploads the others.
  Status pack(Bundle& bundle);
  // After the job's needs. What ties a mount to this site takes the place of `need`.
  void add_to(nlohmann::ordered_json& job, std::string& need) const;

  const JobHome& home() const { return home_; }

 private:
  Result<Mount> resolve(const MountForm& named) const;
  void find_parts(const SubmitFolder& folder);
  Status settle_root(const staging::FileRoot& root);
  Status measure(const staging::FileRoot& root);
  void note_link(const std::string& link);

  Daemon& daemon_;
  SubmitForm& form_;
  std::string site_;
  bool are_inherited_ = false;  // from the job that submits this one; the site compares them
  staging::BundleLimits limits_;
  JobHome home_;
  std::vector<Volume> volumes_;
  std::uint64_t copied_bytes_ = 0;
  std::size_t copied_files_ = 0;
  std::string tie_;  // follows "the job"
};

}  // namespace hansa::client
