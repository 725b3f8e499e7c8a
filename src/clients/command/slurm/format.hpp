// squeue's and sinfo's --format: "%.18i %9P %t", and --Format: "JobID:12,State".
//
// A field is %[.][SIZE]LETTER: as wide as SIZE, cut to it, to the right with a dot.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa::client {

struct FormatField {
  std::string before;  // text that stands before it
  char letter = 0;
  std::string name = {};  // of a field of --Format, as it was typed
  std::size_t width = 0;  // 0: as wide as it is
  bool right = false;
};

struct LineFormat {
  std::vector<FormatField> fields;
  std::string behind;
};

Result<LineFormat> parse_format(std::string_view text);
// "JobID:12,State:.8|": what follows a width stands behind the field.
LineFormat parse_long_format(std::string_view text);

// `value_of` is given the place of a field among the format's.
std::string format_line(const LineFormat& format, const std::function<std::string(std::size_t field)>& value_of);

// Sorts numbers of lines, and keeps the order of equal ones. Numbers, sizes, times and ids of jobs go by their value.
// `key` is an item of --sort: with '-' in front downwards, with '#' in the order in which each value comes first.
void sort_lines(std::vector<std::size_t>& lines, std::string_view key, const std::vector<std::string>& values);

}  // namespace hansa::client
