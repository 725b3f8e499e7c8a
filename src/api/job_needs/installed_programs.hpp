// Which of the programs that a job calls must be at its host, and which may use files that no text names.
#pragma once

#include <string>

namespace hansa::client {

// hansa and Slurm's commands, which every job finds.
bool is_hansas_own(const std::string& name);

// It lies in one of the system's folders of programs, and some hosts lack it.
bool must_be_at_host(const std::string& path);

// It is neither a shell, nor a usual utility, nor Python or a script of a Python environment.
bool needs_evidence(const std::string& path);

}  // namespace hansa::client
