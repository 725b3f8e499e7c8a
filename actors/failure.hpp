#pragma once

#include <exception>
#include <string_view>

#include "actors/caf.hpp"

namespace hansa {

// For an actor's exception handler: logs the exception under the name `actor`, and returns the actor's exit reason.
caf::error end_with(std::string_view actor, const std::exception_ptr& thrown);

}  // namespace hansa
