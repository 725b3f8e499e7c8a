#include "src/clients/command/text/offer_text.hpp"

#include <algorithm>
#include <cstdio>

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {

static std::string estimate_text(double number) {
  char text[400];
  std::snprintf(text, sizeof text, number >= 100 ? "%.0f" : number >= 0.001 || number == 0 ? "%.3g" : "%.6f", number);
  return text;
}

bool has_energy(const nlohmann::json& rows) {
  return std::any_of(rows.begin(), rows.end(), [](const auto& row) { return number_of(row, "estimated_kwh") > 0; });
}

void add_energy_columns(Table& table, const nlohmann::json& rows, std::size_t behind) {
  const auto before_last = static_cast<std::ptrdiff_t>(behind);
  if (!table.header.empty()) table.header.insert(table.header.end() - before_last, {N_("EST. KWH"), N_("EST. CO2 KG")});
  for (std::size_t i = 0; i < table.rows.size(); ++i) {
    auto& cells = table.rows[i];
    for (const auto* field : {"estimated_kwh", "estimated_co2_kg"}) {
      const auto number = number_of(rows[i], field, -1);
      cells.insert(cells.end() - before_last, Cell::number(number < 0 ? "-" : estimate_text(number)));
    }
  }
}

// Unlike format_span(), this never rounds, because the times are terms of a contract.
static std::string agreed_span(double seconds) {
  const auto whole = static_cast<std::int64_t>(std::clamp(seconds, 0.0, 1e15));
  if (whole == 0 || whole % 60 != 0) return std::to_string(whole) + "s";
  return whole % 3'600 != 0 ? std::to_string(whole / 60) + "m" : std::to_string(whole / 3'600) + "h";
}

std::string loan_text(const nlohmann::json& terms) {
  const auto loan = object_of(terms, "reclaimable");
  if (loan.empty()) return {};
  return tr("notice {}, least run {}", agreed_span(number_of(loan, "notice_s")),
            agreed_span(number_of(loan, "least_run_s")));
}

std::string offer_remark(const nlohmann::json& offer) {
  std::string text;
  const auto add = [&](const std::string& part) { text += (text.empty() ? "" : ", ") + part; };
  if (offer.contains("reclaimable")) add(tr("reclaimable: {}", loan_text(offer)));
  if (flag_of(offer, "deferred")) add(tr("a later hour"));
  if (const auto speed = number_of(offer, "speed", 1); speed > 1) add(tr("{} times as fast", estimate_text(speed)));
  if (flag_of(offer, "late")) add(tr("may miss the deadline"));
  if (flag_of(offer, "unreliable")) add(tr("the site has broken promises"));
  return text;
}

}  // namespace hansa::client
