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

// Call the methods in the order in which they are declared.
class SubmitMounts {
 public:
  SubmitMounts(Daemon& daemon, SubmitForm& form) : daemon_(daemon), form_(form) {}

  // Settles whether the site reads the user's files, or this command sends them.
  Status ask_site();
  Status look_at_files(const SubmitFolder& folder);
  // If the site can't read the user's files: adds the folder and the copied mounts to the bundle, and uploads the rest.
  Status pack(Bundle& bundle);
  // Call this after the job's needs are added. If a mount ties the job to this site, its reason replaces `need`.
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
  bool are_inherited_ = false;  // the mounts are those of the job that submits this one; the site checks that
  staging::BundleLimits limits_;
  JobHome home_;
  std::vector<Volume> volumes_;
  std::uint64_t copied_bytes_ = 0;
  std::size_t copied_files_ = 0;
  std::string tie_;  // why a mount keeps the job at this site, in words that complete "the job …"
};

}  // namespace hansa::client
