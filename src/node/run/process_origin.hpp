// Which run a process belongs to, by what /proc says and the process itself can't change. Sockets ask this of peers.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hansa {

// The first 4 KiB of /proc/PID/NAME; empty when it can't be read.
std::string read_process_file(pid_t pid, const char* name);

// The parent first, as far as /proc shows them. Nothing for a process that has ended, or has over 1,000.
std::optional<std::vector<pid_t>> ancestors_of(pid_t pid);

// Stands for a Slurm job whose number can't be found. No run has this number, so no run's socket admits the process.
inline constexpr std::uint64_t unknown_slurm_job = UINT64_MAX;

// The number of the Slurm job that a process is part of, by its cgroup or by the slurmstepd above it; 0: none.
std::uint64_t slurm_job_of(pid_t pid, const std::vector<pid_t>& ancestors);
// By the text of /proc/PID/cgroup. Tests pass as `root` a folder with their own proc and sys.
std::uint64_t slurm_job_in_cgroups(std::string_view cgroups, const std::string& root = "");

// A link, named by Slurm's number of a guest's job, leads to its run's folder while it runs. `runs` holds all runs.
void mark_slurm_guest(const std::string& runs, std::uint64_t job, const std::string& run);
void unmark_slurm_guest(const std::string& runs, std::uint64_t job, const std::string& run);
// Those whose runs are gone: a restarted daemon does not know every number.
void remove_stale_guest_marks(const std::string& runs);
// An unknown job counts as a guest's while any guest runs.
bool is_slurm_guest(const std::string& runs, std::uint64_t job);

}  // namespace hansa
