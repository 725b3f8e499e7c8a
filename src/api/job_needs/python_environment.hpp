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
  bool is_editable = false;  // a project that is installed from its sources; else an installation
  bool is_file = false;
  std::optional<std::string> text = {};  // that goes in place of the file's
};

struct PythonEnvironment {
  std::vector<EnvironmentPart> parts;  // itself, its base interpreter and its editable installs
  std::vector<Finding> findings;       // what it needs beside these
  std::set<std::string> host_labels;   // for interpreters of the system
  unsigned glibc_minor = 0;

  // Whether a path travels with one of its installations.
  bool holds(const std::string& path) const;
};

// Whether a path lies in what a copy of this installation lacks: conda's other environments, caches and settings.
bool is_left_out_of(const std::string& installation, const std::string& path);

// The folder of the environment that these variables activate; empty: none.
std::string activated_environment(const JobVariables& variables);

// The environment of which this is a program, the folder of programs, or a script that activates it; empty: none.
std::string environment_of_program(const std::string& path);

// Reads the names of all its files, and the headers of those that are compiled.
PythonEnvironment inspect_environments(const std::set<std::string>& folders, const Surroundings& around);

// Says which files of a part stay here: caches, keys, and what travels as another part or as the job's folder.
using PartFilter = std::function<bool(const std::string& relative, bool is_folder)>;
PartFilter filter_of(const EnvironmentPart& part, const std::string& job_folder);

// Each lib/python*/site-packages below `prefix`.
std::vector<std::string> package_folders(const std::string& prefix);

}  // namespace hansa::client
