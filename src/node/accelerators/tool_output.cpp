#include "src/node/accelerators/tool_output.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <sstream>

#include "hansa/types/letter_case.hpp"
#include "src/base/text/pattern.hpp"
#include "src/base/text/split.hpp"

namespace hansa {
namespace {

using Cells = std::vector<std::string>;

Cells cells_of(const std::string& text, char separator) {
  Cells cells;
  std::istringstream in(text);
  for (std::string cell; std::getline(in, cell, separator);) cells.emplace_back(trimmed(cell));
  return cells;
}

std::int32_t figure_in(const std::string& text) {
  std::int32_t figure = not_measured;
  std::from_chars(text.data(), text.data() + text.size(), figure);
  return std::max(figure, not_measured);
}

void set_memory(Card& card, const std::string& used, const std::string& total) {
  card.use.memory_mib = figure_in(used);
  if (figure_in(total) > 0) card.memory_mib = static_cast<std::uint64_t>(figure_in(total));
}

// Marks all cards as lost. The caller then overwrites the fault of each card that the tool's output describes.
void take_for_lost(Cards& cards) {
  for (auto& card : cards) {
    card.fault = CardFault::lost;
    card.use = {};
  }
}

// What a healthy card prints for a field that it lacks, or that the caller may not read.
bool is_left_blank(const std::string& cell) {
  const auto text = in_lower_case(cell);
  const auto has = [&](std::string_view words) { return text.contains(words); };
  return text.empty() || text == "na" || text == "-" || has("n/a") || has("not supported") || has("not available") ||
         has("permission") || has("deprecated") || has("function not found");
}

bool is_value(const std::string& cell) {
  return !is_left_blank(cell) && !is_error_of_tool(cell);
}

// Whether a row of nvidia-smi shows a working card. An error in the load column alone says nothing about its health.
bool nvidia_card_answers(const Cells& row) {
  constexpr std::size_t total = 1, load = 3, state = 6, name = 7;
  for (std::size_t column = total; column <= name; ++column) {
    if (column != load && is_error_of_tool(row[column])) return false;
  }
  return is_value(row[name]) || is_value(row[state]);
}

void read_nvidia_row(const Cells& row, Card& card) {
  const auto says = [&](std::string_view words) {
    return std::ranges::any_of(row, [&](const auto& cell) { return cell.contains(words); });
  };
  set_memory(card, row[2], row[1]);
  card.use.load_percent = figure_in(row[3]);
  if (is_value(row[7])) card.product = row[7];
  card.fault = figure_in(row[5]) > 0 || says("requires reset")    ? CardFault::errors
               : says("GPU is lost") || !nvidia_card_answers(row) ? CardFault::lost
               : row[4] == "Enabled"                              ? CardFault::divided
                                                                  : CardFault::none;
}

// A chip has two rows:  | 0  910B3 | OK           | 97.5  41  0 / 0         |
//                       | 0        | 0000:C1:00.0 | 0  0 / 0   3379 / 65536 |
// Where a card has several chips, the second row's first cell also has the number of the chip's device.
bool read_npu_rows(const Cells& first, const Cells& second, Cards& cards) {
  if (first.size() < 4 || second.size() < 4 || bus_address_in(second[2]).empty()) return false;
  const auto names = entries_of(first[1]), chip = entries_of(second[1]), figures = find_matches("[^ /]+", second[3], 0);
  if (names.size() < 2 || chip.empty() || figures.size() < 3) return false;
  const auto card = std::ranges::find(cards, "davinci" + (chip.size() > 1 ? chip[1] : names[0]), &Card::id);
  if (card == cards.end()) return true;
  if (is_value(names[1])) card->product = names[1];
  card->use.load_percent = figure_in(figures[0]);
  set_memory(*card, figures[figures.size() - 2], figures.back());
  const auto health = in_lower_case(first[2]);
  const bool answers = !is_error_of_tool(names[1]) &&
                       (health == "ok" || health == "warning" || (is_left_blank(health) && is_value(names[1])));
  card->fault = health == "alarm" || health == "critical" ? CardFault::errors
                : answers                                 ? CardFault::none
                                                          : CardFault::lost;
  return true;
}

// Parses cnmon's indented output. Keys are paths such as "Card 3/Health State/Device", since names repeat in sections.
std::map<std::string, std::string> cnmon_values(const std::string& text) {
  std::map<std::string, std::string> values;
  std::vector<std::pair<std::size_t, std::string>> sections;  // with their indents
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const auto indent = line.find_first_not_of(" \t\r"), colon = line.find(':');
    if (indent == std::string::npos || indent > 16 || line.size() > 200) continue;
    while (!sections.empty() && sections.back().first >= indent) sections.pop_back();
    const auto key =
        (sections.empty() ? "" : sections.back().second + "/") + std::string(trimmed(line.substr(0, colon)));
    values.emplace(key, colon == std::string::npos ? "" : trimmed(line.substr(colon + 1)));
    sections.emplace_back(indent, key);
  }
  return values;
}

}  // namespace

bool read_nvidia_smi(const std::string& text, Cards& cards, bool& is_cut_short) {
  constexpr std::size_t columns = 8;
  auto read = cards;
  take_for_lost(read);
  bool has_rows = false;
  std::vector<std::string> named_lost;
  for (const auto& line : cells_of(text, '\n')) {
    const auto row = cells_of(line, ',');
    const auto bus = bus_address_in(line);
    if (line.starts_with("Unable to determine the device handle")) named_lost.push_back(bus);
    if (row.size() < columns || bus.empty() || bus_address_in(row[0]) != bus) continue;
    has_rows = true;
    if (const auto card = std::ranges::find(read, bus, &Card::bus); card != read.end()) read_nvidia_row(row, *card);
  }
  const bool has_no_driver =
      !find_matches("version mismatch|couldn't communicate with|No devices were found", text, 0).empty();
  is_cut_short = !has_rows && !named_lost.empty();
  for (std::size_t i = 0; i < cards.size(); ++i) {
    const bool is_described = (has_rows && !cards[i].bus.empty()) || std::ranges::count(named_lost, cards[i].bus) > 0;
    if (is_described || has_no_driver) cards[i] = read[i];
  }
  return has_rows || has_no_driver || is_cut_short;
}

bool read_npu_smi(const std::string& text, Cards& cards) {
  auto read = cards;
  take_for_lost(read);
  bool has_rows = false;
  Cells before;
  for (const auto& line : cells_of(text, '\n')) {
    auto row = cells_of(line, '|');
    has_rows = read_npu_rows(before, row, read) || has_rows;
    before = std::move(row);
  }
  if (has_rows) cards = std::move(read);
  return has_rows;
}

// cnmon's words for bad health are not published, so every value but "Good" or a blank counts as a fault.
bool read_cnmon(const std::string& text, Cards& cards) {
  auto values = cnmon_values(text);
  if (std::ranges::none_of(values, [](const auto& each) { return each.first.ends_with("/Product Name"); }))
    return false;
  take_for_lost(cards);
  for (auto& card : cards) {
    const auto section = "Card " + card.id.substr(card.id.find_last_not_of("0123456789") + 1) + "/";
    if (!values.contains(section + "Product Name")) continue;
    const auto& name = values[section + "Product Name"];
    if (is_value(name)) card.product = name;
    card.use.load_percent = figure_in(values[section + "Utilization/MLU Average"]);
    set_memory(card, values[section + "Physical Memory Usage/Used"], values[section + "Physical Memory Usage/Total"]);
    const auto& health = values[section + "Health State/Device"];
    const bool answers = !is_error_of_tool(name) && !is_error_of_tool(values[section + "Health State/Driver"]) &&
                         (is_value(name) || is_value(health));
    card.fault = !answers                                    ? CardFault::lost
                 : health == "Good" || is_left_blank(health) ? CardFault::none
                                                             : CardFault::errors;
  }
  return true;
}

// nvidia-smi prints its errors in brackets, so any bracketed text counts, even an error that is not listed here.
bool is_error_of_tool(const std::string& cell) {
  const auto text = in_lower_case(cell);
  const auto has = [&](std::string_view word) { return text.contains(word); };
  return !is_left_blank(cell) &&
         (text.starts_with('[') || text.starts_with("err") || has("error") || has("unknown") || has("fail"));
}

std::string value_after(std::string_view name, const std::string& text) {
  for (const auto& line : cells_of(text, '\n')) {
    if (line.starts_with(name)) return std::string(trimmed(line.substr(name.size())));
  }
  return {};
}

std::string bus_address_in(const std::string& text) {
  const auto found = find_matches("[0-9a-f]{4}:[0-9a-f]{2}:[0-9a-f]{2}\\.[0-7]", text, 0);
  return found.empty() ? "" : in_lower_case(found.front());
}

}  // namespace hansa
