// The folders that make up a venv or conda environment, and what it needs of a host.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "src/api/job_needs/job_needs.hpp"

namespace hansa::client {

struct EnvironmentPart {
  std::string folder;
  bool is_editable = false;  // the source folder of `pip install -e`, not an installation
  bool is_file = false;
  std::optional<std::string> text = {};  // if set, sent instead of the file's content
};

struct PythonEnvironment {
  std::vector<EnvironmentPart> parts;  // the environment, its base interpreter and its editable installs
  std::vector<Finding> findings;       // what the environment needs beside its parts
  std::set<std::string> host_labels;   // labels that a host needs if the interpreter is the system's
  unsigned glibc_minor = 0;

  // Whether `path` is sent as part of one of the installations in `parts`.
  bool holds(const std::string& path) const;
};

// Whether `path` is in a part of `installation` that is never sent: conda's other environments, caches and settings.
bool is_left_out_of(const std::string& installation, const std::string& path);

// The folder of the environment that these variables activate; empty: none.
std::string activated_environment(const JobVariables& variables);

// The environment that `path` belongs to, as a program, the folder of programs or an activation script; else "".
std::string environment_of_program(const std::string& path);

// Slow for a large environment: it lists all files, and reads the headers of the compiled ones.
PythonEnvironment inspect_environments(const std::set<std::string>& folders, const Surroundings& around);

// Returns true for the files of a part that are not sent: caches, keys, and files of another part or the job's folder.
using PartFilter = std::function<bool(const std::string& relative, bool is_folder)>;
PartFilter filter_of(const EnvironmentPart& part, const std::string& job_folder);

std::vector<std::string> package_folders(const std::string& prefix);

}  // namespace hansa::client
