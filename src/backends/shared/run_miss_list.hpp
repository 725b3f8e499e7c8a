// The daemon's part in listing a guest's misses (src/base/os/miss_list.hpp): what it asks of the wrapper, the test that
// earns the site its label, and the list's end.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "hansa/ports/backend.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

// Asks for a list if the run's origin checks misses and this site can list them. Call it once the spec has its mounts,
// its variables and its home folder.
void ask_for_miss_list(const BackendSettings& settings, const StartRun& command, const JobPayload& payload,
                       RunSpec& spec);

// For a trial job: a folder to show, lines for its script, and whether its list has the misses of those lines. The
// lines first write into that folder, because an early Linux 5.15 can't copy a folder up from FUSE.
inline constexpr const char* folder_shown_to_trial = "~/.hansa-shown";
inline constexpr std::string_view lines_that_miss =
    "touch ~/.hansa-shown/file 2>/dev/null && test -e /.hansa-trial; test -e ~/.hansa-trial\n";
bool has_misses_of_trial(int control_folder);

// Returns the final size of an ended run's list. Unless the wrapper has said that the list is whole, it first appends a
// `broken` record. Calling it again changes nothing.
std::uint64_t close_miss_list(int control_folder, const RunStatus& status);

}  // namespace hansa
