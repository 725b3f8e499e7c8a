// What systemd-logind does to the shared memory of a user who logs out (RemoveIPC in logind.conf).
#pragma once

#include <sys/types.h>

#include <filesystem>

namespace hansa {

// Whether a logout would remove the IPC objects of this daemon's jobs. The system's files are read below `root`.
bool logind_removes_ipc(const std::filesystem::path& root, uid_t daemon);

}  // namespace hansa
