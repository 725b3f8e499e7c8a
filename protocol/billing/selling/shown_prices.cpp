#include "protocol/billing/selling/shown_prices.hpp"

#include <algorithm>

#include "hansa/types/platform_user.hpp"
#include "protocol/billing/selling/sale_rules.hpp"

namespace hansa::billing {
namespace {

// The web page sets run_cost_max to the run's selling price, so that limit must be hidden too.
void hide_money(Shared<JobRequest>& request) {
  if (request->home->limits_each_run() && is_platform_user(request->user))
    request.edit().home.edit().run_cost_max = amount_max;
}

void hide_money(JobView& job) {
  job.cost = {};
  hide_money(job.request);
  std::erase_if(job.reason.values, [](const ReasonValue& value) { return value.name == "missing"; });
  if (job.next.find("most") != nullptr || job.next.find("cost") != nullptr) job.next = {};
}

void hide_money(Quote& quote) {
  quote.max_cost.reset();
  for (auto& line : quote.lines) {
    line.price_per_hour = 0;
    line.terms = {};
    line.time_covered.reset();
    line.figures.cost = line.voucher_part = {};
  }
}

void hide_money(SiteList& list) {
  for (auto& site : list.sites) {
    for (auto& pool : site.record.value.pools) pool.price_per_unit_hour = 0;
  }
}

void hide_money_in_answer(ApiAnswer& answer) {
  if (auto* job = std::get_if<JobView>(&answer)) hide_money(*job);
  if (auto* quote = std::get_if<Quote>(&answer)) hide_money(*quote);
  if (auto* sites = std::get_if<SiteList>(&answer)) hide_money(*sites);
  if (auto* submitted = std::get_if<Submitted>(&answer)) hide_money(submitted->request);
  if (auto* why = std::get_if<Why>(&answer)) {
    hide_money(why->job);
    why->note = "null";  // not empty, because an empty note is filled in from the journal
  }
  if (auto* list = std::get_if<JobList>(&answer)) {
    for (auto& job : list->jobs) hide_money(job);
  }
}

void hide_money_in_message(Message& message) {
  if (auto* award = std::get_if<Award>(&message)) {
    for (auto& task : award->tasks) hide_money(task.request);
  }
  if (auto* copies = std::get_if<KeepCopies>(&message)) {
    for (auto& record : copies->records) hide_money(record.request);
  }
}

}  // namespace

// A caller without a user name is the public front page.
void ShownPrices::note(Ticket ticket, const Caller& caller) {
  if (selling_.was_ever_set() && !caller.is_operator && (caller.user.empty() || is_platform_user(caller.user)))
    viewers_[ticket] = {organisation_id_of(caller.user), caller.family_only};
}

void ShownPrices::apply(Effects& out) {
  if (!selling_.was_ever_set()) return;
  for (auto& send : out.send_durable) hide_money_in_message(send.message);
  for (auto& each : out.replies) {
    const auto asked = viewers_.extract(each.ticket);
    if (!asked || !each.reply) continue;
    const auto& viewer = asked.mapped();
    if (auto* list = std::get_if<SiteList>(&*each.reply); list && sells_to(selling_.prices(), viewer.organisation)) {
      for (auto& site : list->sites) show_selling_prices(viewer.organisation, site);
    }
    if (viewer.is_job) hide_money_in_answer(*each.reply);
  }
}

// Pools that the platform does not sell are left out.
void ShownPrices::show_selling_prices(const std::string& organisation, SiteView& site) const {
  auto& record = site.record.value;
  const bool is_foreign = std::ranges::any_of(record.labels, [this](const std::string& label) {
    return label.starts_with(currency_label) &&
           !currencies_match(label.substr(currency_label.size()), site_.options.currency);
  });
  site.record.bytes.clear();
  for (auto& pool : std::exchange(record.pools, {})) {
    const Terms listed{.price = {.amount = amount_of(pool.price_per_unit_hour)}, .model = pool.model};
    if (const auto sold = selling_terms(selling_.prices(), organisation, listed); sold && !is_foreign) {
      pool.price_per_unit_hour = static_cast<double>(sold->price.amount.millionths) / one_million;
      record.pools.push_back(std::move(pool));
    } else {
      std::erase_if(site.pools, [&](const PoolDigest& digest) { return digest.pool == pool.name; });
    }
  }
}

}  // namespace hansa::billing
