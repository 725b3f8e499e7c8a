// What a job needs beside its folder: read from its script, its arguments, the files that it starts and its variables.
// Nothing is run. docs/sbatch.md lists what counts.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "src/job_description/work.hpp"

namespace hansa::client {

using JobVariables = std::map<std::string, std::string>;

// Where a job is submitted.
struct Surroundings {
  std::string folder;
  std::string start_folder;  // as --chdir names it; empty: the folder itself
  std::string home;
  JobVariables variables = {};            // that the job gets
  std::set<std::string> sent_files = {};  // relative to the folder
  std::string container_mounts = {};      // as the option of Pyxis names them
};

enum class NeedKind : std::uint8_t {
  path,         // an absolute one outside the folder
  parent,       // one that leaves the folder by ".."
  home,         // one below ~ or $HOME
  software,     // a program, library or module that a search path finds outside the system's folders
  environment,  // one that the job chooses by its name
  site,         // anything else that only the own site has
};

struct Finding {
  NeedKind kind = NeedKind::site;
  std::string text;       // follows "the job": "names '../data' in train.py"
  std::string path = {};  // absolute; empty: no other site can declare it
};

struct JobNeeds {
  std::vector<Finding> findings;
  bool same_path = false;                     // it names its own folder by an absolute path
  bool installs_packages = false;             // into its Python environment
  bool makes_environment = false;             // of conda or Spack
  std::set<std::string> environments;         // of Python, inside the folder, that it uses
  std::set<std::string> architectures;        // of the compiled programs in the folder that it calls
  unsigned glibc_minor = 0;                   // that these need
  std::vector<std::string> modules;           // that it loads
  std::vector<std::string> container_mounts;  // of Pyxis, as far as their variables are known
};

JobNeeds find_needs(const Work& work, const Surroundings& around);

// Whether a job in an image means a part of that image by this, and no file of its user or its site.
bool belongs_to_image(const Finding& finding, const Surroundings& around);

// Paths as text, all absolute.
std::string plain_path(const std::string& path);  // without ".", ".." and a last slash
bool is_on_every_machine(const std::string& path);
bool path_exists(const std::string& path);
bool is_within_any(const std::string& path, const std::set<std::string>& folders);
std::string real_path(const std::string& path);  // without links, as far as it exists

// Empty unless it is a regular file of at most 256 KiB.
std::string small_text_file(const std::string& path);

}  // namespace hansa::client
