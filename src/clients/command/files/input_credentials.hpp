// Finds the files that may hold keys or passwords among the inputs of a job, or in the folder of a data set.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "src/api/job_options/submit_form.hpp"
#include "src/files/glob.hpp"

namespace hansa::client {

class InputCredentials {
 public:
  // The bundle's paths are relative to `base`. If `withholds` is false, files with keys are reported but still sent.
  InputCredentials(const SubmitForm& form, const std::string& base, bool withholds);
  // Checks the folder of a data set. There the user can't name single files to send them anyway.
  InputCredentials(const std::string& folder, bool withholds);

  // Whether to leave out the file with this path in the bundle. A file named on the command line is always sent.
  bool withholds(const std::string& path, const std::string& real);
  // Whether to leave out this file or subfolder of a data set's folder.
  bool withholds_below(const std::string& path, bool is_folder);

  // Says which files were left out, and which are sent although they may hold keys. --strict refuses to leave any out.
  Status tell() const;

 private:
  bool may_hold_keys(const std::string& path, const std::string& real);
  bool lies_in_site(const std::string& folder);

  bool withholds_;
  bool is_strict_ = false;
  bool can_name_files_ = false;
  std::string chosen_;  // the folder that the user chose; only names below it can suggest keys
  std::vector<staging::Glob> typed_;
  std::map<std::string, bool> in_site_;  // caches lies_in_site() by folder
  std::set<std::string> found_;          // the files that may hold keys, as --input would name them
  std::string base_from_here_;
};

}  // namespace hansa::client
