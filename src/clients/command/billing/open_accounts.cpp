#include "src/clients/command/billing/billing_verbs.hpp"
#include "src/clients/command/billing/billing_words.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

std::string with_currency(const nlohmann::json& object, const char* field) {
  return format_money({amount_in(object, field), text_of(object, "currency")});
}

std::vector<std::string> open_accounts_in(const nlohmann::json& answer) {
  std::vector<std::string> lines;
  for (const auto& bill : list_of(answer, "bills")) {
    if (amount_in(bill, "open").is_zero()) continue;
    lines.push_back(tr("{} owes {} {} on the bill {}", text_of(bill, "origin"), text_of(bill, "host"),
                       with_currency(bill, "open"), text_of(bill, "id")));
  }
  for (const auto& list : list_of(answer, "lists")) {
    const auto host = text_of(list, "host"), origin = text_of(list, "origin");
    if (!amount_in(list, "unbilled").is_zero())
      lines.push_back(
          tr("{} owes {} {} for charges without a bill: the host closes it with hansa bill close --until now", origin,
             host, with_currency(list, "unbilled")));
    if (flag_of(list, "differs")) lines.push_back(tr("{} and {} do not have the same charges", origin, host));
  }
  for (const auto& credit : list_of(answer, "credits")) {
    if (amount_in(credit, "live").is_zero()) continue;
    lines.push_back(tr("runs and rented days of {} here may still cost {}", text_of(credit, "origin"),
                       format_money({amount_in(credit, "live"), text_of(answer, "currency")})));
  }
  return lines;
}

void add_open_rentals(const nlohmann::json& answer, std::vector<std::string>& lines) {
  for (const auto& rental : list_of(answer, "rentals")) {
    const bool binds = list_of(rental, "signed_by").size() == 2 && text_of(rental, "state") != "withdrawn";
    if (!binds || flag_of(rental, "is_host") || number_of(rental, "days_charged") >= number_of(rental, "days"))
      continue;
    const auto id = text_of(rental, "id"), price = with_currency(rental, "day_price");
    const bool is_ended = list_of(rental, "end_signed_by").size() == 2;
    lines.push_back(
        is_ended
            ? tr("both sites have ended {}, but its last day is still to be charged, at {}. Once this site has left, "
                 "hansa budget write-off frees that money",
                 id, price)
            : tr("{} has days without a charge, at {} each: they are owed until its host ends it. Once this site has "
                 "left, "
                 "hansa budget write-off frees their money",
                 id, price));
  }
}

}  // namespace

void print_open_accounts(Daemon& daemon) {
  const auto answer = read_json(daemon, "/v1/bills");
  auto lines = answer ? open_accounts_in(*answer) : std::vector<std::string>();
  if (const auto rentals = read_json(daemon, "/v1/rentals")) add_open_rentals(*rentals, lines);
  for (const auto& line : lines) print(line + "\n");
  if (!lines.empty())
    print(tr("without a link, the two owners exchange a bill as a file: hansa bill export, import and sign") + "\n");
}

}  // namespace hansa::client
