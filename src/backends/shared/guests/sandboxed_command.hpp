#pragma once

#include "hansa/types/guests/guest_command.hpp"
#include "src/backends/shared/account.hpp"
#include "src/backends/shared/settings.hpp"

namespace hansa {

// Implements Backend::run_as_guest. The command is ended if the calling thread ends first.
Status run_in_sandbox(BackendSettings settings, const Account& of_guests, const GuestCommand& command);

}  // namespace hansa
