#pragma once

#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

// Runs `scontrol show`. `entity` is in capitals and may be abbreviated. An empty `name` shows all of them.
Outcome scontrol_show(Daemon& daemon, const std::string& entity, const std::string& name, bool one_line);

}  // namespace hansa::client
