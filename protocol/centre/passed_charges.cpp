#include "protocol/centre/passed_charges.hpp"

#include <algorithm>

#include "hansa/types/job_rights.hpp"
#include "protocol/billing/books/pricing.hpp"
#include "protocol/billing/selling/sale_rules.hpp"

namespace hansa {
namespace {

constexpr std::string_view corrected_documents = "centre/corrected/";
// The host's own reason may name the host. This text also tells these lines from those of the centre's operator.
constexpr const char* passed_correction_text = "corrected behind the centre";

PutDocument note_of_correction(const RunKey& run, bool is_open) {
  return {std::string(corrected_documents) + file_name(run), is_open ? "1" : ""};
}

Amount sum_booked(const std::vector<ChargeRow>& lines) {
  Amount sum;
  for (const auto& line : lines) sum += line.booked.amount;
  return sum;
}

}  // namespace

void PassedCharges::restore(Now now, const billing::Documents& documents) {
  for (const auto& [run, passage] : transit_.passages()) {
    if (!passage.owes_charge) continue;
    open_amounts_[passage.origin] += passage.sold->terms.most();
    await_charge(now, passage);
  }
  // A backup has reservations whose passages were dropped. Their hosts say whether a charge can still come.
  for (const auto& [run, reserved] : books_.reservations.all()) {
    if (is_alias(run.job.store) && transit_.find_at_host(run) == nullptr) books_.reservations.give_up(run);
  }
  for (auto at = documents.lower_bound(std::string(corrected_documents));
       at != documents.end() && at->first.starts_with(corrected_documents); ++at) {
    if (const auto run = parse_run_file_name(at->first.substr(corrected_documents.size()))) corrected_.insert(*run);
  }
}

billing::Reservation PassedCharges::reservation_of(const Passage& passage) const {
  return {.run = passage.run_at_host(),
          .host = passage.host,
          .host_key = books_.site.peers.identity_of(passage.host),
          .host_store = passage.host_store,
          .user = passage.user_at_host,
          .agreement = *passage.bought,
          .amount = passage.bought->terms.most()};
}

Agreement PassedCharges::sign(Now now, const Passage& passage, const Terms& terms) const {
  auto reservation = reservation_of(passage);
  reservation.agreement = {.terms = terms, .month = books_.site.month_at(now.wall), .centre_store = books_.site.store};
  reservation.agreement.signature = books_.booking.sign_award(reservation);
  return reservation.agreement;
}

void PassedCharges::opened(Now now, const Passage& passage, Effects& out) {
  if (!passage.owes_charge) return;
  open_amounts_[passage.origin] += passage.sold->terms.most();
  const bool is_new = passage.bought->centre_store == books_.site.store;
  if (is_new || books_.lists.of_run(books_.site.self, passage.run_at_host()).empty())
    books_.reservations.put(reservation_of(passage), out);
  await_charge(now, passage);
}

// A charge usually comes before the run's end. If it has not, the host is asked whether it will (B10).
void PassedCharges::await_charge(Now now, const Passage& passage) {
  const auto run = passage.run_at_host();
  if (books_.reservations.find(run) == nullptr) {
    to_settle_.insert(run);
    next_retry_ = {};
  } else if (passage.is_over()) {
    books_.reservations.give_up(run);
    books_.sync.ask_now(now, passage.host);
  }
}

void PassedCharges::follow(Now now, Effects& out) {
  for (const auto& [run, was_accepted] : transit_.take_ended()) {
    const auto* passage = transit_.find(run);
    if (passage == nullptr || !passage->owes_charge || to_settle_.contains(passage->run_at_host())) continue;
    was_accepted ? await_charge(now, *passage) : books_.reservations.release(passage->run_at_host(), out);
  }
  const auto is_settled = [&](const RunKey& run) {
    const auto* passage = transit_.find_at_host(run);
    return passage == nullptr || !passage->owes_charge || settle(now, *passage, out);
  };
  for (const auto& run : books_.reservations.take_released_aliases()) {
    if (!is_settled(run)) to_settle_.insert(run);
  }
  for (const auto& run : books_.lists.take_corrected_aliases()) {
    if (!pass_corrections_on(now, run, out) && corrected_.insert(run).second)
      out.persist.emplace_back(note_of_correction(run, true));
  }
  if (now.instant < next_retry_) return;
  next_retry_ = now.instant + std::chrono::seconds(2);
  std::erase_if(to_settle_, is_settled);
  std::erase_if(corrected_, [&](const RunKey& run) {
    if (!pass_corrections_on(now, run, out)) return false;
    out.persist.emplace_back(note_of_correction(run, false));
    return true;
  });
}

bool PassedCharges::settle(Now now, const Passage& passage, Effects& out) {
  const auto bought = books_.lists.of_run(books_.site.self, passage.run_at_host());
  const bool is_returned = passage.bought->centre_store != books_.site.store;
  if (!bought.empty() && is_returned && !books_.sync.has_all_lists_of(passage.origin)) return false;
  if (!bought.empty() && books_.lists.of_run(passage.origin, passage.run).empty()) {
    auto line = bought.front().charge.value;
    const auto asked_at_most = billing::allowed_for(line, passage.bought->terms);
    line.written = {};
    line.run = passage.run;
    line.job_name = passage.request->name;
    line.user = person_of(*passage.request);
    line.agreement = *passage.sold;
    line.text.clear();
    if (passage.is_cancelled() && line.cause == ChargeCause::cancelled) {  // the centre bears what its operator ends
      line.cause = ChargeCause::cancelled_at_host;
      line.billed_time = Duration{0};
    }
    line.amount = billing::in_proportion(billing::allowed_for(line, passage.sold->terms), bought.front().booked.amount,
                                         asked_at_most);
    books_.booking.write(now,
                         {.kind = ListKind::shared,
                          .host = books_.site.self,
                          .origin = passage.origin,
                          .host_key = books_.site.crypto.identity(),
                          .origin_key = passage.origin_key,
                          .currency = passage.sold->terms.price.currency},
                         line, out);
  }
  open_amounts_[passage.origin] -= passage.sold->terms.most();
  transit_.settle_charge(now, passage.run, out);
  return true;
}

// A correction may come long after the passage has gone. The run's number and its alias still find the origin's lines.
std::vector<ChargeRow> PassedCharges::lines_sold(const RunKey& run_at_host) const {
  std::set<SiteName> origins;
  for (const auto& [id, record] : books_.lists.all()) {
    if (record.list.kind == ListKind::shared && books_.lists.is_host(record.list)) origins.insert(record.list.origin);
  }
  for (const auto& origin : origins) {
    auto lines = books_.lists.of_job(origin, run_at_host.job);
    std::erase_if(lines, [&](const ChargeRow& line) {
      const auto& run = line.charge.value.run;
      return run.epoch != run_at_host.epoch || pseudonyms_.alias_of(run.job.store) != run_at_host.job.store;
    });
    if (!lines.empty()) return lines;
  }
  return {};
}

// Computes what is due from the stored lines alone, so that it comes out right however often it is called.
bool PassedCharges::pass_corrections_on(Now now, const RunKey& run_at_host, Effects& out) {
  const auto bought = books_.lists.of_run(books_.site.self, run_at_host);
  const auto sold = lines_sold(run_at_host);
  if (bought.empty() || sold.empty() || !books_.sync.has_all_lists_of(sold.front().origin)) return false;
  const auto& charge = sold.front().charge.value;
  const auto most = charge.agreement.terms.most();
  const auto first = bought.front().booked.amount;
  auto due = first.is_zero()
                 ? billing::in_proportion(sum_booked(bought), most, bought.front().charge.value.agreement.terms.most())
                 : billing::in_proportion(sum_booked(bought), charge.amount, first);
  for (const auto& line : sold) {
    if (&line == &sold.front() || line.charge.value.text == passed_correction_text) due -= line.charge.value.amount;
  }
  const auto charged = sum_booked(sold);
  due = std::clamp(charged + due, Amount{}, most) - charged;
  if (!due.is_zero()) {
    books_.booking.write(now, books_.lists.at(charge.id.list).list,
                         billing::correction_of(charge, due, passed_correction_text), out);
  }
  return true;
}

// --- What Billing asks ----------------------------------------------------------------------------------------------

bool PassedCharges::may_be_charged(const SiteName& origin, const RunKey& run) const {
  const auto* passage = transit_.find_from(origin, run);
  return passage != nullptr ? passage->owes_charge : !search_.has_heard_all(opposite(neighbours_.side_of(origin)));
}

// A run that is only awarded is left out, since a restored origin confirms no award of its former store.
std::optional<std::vector<OpenRun>> PassedCharges::open_of_former_stores(const SiteName& origin,
                                                                         const StoreId& current) const {
  if (!search_.has_heard_all(opposite(neighbours_.side_of(origin)))) return std::nullopt;
  std::vector<OpenRun> runs;
  for (const auto& [run, passage] : transit_.passages()) {
    if (passage.origin == origin && passage.owes_charge && passage.state != PassageState::awarded &&
        passage.sold->awarding_store(run) != current)
      runs.push_back({run, person_of(*passage.request), passage.sold});
  }
  return runs;
}

Amount PassedCharges::most_of_open_runs(const SiteName& origin) const {
  const auto found = open_amounts_.find(origin);
  return found == open_amounts_.end() ? Amount{} : found->second;
}

}  // namespace hansa
