// The parts of hansa-pod, the one program of Hansa that a pod needs. Each returns an exit code.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace hansa::kubernetes {

// Process 1 of the container `agent`: speaks with the daemon, and outlives a job that was killed for memory.
int run_agent();

// Process 1 of the container `job`: starts the wrapper at the agent's word. Its end is the end of all in the container,
// and it ends when the agent does.
int run_job_init();
// The bytes that the agent sends to it. A stop is `first_stop` and the StopRequest.
inline constexpr char word_to_start = 'G', word_of_signals = 'W', word_to_terminate = 'T', first_stop = '0';
// It answers with the time of the start, and at the end with this. Without it, a status is the job's own word.
inline constexpr std::int64_t status_is_written = -1;

// What the wrapper runs in all pods but the first: tasks of srun, for as long as the run lasts.
int serve_tasks();
// Stands in for a task in another pod, with its streams, signals and exit code.
int run_task_in(const std::string& host, const std::vector<std::string>& words);
// Brings the job's folder in another pod up to date and says so by one byte. Once its input ends, it fetches what has
// changed there since, and says so by another.
int lend_folder_to(const std::string& host);
// Since when the folder has changes that no step has fetched.
std::int64_t unfetched_since();

}  // namespace hansa::kubernetes
