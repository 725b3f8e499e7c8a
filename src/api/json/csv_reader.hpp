// The one reader of CSV, as programs and spreadsheets write it. It takes any bytes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace hansa {

inline constexpr std::size_t csv_cells_max = 10'000;
inline constexpr std::size_t csv_record_bytes_max = 1u << 20;

struct CsvRecord {
  enum Mistake : std::uint8_t { none, open_quote, too_many_cells };

  std::vector<std::string> cells;  // without their quotes and the blanks around them
  Mistake mistake = none;
};

// Returns the first of '|', tab, ';' and ',' that the line has outside quotes; else a space.
char csv_separator_of(std::string_view line);

// Takes one record from the front of `rest`, and leaves its line break there. A cell in quotes may hold separators,
// line breaks and doubled quotes. With a space as the separator, each run of blanks separates two cells.
CsvRecord take_csv_record(std::string_view& rest, char separator, bool takes_quotes = true);

}  // namespace hansa
