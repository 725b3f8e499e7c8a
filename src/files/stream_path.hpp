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

// Expands a pattern such as "out/%x.%4j" by `value_of`. As in Slurm, a backslash anywhere turns expansion off.
std::string expand_stream_path(const std::string& pattern, const std::function<std::string(char)>& value_of);

struct StreamFacts {
  JobId job;
  std::string name;
  std::string user;
  std::string node;
};
std::string stream_value(char letter, const StreamFacts& facts);
std::string expand_stream_path(const std::string& pattern, const StreamFacts& facts);

// Replaces each '/' by '_', so that the name of a job or user creates no folders when it is put into a path.
std::string without_slashes(std::string name);

// Turns an expanded path into one relative to the folder of results. A path that leads out of that folder keeps only
// its file name, and /dev/null becomes "". The error says why no file can have this name.
Result<std::string> place_of_stream(const std::string& path);

// Whether creating the file `place` in `folder` must fail: it is a folder, or one of its parents is a file.
bool is_taken(const std::string& folder, const std::string& place);

// Whether stdout and stderr were given the same file, however it is spelled. Both then go to that file.
bool is_one_stream(const JobRequest& request, const JobPayload& payload);

// The names of the two options as the user gave them, for error messages.
struct StreamOptions {
  const char* out = "stdout_path";
  const char* err = "stderr_path";
};

// Refuses a path that names a folder, can't be written, or would be the parent of a named result or the other stream.
Status check_stream_paths(const JobRequest& request, const JobPayload& payload, const StreamOptions& options = {});

}  // namespace hansa::staging
