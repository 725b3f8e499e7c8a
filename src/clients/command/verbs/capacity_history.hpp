// hansa capacity --since: what the federation had, used and lacked in a period.
#pragma once

#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

Outcome show_capacity_history(Context& context, const Args& args);

}  // namespace hansa::client
