// What users may ask of a run at its host: its files, its steps, and that it gets a signal.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "hansa/types/api.hpp"
#include "hansa/types/run_files.hpp"
#include "hansa/types/run_steps.hpp"
#include "hansa/types/run_use.hpp"

namespace hansa {

struct RunFilesQuery {
  std::vector<std::string> patterns;  // empty: all files
  bool results = false;               // only what the job names as its results
  std::string after;                  // RunFilePage::next of the page before
};

struct RunFilesAnswer {
  RunFilePage page;
  std::vector<bool> is_input;  // for each of page.files: whether an input of the job has its path and size
  std::string stdout_path;     // as in JobPayload
  std::string stderr_path;
};

class RunFilesHandler {
 public:
  virtual ~RunFilesHandler() = default;

  // Each method may be called from the gateway's thread, returns at once, and calls `answer` once, from any thread.
  virtual void list_run_files(const Caller& caller, const JobName& job, RunFilesQuery query,
                              std::function<void(Result<RunFilesAnswer>)> answer) = 0;
  virtual void read_run_files(const Caller& caller, const JobName& job, std::vector<FileSlice> slices,
                              std::function<void(Result<FileSlices>)> answer) = 0;
  virtual void list_steps(const Caller& caller, const JobName& job, std::function<void(Result<RunSteps>)> answer) = 0;
  virtual void read_use(const Caller& caller, const JobName& job, std::function<void(Result<RunUse>)> answer) = 0;
  virtual void signal_job(const Caller& caller, const JobName& job, const RunSignal& signal,
                          std::function<void(Status)> answer) = 0;
  // Deletes the results and the log that this site keeps of an ended job.
  virtual void delete_results(const Caller& caller, const JobName& job, std::function<void(Status)> answer) = 0;
};

}  // namespace hansa
