#include "protocol/billing/stranded_money.hpp"

#include <algorithm>

#include "messages/finance.hpp"
#include "protocol/billing/budgets/budget_rights.hpp"

namespace hansa::billing {
namespace {

// --- As an origin: this site's budgets wait for a host's charges.

struct StrandedAtHost {
  std::map<std::string, Amount> by_budget;
  bool has_live_runs = false;  // a write-off frees their money only after they were given up
};

bool holds_visible_money(const Billing& books, const Caller& caller, const Reservation& reservation) {
  if (reservation.amount.is_zero() && reservation.promised.amount.is_zero()) return false;
  const auto* budget = books.budgets.find(reservation.agreement.budget);
  return budget != nullptr && sees_budget(books.budgets, caller, *budget);
}

std::map<SiteName, StrandedAtHost> stranded_at_hosts(const Billing& books, const SeparationFrom& separation_from,
                                                     const Caller& caller) {
  std::map<SiteName, StrandedAtHost> hosts;
  for (const auto& [run, each] : books.reservations.all()) {
    if (each.host.empty() || each.host == books.site.self) continue;
    const bool is_given_up = books.reservations.is_given_up(each);
    // Another site may have the host's name by now.
    const bool is_gone = is_given_up && books.site.peers.identity_of(each.host) != each.host_key;
    if (!is_gone && separation_from(each.host) == Separation::none) continue;
    if (!holds_visible_money(books, caller, each)) continue;
    auto& stranded = hosts[each.host];
    stranded.by_budget[each.agreement.budget] += each.amount;
    stranded.has_live_runs = stranded.has_live_runs || !is_given_up;
  }
  return hosts;
}

// Names only the first ten budgets, to keep the commands short. The others appear once those are settled.
Reason advice_to_origin(const Billing& books, const SiteName& host, const StrandedAtHost& stranded,
                        Separation separation) {
  constexpr std::size_t budgets_named_max = 10;
  std::string amounts;
  std::string step;
  if (stranded.has_live_runs)
    step = "hansa site forget " + host.value + (separation == Separation::unlinked ? " --even-if-alive" : "");
  std::size_t named = 0;
  for (const auto& [budget, amount] : stranded.by_budget) {
    if (++named > budgets_named_max) break;
    amounts.append(amounts.empty() ? "" : ", ").append(budget).append(": ");
    amounts.append(format_money({amount, books.budgets.currency_of(budget)}));
    step.append(step.empty() ? "" : " && ").append("hansa budget write-off ").append(budget);
  }
  const bool is_peer = !books.site.peers.identity_of(host).is_zero() && separation != Separation::none;
  return {is_peer ? ReasonCode::set_aside_at_silent_host : ReasonCode::set_aside_at_former_host,
          {{"host", host.value}, {"amounts", amounts}, {"step", step}}};
}

// --- As a host: an origin's budgets wait for this site's charges. The award says the most that each run can cost.

using MostByOrigin = std::map<std::pair<SiteName, std::string>, Amount>;  // by origin and currency

void add_set_aside_for(const SiteName& origin, const Agreement& agreement, MostByOrigin& sums) {
  const auto most = agreement.terms.most();
  if (!agreement.budget.empty() && !most.is_zero()) sums[{origin, agreement.terms.price.currency}] += most;
}

// Adds the runs whose charges have not reached their origin. Billed ones are left out: the bill has its own warning.
void add_undelivered_charges(const Billing& books, const SeparationFrom& separation_from, MostByOrigin& sums) {
  constexpr std::size_t charges_read_max = 10'000;
  for (const auto& [id, record] : books.lists.all()) {
    const auto& list = record.list;
    if (list.kind != ListKind::shared || !books.lists.is_host(list)) continue;
    const auto settled = std::max(record.acknowledged, books.bills.totals(id).last);
    if (settled >= record.count || separation_from(list.origin) == Separation::none) continue;
    for (const auto& row : books.lists.range({id, settled + 1}, charges_read_max)) {
      if (row.charge.value.is_of_a_run()) add_set_aside_for(list.origin, row.charge.value.agreement, sums);
    }
  }
}

// Adds the uncharged runs of origins that this site has banned. For other origins, the operator here could do nothing.
void add_guests_of_banned_sites(const Billing& books, const SeparationFrom& separation_from, MostByOrigin& sums) {
  const auto is_banned = [&](const auto& live) { return separation_from(live.first) == Separation::banned_here; };
  if (std::ranges::none_of(books.metering.live(), is_banned)) return;
  for (const auto& [key, run] : books.host.runs()) {
    if (books.metering.is_open(key) && separation_from(run.record.origin) == Separation::banned_here)
      add_set_aside_for(run.record.origin, *run.record.agreement, sums);
  }
}

}  // namespace

void add_stranded_money(Now now, const Billing& books, const SeparationFrom& separation_from, const Caller& caller,
                        std::vector<SiteProblem>& problems) {
  if (!books.site.peers.all()) return;
  for (const auto& [host, stranded] : stranded_at_hosts(books, separation_from, caller))
    problems.push_back({advice_to_origin(books, host, stranded, separation_from(host)), now.wall, true});
  MostByOrigin sums;
  add_undelivered_charges(books, separation_from, sums);
  add_guests_of_banned_sites(books, separation_from, sums);
  for (const auto& [whose, most] : sums) {
    const auto& [origin, currency] = whose;
    const bool is_banned = separation_from(origin) == Separation::banned_here;
    const Reason advice(is_banned ? ReasonCode::set_aside_by_banned_origin : ReasonCode::set_aside_by_silent_origin,
                        {{"origin", origin.value}, {"most", format_money({most, currency})}});
    problems.push_back({advice, now.wall, true});
  }
}

}  // namespace hansa::billing
