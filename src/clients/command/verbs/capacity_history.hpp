#pragma once

#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

Outcome show_capacity_history(Context& context, const Args& args);

}  // namespace hansa::client
