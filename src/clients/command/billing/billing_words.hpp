// What the verbs about money share: choosing a subcommand, and reading and printing amounts and lists.
#pragma once

#include <nlohmann/json.hpp>

#include "hansa/types/money.hpp"
#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/text/listed_period.hpp"
#include "src/clients/command/text/table.hpp"

namespace hansa::client {

struct Subcommand {
  // The usage, such as "add NAME AMOUNT --reference". Brackets mark what may be left out.
  std::string_view form;
  Outcome (*run)(Context& context, const Args& args);
};

// Runs the subcommand that the first word of `args` names; that word must exist. An option that the subcommand's usage
// does not list is refused, because ignoring it could move the wrong money.
Outcome run_subcommand(Context& context, const Args& args, std::string_view verb, std::span<const Subcommand> known);

using IsInPeriod = bool (*)(const ListedPeriod& period, const nlohmann::json& row);
// Reads an answer that has no pages, and keeps only the rows of its `lists` that lie between --since and --until.
Result<nlohmann::json> read_in_period(Daemon& daemon, const Args& args, const std::string& target,
                                      std::initializer_list<const char*> lists, IsInPeriod is_in_period);
// Whether the time between the row's fields "from" and "until" overlaps the period.
bool lasts_into(const ListedPeriod& period, const nlohmann::json& row);

Result<nlohmann::json> post_json(Daemon& daemon, const std::string& target, const nlohmann::ordered_json& body);

Status put_amount(nlohmann::ordered_json& body, const char* field, const std::string& text);
// Splits a list at commas, also those of a Chinese keyboard, and at line ends. A space may follow a comma.
std::vector<std::string> typed_list(std::string text);
// Like typed_list(), but also splits at spaces, except in "ana (token)", which names the holder of a token.
std::vector<std::string> typed_names(std::string text);
std::string names_in(const nlohmann::json& budget, const char* field);
Cell budget_state(const nlohmann::json& budget);
Amount amount_in(const nlohmann::json& object, const char* field);
Cell number_cell(const nlohmann::json& object, const char* field);
// Adds a row with the label and the text, unless the text is empty.
void add_fact(Table& table, const char* label, const std::string& text);
// Prints an empty line and then the table. Prints nothing if the table has no rows.
void print_section(const Table& table, bool coloured);

}  // namespace hansa::client
