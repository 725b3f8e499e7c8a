// Writes a charge, and adds it to the sums of its month.
#pragma once

#include "hansa/types/records.hpp"
#include "src/site/store/sqlite.hpp"

namespace hansa {

// Both methods return SQLITE_OK or an SQLite error code.
class ChargeWriter {
 public:
  int prepare(sqlite::Database& database);
  int write(const ChargeRow& row);

 private:
  int add_to_sums(const ChargeRow& row, std::int64_t& sums);

  sqlite::Statement put_, find_sums_, new_sums_, add_;
};

}  // namespace hansa
