// The alternatives in sbatch's --constraint.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa {

// A job needs one feature from each inner list.
using FeatureChoices = std::vector<std::vector<std::string>>;

// Parses "a|b", "[a|b]" and "(a|b)&c". Returns nothing for what only Slurm can evaluate: counts ("a*2"), '!', a mix of
// '|' and '&' without brackets, and texts over 1,024 bytes.
FeatureChoices feature_choices_in(std::string_view constraint);

}  // namespace hansa
