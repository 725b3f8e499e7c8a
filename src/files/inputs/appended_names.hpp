// Two tasks that each add the same line to a new file leave equal files, like two that each write it anew. Only their
// script tells that keeping one of the files would lose a line.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa::staging {

// The files that a shell script names behind ">>" or "tee -a", and never behind ">". Sorted, and without their folders.
std::vector<std::string> appended_names(std::string_view script);

}  // namespace hansa::staging
