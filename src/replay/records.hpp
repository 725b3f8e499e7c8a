// Records: a table in a text file as programs and spreadsheets write it, read line by line.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace hansa::replay {

// One sentence that names the file and the line, or the option.
struct BadInput : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct TextFile {
  std::string name;
  std::string text;

  char first_mark() const;  // that is no white space
};
// Also gzipped, or in UTF-16; at most 1 GiB.
TextFile read_text_file(const std::string& path);

class Records {
 public:
  using Column = std::optional<std::size_t>;

  // The first line decides what separates cells: | , ; a tab, or else spaces.
  explicit Records(const TextFile& file) : name_(file.name), rest_(file.text) {}

  // Skips empty lines, and comments behind # or ;.
  bool next();
  // Takes this line as the header, or one of the next if only that has one of these columns: a title may stand above.
  void find_header(std::initializer_list<std::string_view> names);
  // The first of these names that the header has, in any case.
  Column column(std::initializer_list<std::string_view> names) const;

  std::size_t size() const { return cells_.size(); }
  std::string text(Column column) const { return column && *column < size() ? cells_[*column] : ""; }
  // From 0 to `most`; an empty cell is 0.
  double number(Column column, double most) const;
  [[noreturn]] void fail(const std::string& why) const;
  [[noreturn]] void fail(Column column, const std::string& wanted) const;

 private:
  void take_as_header();
  void read_cells();

  std::string name_;
  std::string_view rest_;
  std::size_t line_ = 0;
  char separator_ = 0;
  std::vector<std::string> header_;
  std::vector<std::string> cells_;
};

std::optional<double> number_in(std::string_view text);

}  // namespace hansa::replay
