// Records: a table in a text file as programs and spreadsheets write it, read line by line.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "src/simulator/replay/text_file.hpp"

namespace hansa::replay {

// Sentences on what a reader left out or had to assume.
using Notes = std::vector<std::string>;

class Records {
 public:
  using Column = std::optional<std::size_t>;
  using Names = std::vector<std::string_view>;

  // The header decides what separates cells: | , ; a tab, or else spaces.
  explicit Records(const TextFile& file) : name_(file.name), rest_(file.text), body_(file.text) {}

  // Goes to the next line. Skips empty lines, # and ; comments, and repeated headers. Throws if cells have shifted,
  // or if a column that is used is not UTF-8.
  bool next();
  // Skips up to 20 title lines to reach one that `is_it` accepts. Returns false, without moving, if there is none.
  bool skip_to(const std::function<bool(Records&)>& is_it);
  // Skips to a header that has one of these columns. If there is none, takes the current line as the header.
  bool find_header(const Names& names);
  void take_as_header();
  // The first of these names that the header has. Case, spaces and punctuation don't count.
  Column column(const Names& names);
  // Lets this column's cells contain the separator, because Slurm's commands do not quote their output.
  void allow_free_text(Column column) { free_text_ = column; }
  void note_unused_columns(Notes& notes) const;

  const std::string& name() const { return name_; }
  char separator() const { return separator_; }
  std::size_t size() const { return cells_.size(); }
  std::string text(Column column) const { return column && *column < size() ? cells_[*column] : ""; }
  // Reads a number from 0 to `most`, or 0 if empty. The column's other cells decide whether 3.600 means 3.6 or 3600.
  double number(Column column, double most) const;
  // Like number(), but refuses an empty cell. For columns in which 0 has a meaning.
  double stated_number(Column column, double most) const;
  // Detects a column's convention, such as its decimal mark: the first nonzero result of `tells` for any cell. Cached.
  char convention_of(std::size_t column, char (*tells)(const std::string& cell)) const;
  [[noreturn]] void fail(const std::string& why) const;
  [[noreturn]] void fail(Column column, const std::string& wanted) const;

 private:
  bool next_line();
  void read_cells();
  void cut_cells(std::string_view line);
  void check_cells();
  void check_encoding(std::size_t column) const;
  void check_encoding() const;

  std::string name_;
  std::string_view rest_;
  std::string_view body_;  // all that follows the header
  std::size_t line_ = 0;
  char separator_ = 0;
  bool is_header_quoted_ = false;
  std::string_view ruler_;  // the dashes below sacct's header, which tell where its cells stand
  Column free_text_;
  std::vector<std::string> header_;
  std::vector<std::string> cells_;
  std::set<std::size_t> used_;
  mutable std::map<std::pair<std::size_t, std::uintptr_t>, char> habits_;
};

std::optional<double> number_in(std::string_view text);
// "Run (s)" and "run_s" are both "RUNS".
std::string plain_word(std::string_view text);

}  // namespace hansa::replay
