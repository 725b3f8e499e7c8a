// Which of the programs that a job calls must be at its host, and which may use files that no text names.
#pragma once

#include <string>

namespace hansa::client {

// True for hansa's programs and Slurm's commands, which a job finds at every site.
bool is_hansas_own(const std::string& name);

// True for a program that lies in one of the system's program folders, but that some hosts lack.
bool must_be_at_host(const std::string& path);

// Whether the program may open files that no script names. False for shells, usual utilities, Python and its scripts.
bool needs_evidence(const std::string& path);

}  // namespace hansa::client
