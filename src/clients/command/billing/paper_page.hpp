// The parts that a printed bill and a printed statement share. Each is one HTML page that loads and runs nothing.
#pragma once

#include "src/clients/command/billing/billing_words.hpp"

namespace hansa::client {

// Switches the command's language to the one that --language names.
Status choose_paper_language(const Args& args);

// An amount with two decimals.
std::string cents_of(const nlohmann::json& object, const char* field);
// Formats a time in the issuer's time zone, so that both parties print the same page.
std::string paper_moment(const nlohmann::json& object, const char* field, int offset_minutes);
std::string paper_zone(int offset_minutes);
// Describes a charge in one cell: the job, its name and user, and whether it is a correction, late or reclaimable.
std::string paper_job(const nlohmann::json& charge, const char* user_field);

// These functions escape the texts that they put into HTML.
std::string html_tag(const std::string& tag, const std::string& text);
std::string html_row(std::initializer_list<std::string> cells, const char* tag = "td");
// Returns nothing if `text` is empty.
std::string html_fact(const std::string& label, const std::string& text);

// Below, `paper` is the API's object Paper. Arguments named `more…` are HTML already, and are not escaped.
std::string paper_head(const std::string& name, const std::string& title);
std::string paper_party(const std::string& role, const nlohmann::json& party, const std::string& more = "");
// The total with its tax and in Chinese capital numerals, beside where and when to pay; then the sums by pool.
std::string paper_sums(const nlohmann::json& paper, const std::string& more_sums, const std::string& more_payment);
std::string paper_foot(const std::string& note);

// These two put the figures of the printed page into tables for a terminal.
void add_paper_facts(Table& table, const nlohmann::json& paper);
Table paper_pools_table(const nlohmann::json& paper);

std::string statement_page(const nlohmann::json& statement);

}  // namespace hansa::client
