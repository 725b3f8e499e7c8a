// Runs a GuestCommand under the wrapper of jobs, in the sandbox of a guest.
#pragma once

#include "hansa/types/guests/guest_command.hpp"
#include "src/backends/shared/account.hpp"
#include "src/backends/shared/settings.hpp"

namespace hansa {

// As Backend::run_as_guest. The command ends with the calling thread at the latest.
Status run_in_sandbox(BackendSettings settings, const Account& of_guests, const GuestCommand& command);

}  // namespace hansa
