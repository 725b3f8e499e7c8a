#include "protocol/billing/things_to_do.hpp"

#include <algorithm>

#include "hansa/types/platform_user.hpp"
#include "messages/finance.hpp"
#include "protocol/billing/finance/due_date.hpp"

namespace hansa::billing {
namespace {

using ThingsToDo = std::vector<SiteProblem>;

// Adds the oldest problems of one kind and counts the rest, so that a year of neglect still fits on a screen.
void add_oldest_bills(ThingsToDo found, ReasonId further, ThingsToDo& all) {
  constexpr std::size_t named_max = 5;
  std::stable_sort(found.begin(), found.end(), [](const auto& a, const auto& b) { return a.since < b.since; });
  if (found.size() > named_max + 1) {
    found[named_max].what = Reason(further, {{"count", found.size() - named_max}});
    found.resize(named_max + 1);
  }
  all.insert(all.end(), found.begin(), found.end());
}

// Warns of overdue and unsigned bills. A bill that only the other site has not signed is reported until it is paid.
void add_open_bills(Now now, const Billing& books, ThingsToDo& all) {
  ThingsToDo overdue, not_signed;
  for (const auto& entry : books.bills.all()) {
    const auto& bill = entry.second;
    const auto& text = bill.text.value;
    const bool is_host = books.lists.is_host(text.list);
    const auto open = rounded_to_cents(rounded_to_cents(text.sum) - sum_of(bill, BillActKind::payment));
    const DueDate due(text);
    const auto about = [&](ReasonId code) {
      return Reason(code, {{"bill", name_of(bill, books.site.crypto)},
                           {"peer", books.lists.peer_of(text.list).value},
                           {"missing", format_money({open, text.list.currency})},
                           {"due", due.text()}});
    };
    if (open > Amount{} && due.has_passed(now.wall))
      overdue.push_back({about(is_host ? ReasonCode::bill_not_received : ReasonCode::bill_overdue), due.end(), true});
    if (signature_of(bill, is_host) == nullptr) {
      not_signed.push_back({about(ReasonCode::bill_to_sign), text.closed, true});
    } else if (text.list.is_at_both_sites() && !open.is_zero() && signature_of(bill, !is_host) == nullptr) {
      not_signed.push_back({about(ReasonCode::bill_awaits_signature), text.closed, true});
    }
  }
  add_oldest_bills(std::move(overdue), ReasonCode::more_bills_overdue, all);
  add_oldest_bills(std::move(not_signed), ReasonCode::more_bills_unsigned, all);
}

void add_held_jobs(const OrderBook& orders, ThingsToDo& all) {
  std::map<SiteName, std::pair<std::size_t, WallTime>> by_host;
  for (const auto& [id, group] : orders.groups()) {
    if (!group.explanation || group.size() == 0) continue;
    for (const auto& line : group.explanation->sites) {
      const auto why = line.reason.within("why").code;
      if (line.part != Part::declined || (why != ReasonCode::credit_limit && why != ReasonCode::platform_credit))
        continue;
      by_host.try_emplace(line.site, 0, group.explanation->at).first->second.first += group.size();
    }
  }
  for (const auto& [host, held] : by_host)
    all.push_back({{ReasonCode::credit_holds_jobs, {{"host", host.value}, {"count", held.first}}}, held.second, true});
}

}  // namespace

void add_things_to_do(Now now, const Billing& books, const OrderBook& orders, const SeparationFrom& separation_from,
                      const Caller& caller, std::vector<SiteProblem>& problems) {
  if (!caller.is_operator && (!caller.reads_only || is_platform_user(caller.user))) return;
  add_open_bills(now, books, problems);
  add_stranded_money(now, books, separation_from, caller, problems);
  add_held_jobs(orders, problems);
  for (const auto& [origin, since] : books.credit.held(now))
    problems.push_back({{ReasonCode::credit_holds_guests, {{"origin", origin.value}}}, since, true});
  if (const auto open = books.budgets.requests().open_of(""); caller.is_operator && !open.empty())
    problems.push_back({{ReasonCode::top_ups_requested, {{"count", open.size()}}}, open.front().at, true});
}

}  // namespace hansa::billing
