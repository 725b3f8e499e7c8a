// What sbatch's --constraint leaves to choose.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa {

// A job wants one feature of each list.
using FeatureChoices = std::vector<std::vector<std::string>>;

// Of "a|b", "[a|b]" and "(a|b)&c". Empty for counts ("a*2"), for '!', for '|' and '&' without brackets between them,
// and beyond 1,024 bytes: those only Slurm can judge.
FeatureChoices feature_choices_in(std::string_view constraint);

}  // namespace hansa
