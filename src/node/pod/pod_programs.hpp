// The parts of hansa-pod, the one program of Hansa that a pod needs. Each returns an exit code.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace hansa::kubernetes {

// Process 1 of the container `agent`: speaks with the daemon, and outlives a job that was killed for memory.
int run_agent();

// Process 1 of the container `job`: starts the wrapper when the agent says so. It exits when the agent does, and its
// exit ends every process in the container.
int run_job_init();
// The one-byte commands from the agent to run_job_init(). A stop is sent as `first_stop` plus the StopRequest's value.
inline constexpr char word_to_start = 'G', word_of_signals = 'W', word_to_terminate = 'T', first_stop = '0';
// Sent to the agent in place of a start time once the wrapper has written the status file, which a job could forge.
inline constexpr std::int64_t status_is_written = -1;

// What the wrapper runs in all pods but the first: tasks of srun, for as long as the run lasts.
int serve_tasks();
// Stands in for a task in another pod, with its streams, signals and exit code.
int run_task_in(const std::string& host, const std::vector<std::string>& words);
// Copies the job's folder to the pod `host`, and then writes one byte to stdout. When stdin ends, it fetches the files
// that have changed there, and writes another byte.
int sync_folder_with(const std::string& host);
// The file time from which this pod's folder has changes that no step has fetched. INT64_MAX if there are none.
std::int64_t unfetched_since();

}  // namespace hansa::kubernetes
