// What the verbs about money share: their second words, and amounts as people type and read them.
#pragma once

#include <nlohmann/json.hpp>

#include "hansa/types/money.hpp"
#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/text/listed_period.hpp"
#include "src/clients/command/text/table.hpp"

namespace hansa::client {

struct Subcommand {
  // "add NAME AMOUNT --reference": its word, its arguments, its options. Brackets mark what may be left out.
  std::string_view form;
  Outcome (*run)(Context& context, const Args& args);
};

// Refuses what the form lacks: an option that is read over could move the wrong money. `args` has a word.
Outcome run_subcommand(Context& context, const Args& args, std::string_view verb, std::span<const Subcommand> known);

using IsInPeriod = bool (*)(const ListedPeriod& period, const nlohmann::json& row);
// Reads an answer that comes whole, and keeps those rows of its `lists` that lie between --since and --until.
Result<nlohmann::json> read_in_period(Daemon& daemon, const Args& args, const std::string& target,
                                      std::initializer_list<const char*> lists, IsInPeriod is_in_period);
// For the rows that last "from" one time "until" another.
bool lasts_into(const ListedPeriod& period, const nlohmann::json& row);

Result<nlohmann::json> post_json(Daemon& daemon, const std::string& target, const nlohmann::ordered_json& body);

// Sets the field to the amount that a person typed.
Status put_amount(nlohmann::ordered_json& body, const char* field, const std::string& text);
// Also "ana, mei", and with the commas of a Chinese keyboard.
std::vector<std::string> typed_list(std::string text);
// Spaces separate too, but "ana (token)" is one name.
std::vector<std::string> typed_names(std::string text);
std::string names_in(const nlohmann::json& budget, const char* field);
Cell budget_state(const nlohmann::json& budget);
Amount amount_in(const nlohmann::json& object, const char* field);
Cell number_cell(const nlohmann::json& object, const char* field);
// Without a line for an empty text.
void add_fact(Table& table, const char* label, const std::string& text);
// After an empty line; nothing without rows.
void print_section(const Table& table, bool coloured);

}  // namespace hansa::client
