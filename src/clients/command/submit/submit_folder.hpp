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
  // Completes the form for a job that is submitted by another one.
  explicit SubmitFolder(SubmitForm& form);

  const std::string& path() const { return path_; }
  bool stays() const { return !why_it_stays_.empty(); }
  std::uint64_t bytes() const { return bytes_; }
  bool is_of_parent() const { return is_of_parent_; }
  const std::vector<ManifestEntry>& files() const { return files_; }                // that would travel
  const std::vector<std::string>& links_outside() const { return links_outside_; }  // a copy lacks them
  const std::set<std::string>& left_out() const { return left_out_; }  // files and folders that would not travel
  // Whether this absolute path lies in a read-only mount that travels by itself.
  bool leaves_to_mount(const std::string& path) const;

  std::string obstacle() const;  // follows "its folder", should that not travel

  // With the remarks for the job to keep. `need` is what ties the job to its home, if anything.
  void add_to(nlohmann::ordered_json& job, const std::string& need) const;
  // What the site made of it, as far as its user may be surprised.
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
  std::vector<std::string> secrets_;  // that are left out
  std::vector<std::string> links_outside_;
  std::string links_to_mounts_;  // as in links_variable
  std::vector<std::string> mounted_;
};

// Where a job from this folder starts, and so where the names of its logs begin.
std::string start_folder_of(const SubmitForm& form, const std::string& folder);

}  // namespace hansa::client
