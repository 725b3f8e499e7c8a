// The fields of a job that the columns of squeue and sacct read, so that the daemon sends no others.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa::client {

// `columns` are names of squeue's --Format or sacct's --format, in the case of their tables. The result is a value for
// JobQuery::fields, and includes `further`. A column that is not known here asks for all fields.
std::string fields_of_squeue(const std::vector<std::string_view>& columns, std::string_view further = {});
std::string fields_of_sacct(const std::vector<std::string_view>& columns, std::string_view further = {});

}  // namespace hansa::client
