// Shows a user the files that `hansa prepare` proposes to send, asks, and records the answer.
#pragma once

#include "src/clients/command/submit/project_plan.hpp"

namespace hansa::client {

void print_plan(const ProjectPlan& plan, const std::string& folder, bool coloured);
// False without a terminal.
bool agrees_at_terminal(const std::string& question);
// Asks unless the user `agrees` already, and then writes hansa.toml and the consent. False if the user does not agree.
Result<bool> offer_mounts(const Project& project, const std::vector<ProposedMount>& mounts, bool agrees);

}  // namespace hansa::client
