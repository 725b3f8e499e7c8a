#pragma once

#include <exception>
#include <string_view>

#include "actors/caf.hpp"

namespace hansa {

// Call this from an actor's exception handler. `actor` is its name in the log. Returns the actor's exit reason.
caf::error end_with(std::string_view actor, const std::exception_ptr& thrown);

}  // namespace hansa
