// What a job needs beside its folder: read from its script, its arguments, the files that it starts and its variables.
// Nothing is run. docs/users/travel.md lists what counts.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "src/api/job_options/work.hpp"

namespace hansa::client {

using JobVariables = std::map<std::string, std::string>;

// Where a job is submitted.
struct Surroundings {
  std::string folder;
  std::string start_folder;  // as --chdir names it; empty: the folder itself
  std::string home;
  JobVariables variables = {};                // that the job gets
  std::set<std::string> sent_files = {};      // relative to the folder
  std::string container_mounts = {};          // as the option of Pyxis names them
  std::set<std::string> mounted = {};         // at their own paths: their scripts are read like the folder's
  std::set<std::string> output_folders = {};  // that become data sets
  bool has_workspace = false;                 // ~ means that, and nothing of this machine
  bool is_prepared = false;                   // its user has been through hansa prepare for the project
  // The files and folders that the listing of `sent_files` passed over. Unset unless the whole folder was listed.
  std::optional<std::set<std::string>> left_out = {};

  // Whether this absolute path is a sent file, or a folder within the job's that holds one.
  bool sends_any_of(const std::string& path) const;
};

enum class NeedKind : std::uint8_t {
  path,         // an absolute one outside the folder
  parent,       // one that leaves the folder by ".."
  home,         // one below ~ or $HOME
  software,     // a program, library or module that a search path finds outside the system's folders
  environment,  // one that the job chooses by its name
  site,         // anything else that only the own site has
};

enum class PathAccess : std::uint8_t { read, may_be_written, written };

struct Finding {
  NeedKind kind = NeedKind::site;
  std::string text;       // follows "the job": "names '../data' in train.py"
  std::string path = {};  // absolute; empty: no other site can declare it
  PathAccess access = PathAccess::read;
  bool is_prefix = false;     // the job only builds other paths from it
  bool is_file = false;       // by how it is used, should it not exist yet
  bool is_replaced = false;   // the job removes it, or needs it to be absent
  bool is_cache = false;      // that a library chooses
  bool is_watched = false;    // a run used it: path and access are those of its mount
  bool is_too_large = false;  // for the little that the run used of it
};

struct JobNeeds {
  std::vector<Finding> findings;
  bool same_path = false;                     // it names its own folder by an absolute path
  bool installs_packages = false;             // into its Python environment
  bool installs_for_user = false;             // outside any venv
  std::string install_target;                 // the environment of its last installation; empty: unknown
  bool makes_environment = false;             // of conda or Spack
  std::set<std::string> environments;         // of Python, inside the folder, that it uses
  std::set<std::string> architectures;        // of the compiled programs in the folder that it calls
  unsigned glibc_minor = 0;                   // that these need
  std::vector<std::string> modules;           // that it loads
  std::vector<std::string> container_mounts;  // of Pyxis, as far as their variables are known
  std::vector<std::string> module_paths;      // where it looks for them
  std::set<std::string> host_labels;
  JobVariables variables;  // that it needs at another site, and that change nothing here
  // Outside the folder: environments, and the user's own site-packages.
  std::set<std::string> named_environments;
  // That belong to these, such as micromamba. With a text, that goes in place of the file's.
  std::map<std::string, std::optional<std::string>> single_files;
  std::map<std::string, std::string> programs;           // installed ones that it calls: their paths, by name
  std::set<std::string> optional_programs;               // that it looks for first, as with `command -v`
  std::map<std::string, std::string> possible_programs;  // whose names stand where a command may be put together
  std::set<std::string> own_programs;                    // compiled ones of its folder that it calls, by name
  bool is_workflow_step = false;
};

JobNeeds find_needs(const Work& work, const Surroundings& around);

// Whether a job in an image means a part of that image by this, and no file of its user or its site.
bool belongs_to_image(const Finding& finding, const Surroundings& around);

// Whether an option, a variable or a folder of this name is likely to be for results: "--save-dir", "runs".
bool suggests_output(std::string_view name);
// ~/.bashrc and its kin.
bool is_startup_file(const std::string& path, const std::string& home);

// Paths as text, all absolute.
std::string plain_path(const std::string& path);  // without ".", ".." and a last slash
bool is_on_every_machine(const std::string& path);
bool path_exists(const std::string& path);
bool is_within_any(const std::string& path, const std::set<std::string>& folders);
std::string real_path(const std::string& path);  // without links, as far as it exists

// Empty unless it is a regular file of at most 256 KiB.
std::string small_text_file(const std::string& path);

}  // namespace hansa::client
