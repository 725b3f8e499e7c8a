// The tables of sacct, sstat and sacctmgr. Columns have a fixed width, or with -p and -P are separated by "|".
#pragma once

#include <string>
#include <vector>

#include "src/api/job_options/args.hpp"

namespace hansa::client {

struct AccountingColumn {
  std::string name;
  int width = 0;  // negative: aligned left; 0: no width was given
};

// Parses a list such as "JobID,State%20,User%-8".
std::vector<AccountingColumn> parse_accounting_columns(std::string list);

void print_accounting_header(const std::vector<AccountingColumn>& columns, const Args& args);
void print_accounting_line(const std::vector<AccountingColumn>& columns, const std::vector<std::string>& cells,
                           const Args& args);

}  // namespace hansa::client
