// hansa.toml: what all jobs of a project need.
#pragma once

#include <string>
#include <vector>

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

struct ProjectFile {
  std::string folder;
  std::string text = {};  // the file's content as UTF-8; empty if there is no file
  std::vector<MountForm> mounts = {};
  std::string image = {};
  std::string setup = {};
  std::string travel = {};
  std::size_t mounts_line = 0;  // the line of the key "mounts"; 0 if the file lacks it

  std::string path() const { return folder + "/hansa.toml"; }
};

Result<ProjectFile> parse_project_file(const std::string& folder, const std::string& bytes);

// Finds the nearest hansa.toml that this user owns, in the folder or above. Without one, the project is the folder.
Result<ProjectFile> find_project_file(const std::string& folder);

// Keeps the file's comments and its other lines.
Status add_to_project_file(const ProjectFile& project, const std::vector<MountForm>& mounts);

}  // namespace hansa::client
