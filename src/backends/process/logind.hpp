// What systemd-logind does to the shared memory of a user who logs out (RemoveIPC in logind.conf).
#pragma once

#include <sys/types.h>

#include <filesystem>

namespace hansa {

// For the jobs of a daemon that runs as this user, on the system whose files lie below `root`.
bool logind_removes_ipc(const std::filesystem::path& root, uid_t daemon);

}  // namespace hansa
