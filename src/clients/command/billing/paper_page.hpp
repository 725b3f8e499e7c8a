// The parts that a printed bill and a printed statement share. Each is one HTML page that loads and runs nothing.
#pragma once

#include "src/clients/command/billing/billing_words.hpp"

namespace hansa::client {

// Takes up --language.
Status choose_paper_language(const Args& args);

// An amount with two decimals.
std::string cents_of(const nlohmann::json& object, const char* field);
// In the issuer's time zone, so that both parties print the same page.
std::string paper_moment(const nlohmann::json& object, const char* field, int offset_minutes);
std::string paper_zone(int offset_minutes);
// The job, its name and user, and what is special about the charge.
std::string paper_job(const nlohmann::json& charge, const char* user_field);

// --- HTML. Texts are escaped.
std::string html_tag(const std::string& tag, const std::string& text);
std::string html_row(std::initializer_list<std::string> cells, const char* tag = "td");
// Nothing for an empty text.
std::string html_fact(const std::string& label, const std::string& text);

// --- `paper` is the API's Paper. `more` is HTML.
std::string paper_head(const std::string& name, const std::string& title);
std::string paper_party(const std::string& role, const nlohmann::json& party, const std::string& more = "");
// The total with its tax and in capitals, beside where and when to pay; then the sums by pool.
std::string paper_sums(const nlohmann::json& paper, const std::string& more_sums, const std::string& more_payment);
std::string paper_foot(const std::string& note);

// For a terminal.
void add_paper_facts(Table& table, const nlohmann::json& paper);
Table paper_pools_table(const nlohmann::json& paper);

// statement_page.cpp
std::string statement_page(const nlohmann::json& statement);

}  // namespace hansa::client
