// The two forms of `hansa prepare` that take no script: --all-projects, and --missed JOB.
#pragma once

#include <set>

#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/submit/project.hpp"

namespace hansa::client {

// `words` are the command's other words.
Outcome prepare_all_projects(Context& context, const Project& project, const std::vector<std::string>& words,
                             bool agrees);
// `words` begin with the option.
Outcome prepare_missed(Context& context, const std::vector<std::string>& words, bool agrees);

std::string standing_consent_withdrawn();
// Whether the user has not run `hansa prepare --all-projects` yet, and it would let one of these paths go along.
bool would_standing_consent_cover(const std::set<std::string>& paths);

}  // namespace hansa::client
