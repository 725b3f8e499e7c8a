// scontrol show: records of NAME=VALUE.
#pragma once

#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

// `entity` in capitals, as far as it was typed. An empty name means all.
Outcome scontrol_show(Daemon& daemon, const std::string& entity, const std::string& name, bool one_line);

}  // namespace hansa::client
