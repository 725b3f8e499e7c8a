// Makes a child of the wrapper a part of the running job, with the job's rights and no others.
//
// The child joins the namespaces of the job's leader. The job controls their files, so none is opened as root.
#pragma once

#include "src/node/run/run_spec.hpp"

namespace hansa {

bool is_login_shell(std::string_view path);

// The spec's variables, then the leader's, which include those of the setup step. Call this before enter_job().
std::vector<std::string> variables_of_job(const RunSpec& spec, pid_t leader);

// A connection to a port runs none of the job's code. It needs no filter of system calls, and stays outside the job's
// cgroups, so that a server's load does not count against its limit of processes.
enum class EntryFor { command, sshd, port };

// Returns null, or the name of the step that failed with errno set. Only later children are in the job's PID namespace.
const char* enter_job(const RunSpec& spec, pid_t leader, EntryFor purpose);

}  // namespace hansa
