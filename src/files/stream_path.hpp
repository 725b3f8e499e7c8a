// Where a job's standard output and error lie among its results: sbatch's --output and --error.
//
// A submission is checked by the same rules that results are written by: a name that could not be written would make
// none of the job's results fetchable.
#pragma once

#include <functional>
#include <string>

#include "hansa/types/job.hpp"
#include "hansa/types/result.hpp"

namespace hansa::staging {

// "out/%x.%4j" with what each letter stands for. As in Slurm, a backslash anywhere means that nothing is expanded.
std::string expand_stream_path(const std::string& pattern, const std::function<std::string(char)>& value_of);

// The same with what each letter means for a job's script.
struct StreamFacts {
  JobId job;
  std::string name;
  std::string user;
  std::string node;
};
std::string stream_value(char letter, const StreamFacts& facts);
std::string expand_stream_path(const std::string& pattern, const StreamFacts& facts);

// A job's or user's name within a path: it makes no folders.
std::string without_slashes(std::string name);

// Of an expanded path, the part below the folder of results. A path that leads out of that folder keeps its last part;
// empty is /dev/null. An error says why nothing can have this name.
Result<std::string> place_of_stream(const std::string& path);

// Whether the file can't be made in `folder`: a folder has its name, or a file that of one of its folders.
bool is_taken(const std::string& folder, const std::string& place);

// Whether both were given the same file, however it is spelled: then they are joined in it.
bool is_one_stream(const JobRequest& request, const JobPayload& payload);

// What the two are called where they were given.
struct StreamOptions {
  const char* out = "stdout_path";
  const char* err = "stderr_path";
};

// Refuses what names a folder, what cannot be written, and what a named result or the other stream would lie below.
Status check_stream_paths(const JobRequest& request, const JobPayload& payload, const StreamOptions& options = {});

}  // namespace hansa::staging
