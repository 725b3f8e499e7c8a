// Finds the run that a process belongs to, by facts in /proc that it can't change. Sockets check their peers with it.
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

// The ancestors that /proc shows, the parent first. nullopt if the process has ended or has over 1,000 ancestors.
std::optional<std::vector<pid_t>> ancestors_of(pid_t pid);

// Stands for a Slurm job whose number can't be found. No run has this number, so no run's socket admits the process.
inline constexpr std::uint64_t unknown_slurm_job = UINT64_MAX;

// The number of the Slurm job that a process is part of, by its cgroup or by the slurmstepd above it; 0: none.
std::uint64_t slurm_job_of(pid_t pid, const std::vector<pid_t>& ancestors);
// Finds the Slurm job's number in the text of /proc/PID/cgroup. Tests pass as `root` a folder with a fake proc and sys.
std::uint64_t slurm_job_in_cgroups(std::string_view cgroups, const std::string& root = "");

// Marks a Slurm job as a guest's, by a link ".guest-JOB" to its run's folder. `runs` is the folder that holds all runs.
void mark_slurm_guest(const std::string& runs, std::uint64_t job, const std::string& run);
void unmark_slurm_guest(const std::string& runs, std::uint64_t job, const std::string& run);
// Removes marks whose run folders are gone. A restarted daemon does not know every job number, so can't unmark them.
void remove_stale_guest_marks(const std::string& runs);
// An unknown job counts as a guest's while any guest runs.
bool is_slurm_guest(const std::string& runs, std::uint64_t job);

}  // namespace hansa
