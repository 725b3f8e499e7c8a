// What a job needs beside its folder: read from its script, its arguments, the files that it starts and its variables.
// Nothing is run. docs/users/travel-rules.md lists what counts.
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

// The folder, the variables and the options with which a job is submitted.
struct Surroundings {
  std::string folder;
  std::string start_folder;  // as --chdir names it; empty: the folder itself
  std::string home;
  JobVariables variables = {};                // the environment variables that the job gets
  std::set<std::string> sent_files = {};      // relative to the folder
  std::string container_mounts = {};          // the value of Pyxis's --container-mounts
  std::set<std::string> mounted = {};         // folders mounted at their own paths; their scripts are read too
  std::set<std::string> output_folders = {};  // the folders that become data sets after the run
  bool has_workspace = false;                 // then ~ means the workspace, not a folder of this machine
  bool is_prepared = false;                   // the user has run `hansa prepare` for this project
  // The files and folders that were skipped when `sent_files` was listed. Unset unless the whole folder was listed.
  std::optional<std::set<std::string>> left_out = {};

  // Whether this absolute path is a file that is sent with the job, or a subfolder that holds such a file.
  bool sends_any_of(const std::string& path) const;
};

enum class NeedKind : std::uint8_t {
  path,         // an absolute path outside the job's folder
  parent,       // a path that leaves the job's folder by ".."
  home,         // a path below ~ or $HOME
  software,     // a program, library or module that a search path finds outside the system's folders
  environment,  // a software environment that the job chooses by name
  site,         // anything else that only the submitting site has
};

enum class PathAccess : std::uint8_t { read, may_be_written, written };

struct Finding {
  NeedKind kind = NeedKind::site;
  std::string text;       // completes a sentence that begins "the job": "names '../data' in train.py"
  std::string path = {};  // absolute; if empty, no other site can declare that it meets this need
  PathAccess access = PathAccess::read;
  bool is_prefix = false;     // the job only builds other paths from it
  bool is_file = false;       // the job uses the path as a file; matters if the path does not exist yet
  bool is_replaced = false;   // the job removes the path, or needs it to be absent
  bool is_cache = false;      // the path is a cache folder that a library chooses
  bool is_watched = false;    // seen in a watched run; path and access describe the mount to propose
  bool is_too_large = false;  // the watched run wrote into this folder, which is too large to mount
  bool is_scratch = false;    // the watched run kept only temporary files in this folder
};

struct JobNeeds {
  std::vector<Finding> findings;
  bool same_path = false;                     // the job names its own folder by an absolute path
  bool installs_packages = false;             // the job installs packages into its Python environment
  bool installs_for_user = false;             // the job installs packages outside any venv
  std::string install_target;                 // the environment that the job last installs into; empty: unknown
  bool makes_environment = false;             // the job creates a conda or Spack environment
  std::set<std::string> environments;         // the Python environments inside the folder that the job uses
  std::set<std::string> architectures;        // of the compiled programs in the folder that the job calls
  unsigned glibc_minor = 0;                   // those compiled programs need glibc 2.N
  std::vector<std::string> modules;           // the environment modules that the job loads
  std::vector<std::string> container_mounts;  // Pyxis mounts whose text has no unknown variable
  std::vector<std::string> module_paths;      // the folders of the job's MODULEPATH
  bool calls_srun = false;                    // without --mpi, and for more than one task if the job has more
  std::set<std::string> host_labels;
  JobVariables variables;  // extra variables that the job needs at another site; they change nothing here
  // The environments outside the job's folder that the job uses, and the user's own site-packages.
  std::set<std::string> named_environments;
  // Single files that travel with those environments, such as micromamba. A value, if set, replaces the file's content.
  std::map<std::string, std::optional<std::string>> single_files;
  std::map<std::string, std::string> programs;           // installed programs that the job calls: name to path
  std::set<std::string> optional_programs;               // programs that the job tests for, as with `command -v`
  std::map<std::string, std::string> possible_programs;  // programs named in text that may become a command
  std::set<std::string> own_programs;                    // compiled programs in the folder that the job calls
  bool is_workflow_step = false;
};

JobNeeds find_needs(const Work& work, const Surroundings& around);

// Whether, for a job in a container image, the finding refers to a part of that image and not to a file of this site.
bool belongs_to_image(const Finding& finding, const Surroundings& around);

// Whether an option, a variable or a folder of this name is likely to be for results: "--save-dir", "runs".
bool suggests_output(std::string_view name);
// True for ~/.bashrc, ~/.profile and the other files that a shell reads when it starts.
bool is_startup_file(const std::string& path, const std::string& home);

// The following functions take absolute paths.
std::string plain_path(const std::string& path);  // without ".", ".." and a last slash
bool is_on_every_machine(const std::string& path);
bool path_exists(const std::string& path);
bool is_within_any(const std::string& path, const std::set<std::string>& folders);
std::string real_path(const std::string& path);  // resolves symbolic links, as far as the path exists

// Returns the file's content, or "" unless it is a regular file of at most 256 KiB.
std::string small_text_file(const std::string& path);

}  // namespace hansa::client
