// A submission from a folder, as with sbatch. The command only looks at the folder: the daemon reads it when the job
// needs a copy.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

class SubmitFolder {
 public:
  // If a job calls this command from a copy of its folder, changes `form` so that the new job waits for that job.
  explicit SubmitFolder(SubmitForm& form);

  const std::string& path() const { return path_; }
  bool stays() const { return !why_it_stays_.empty(); }
  std::uint64_t bytes() const { return bytes_; }
  bool is_of_parent() const { return is_of_parent_; }
  const std::vector<ManifestEntry>& files() const { return files_; }                // the files that would travel
  const std::vector<std::string>& links_outside() const { return links_outside_; }  // a copy lacks these links
  const std::set<std::string>& left_out() const { return left_out_; }  // files and folders that would not travel
  // Whether this absolute path lies in a read-only mount that travels by itself.
  bool leaves_to_mount(const std::string& path) const;

  std::string obstacle() const;  // why the folder would not travel, in words that complete "its folder …"

  // Adds the folder to the job, with remarks to be stored. `need` is what ties the job to its origin, if anything.
  void add_to(nlohmann::ordered_json& job, const std::string& need) const;
  // Tells the user what the site decided about the folder, if that may be a surprise.
  void tell(const nlohmann::json& answer, const SubmitForm& form, const std::string& need) const;

 private:
  std::string secret_remark() const;
  void look_at_files(SubmitForm& form);
  void settle_links(std::vector<MountForm>& mounts);
  void take_parents_folder(const std::string& copy, SubmitForm& form);

  std::string path_;  // empty: the job has no folder
  bool is_of_parent_ = false;
  std::vector<ManifestEntry> files_;
  std::set<std::string> left_out_;
  std::uint64_t bytes_ = 0;
  std::string why_it_stays_;
  std::vector<std::string> secrets_;  // files with keys, which are left out of the copy
  std::vector<std::string> links_outside_;
  std::string links_to_mounts_;  // a line for each link into a mount: its name, a tab, and its target
  std::vector<std::string> mounted_;
};

// The folder in which the job starts. Relative names of its logs begin there.
std::string start_folder_of(const SubmitForm& form, const std::string& folder);

}  // namespace hansa::client
