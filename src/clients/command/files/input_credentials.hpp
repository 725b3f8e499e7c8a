// The files with keys among those that --workdir and --input select, or in the folder of a data set.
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
  // `base` is the folder at which the bundle's paths begin. Unless the site `withholds` them, the files are only noted.
  InputCredentials(const SubmitForm& form, const std::string& base, bool withholds);
  // For a data set, in which no file can be named.
  InputCredentials(const std::string& folder, bool withholds);

  // Takes a file's path in the bundle and its real path. A file that the user has named on the command line goes.
  bool withholds(const std::string& path, const std::string& real);
  // The same for a path in a data set's folder.
  bool withholds_below(const std::string& path, bool is_folder);

  // Says which files were left out, or which go although they may hold keys. With --strict the first is a refusal.
  Status tell() const;

 private:
  bool may_hold_keys(const std::string& path, const std::string& real);
  bool lies_in_site(const std::string& folder);

  bool withholds_;
  bool is_strict_ = false;
  bool can_name_files_ = false;
  std::string chosen_;  // the folder that the user chose, whose own name is no sign of keys
  std::vector<staging::Glob> typed_;
  std::map<std::string, bool> in_site_;  // by folder
  std::set<std::string> found_;          // as --input would name them
  std::string base_from_here_;
};

}  // namespace hansa::client
