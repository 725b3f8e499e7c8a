// Finds the files that a script appends to. Two tasks that each append the same line to a new file leave equal files,
// as do two that each overwrite it. Only the script tells the merge that keeping one copy would lose a line.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa::staging {

// The files that a shell script names behind ">>" or "tee -a". Sorted, and without their folders. A variable that the
// script sets to a plain name counts as that name. A pattern, such as "tables/*", keeps its folders.
std::vector<std::string> extended_names(std::string_view script);
// Those of them that it never names behind ">".
std::vector<std::string> appended_names(std::string_view script);

}  // namespace hansa::staging
