// What squeue and sinfo print: rows in the columns that a format chooses from a table.
#pragma once

#include <algorithm>
#include <numeric>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/slurm/format.hpp"

namespace hansa::client {

template <class Row>
struct Column {
  char letter = 0;        // for --format; 0: none
  std::string_view name;  // for --Format, in any case
  std::string_view header;
  std::string (*of)(const Row&) = nullptr;
  std::string_view otherwise = {};  // the value if `of` is null or returns an empty text

  std::string value(const Row& row) const {
    auto text = of != nullptr ? of(row) : std::string();
    return text.empty() ? std::string(otherwise) : text;
  }
};

template <class Row>
class Listing {
 public:
  using Columns = std::span<const Column<Row>>;

  // An unknown letter prints N/A, so that a line keeps its columns. An unknown name is refused.
  static Result<Listing> of(Columns columns, const Result<LineFormat>& format) {
    if (!format) return format.error();
    Listing listing(columns);
    listing.format_.behind = format->behind;
    for (const auto& field : format->fields) {
      if (in_capitals(field.name) == "ALL") {
        listing.add_all(field.before);
      } else if (const auto* column = find(columns, field.letter, field.name); column != nullptr || field.letter != 0) {
        listing.add(field, column);
      } else {
        return usage_error("--Format has no field '" + field.name + "'");
      }
    }
    return listing;
  }

  // Finds a column by `letter`, or by `name` if `letter` is 0. Returns null if there is none.
  static const Column<Row>* find(Columns columns, char letter, std::string_view name = {}) {
    const auto wanted = in_capitals(name);
    const auto found = std::find_if(columns.begin(), columns.end(), [&](const auto& column) {
      return letter != 0 ? column.letter == letter : in_capitals(column.name) == wanted;
    });
    return found == columns.end() ? nullptr : &*found;
  }

  const std::vector<const Column<Row>*>& chosen() const { return chosen_; }
  void widen(char letter, std::size_t width) {
    for (auto& field : format_.fields) {
      if (field.letter == letter && field.width > 0) field.width = std::max(field.width, width);
    }
  }

  std::string header() const {
    return format_line(format_, [&](std::size_t field) { return std::string(chosen_[field]->header); });
  }
  std::string line(const Row& row) const {
    return format_line(format_, [&](std::size_t field) { return chosen_[field]->value(row); });
  }

  // The names of the columns that read a row, in the format or in `sort`.
  std::vector<std::string_view> names_read(std::string_view sort) const {
    auto columns = chosen_;
    for (const auto& key : split(sort, ',')) columns.push_back(column_of_key(key));
    std::vector<std::string_view> names;
    for (const auto* column : columns) {
      if (column != nullptr && column->of != nullptr) names.push_back(column->name);
    }
    return names;
  }

  // Returns the indices of the rows in the order of `sort`, the value of --sort, such as "P,-i".
  std::vector<std::size_t> order(const std::vector<Row>& rows, std::string_view sort) const {
    std::vector<std::size_t> lines(rows.size());
    std::iota(lines.begin(), lines.end(), 0);
    const auto keys = split(sort, ',');
    for (auto key = keys.rbegin(); key != keys.rend(); ++key) {
      const auto* column = column_of_key(*key);
      if (column == nullptr) continue;
      std::vector<std::string> values;
      values.reserve(rows.size());
      for (const auto& row : rows) values.push_back(column->value(row));
      sort_lines(lines, *key, values);
    }
    return lines;
  }

 private:
  static constexpr Column<Row> unknown{.letter = 0, .name = {}, .header = "N/A", .of = nullptr, .otherwise = "N/A"};

  explicit Listing(Columns columns) : columns_(columns) {}

  const Column<Row>* column_of_key(const std::string& key) const {
    const auto word = key.substr(std::min(key.find_first_not_of("+-#"), key.size()));
    return find(columns_, word.size() == 1 ? word[0] : '\0', word);
  }

  void add(FormatField field, const Column<Row>* column) {
    format_.fields.push_back(std::move(field));
    chosen_.push_back(column != nullptr ? column : &unknown);
  }

  void add_all(std::string before) {
    for (const char letter : std::string_view("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")) {
      if (const auto* column = find(columns_, letter)) add({.before = std::exchange(before, "|")}, column);
    }
  }

  Columns columns_;
  LineFormat format_;
  std::vector<const Column<Row>*> chosen_;  // the column of each field in format_
};

}  // namespace hansa::client
