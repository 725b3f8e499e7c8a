#include "src/simulator/replay/accounts.hpp"

#include <fmt/format.h>
#include <algorithm>

#include "src/clients/command/text/amounts.hpp"

namespace hansa::replay {
namespace {

struct JobSum {
  double jobs = 0, ran = 0, wait_s = 0, wait_s_max = 0, run_s = 0, unit_hours = 0;
  double cost = 0, kwh = 0, co2_kg = 0, deadlines = 0, deadlines_met = 0;

  void add(const TraceJob& job, const Fate& fate) {
    ++jobs;
    deadlines += fate.has_deadline_promised;
    deadlines_met += fate.has_deadline_promised && fate.ends_within(job.deadline_s);
    if (!fate.ran()) return;
    ++ran;
    wait_s += fate.wait_s();
    wait_s_max = std::max(wait_s_max, fate.wait_s());
    run_s += fate.run_s;
    for (const auto& part : fate.runs()) add_use(job, part);
  }
  void add_use(const TraceJob& job, const JobPart& part) {
    unit_hours += (job.gpus > 0 ? job.gpus : std::max(1.0, job.cpus)) * job.run_s * part.share_done / 3'600;
    cost += part.cost;
    kwh += part.energy.kwh;
    co2_kg += part.energy.co2_kg;
  }
};

struct SiteSums {
  JobSum own, hosted;  // the jobs of the site's users, and the jobs that ran at the site
  double earned = 0, paid = 0, bytes_received = 0;
};

class Accounts {
 public:
  Accounts(const Trace& trace, const std::vector<Replayed>& runs, Mode mode)
      : trace_(trace),
        repeats_(static_cast<double>(runs.size())),
        has_files_(mode != Mode::central && (trace.has_files() || trace.lends())),
        sites_(trace.sites.size()) {
    for (const auto& run : runs) add(run);
  }

  Json json() const {
    double bytes = 0;
    for (const auto& site : sites_) bytes += site.bytes_received;
    return {{"cost", money(all_.cost)},    {"kwh", kwh(all_)},           {"co2_kg", co2_kg(all_)},
            {"transferred_gb", gb(bytes)}, {"deadlines_met", met(all_)}, {"by_site", by_site()},
            {"by_wish", by_wish()},        {"by_user", by_user()}};
  }

 private:
  void add(const Replayed& run);
  Json by_site() const;
  Json by_wish() const;
  Json by_user() const;
  Json with_jobs(Json names, const JobSum& sum) const;

  Json mean_if(bool is_known, double sum) const { return is_known ? Json(sum / repeats_) : Json(); }
  Json money(double sum) const { return mean_if(all_.cost > 0, sum); }
  Json kwh(const JobSum& sum) const { return mean_if(all_.kwh > 0, sum.kwh); }
  Json co2_kg(const JobSum& sum) const { return mean_if(knows_co2_, sum.co2_kg); }
  Json gb(double bytes) const { return mean_if(has_files_, bytes / (1 << 30)); }
  static Json met(const JobSum& sum) { return sum.deadlines > 0 ? Json(sum.deadlines_met / sum.deadlines) : Json(); }

  const Trace& trace_;
  double repeats_;
  bool has_files_;
  bool knows_co2_ = false;
  JobSum all_;
  std::vector<SiteSums> sites_;
  std::map<Wish, JobSum> wishes_;
  std::map<std::pair<std::size_t, std::string>, JobSum> users_;
};

void Accounts::add(const Replayed& run) {
  for (std::size_t i = 0; i < trace_.jobs.size(); ++i) {
    const auto& job = trace_.jobs[i];
    const auto& fate = run.fates[i];
    for (auto* sum :
         {&all_, &sites_[job.home].own, &wishes_[job.wish.value_or(Wish::fastest)], &users_[{job.home, job.user}]})
      sum->add(job, fate);
    if (!fate.ran()) continue;
    knows_co2_ |= fate.energy.knows_co2;
    ++sites_[fate.host].hosted.ran;
    for (const auto& part : fate.runs()) {
      sites_[part.host].hosted.add_use(job, part);
      if (part.host == job.home) continue;
      sites_[part.host].earned += part.cost;
      sites_[job.home].paid += part.cost;
    }
  }
  for (std::size_t i = 0; i < sites_.size(); ++i) sites_[i].bytes_received += run.bytes_received[i];
}

Json Accounts::with_jobs(Json names, const JobSum& sum) const {
  names.update(Json{{"jobs_run", sum.ran / repeats_},
                    {"jobs_not_run", (sum.jobs - sum.ran) / repeats_},
                    {"wait_mean_s", part_of(sum.wait_s, sum.ran)},
                    {"wait_max_s", sum.wait_s_max},
                    {"cost", money(sum.cost)}});
  return names;
}

Json Accounts::by_site() const {
  auto list = Json::array();
  for (std::size_t i = 0; i < sites_.size(); ++i) {
    const auto& site = sites_[i];
    list.push_back(with_jobs({{"site", trace_.sites[i].name}, {"region", trace_.sites[i].region}}, site.own));
    list.back().update(Json{{"hosted_jobs", site.hosted.ran / repeats_},
                            {"hosted_unit_hours", site.hosted.unit_hours / repeats_},
                            {"earned", money(site.earned)},
                            {"paid", money(site.paid)},
                            {"kwh", kwh(site.hosted)},
                            {"co2_kg", co2_kg(site.hosted)},
                            {"received_gb", gb(site.bytes_received)}});
  }
  return list;
}

Json Accounts::by_wish() const {
  auto list = Json::array();
  for (const auto& [wish, sum] : wishes_) {
    list.push_back(with_jobs(Json::object({{"wish", wish_words[static_cast<int>(wish)]}}), sum));
    list.back().update(
        Json{{"run_mean_s", part_of(sum.run_s, sum.ran)},
             {"unit_hours", sum.unit_hours / repeats_},
             {"cost_per_unit_hour", money(repeats_ * part_of(sum.cost, sum.unit_hours))},
             {"kwh", kwh(sum)},
             {"co2_kg", co2_kg(sum)},
             {"co2_kg_per_unit_hour", mean_if(knows_co2_, repeats_ * part_of(sum.co2_kg, sum.unit_hours))},
             {"deadlines_promised", sum.deadlines / repeats_},
             {"deadlines_met", met(sum)}});
  }
  return list;
}

Json Accounts::by_user() const {
  auto list = Json::array();
  for (const auto& [user, sum] : users_)
    list.push_back(with_jobs({{"site", trace_.sites[user.first].name}, {"user", user.second}}, sum));
  return list;
}

struct AccountColumn {
  const char* title;
  const char* key;
  int digits = 0;  // decimals to print; if negative, the value is printed as a duration
  bool is_of_isolated = false;
  double scale = 1;
};

client::Cell account_cell(const Json& value, const AccountColumn& column) {
  if (value.is_string()) return value.get<std::string>();
  if (value.is_null()) return client::Cell::number("-");
  return client::Cell::number(column.digits < 0
                                  ? client::format_span(value)
                                  : fmt::format("{:.{}f}", column.scale * value.get<double>(), column.digits));
}

// `rows` and `isolated` must list the same sites, wishes or users in the same order. Empty columns are left out.
client::Table account_table(const Json& rows, const Json* isolated, const std::vector<AccountColumn>& columns) {
  client::Table table;
  table.rows.resize(rows.size());
  for (const auto& column : columns) {
    const auto* from = column.is_of_isolated ? isolated : &rows;
    const auto is_unknown = [&](const Json& row) { return row[column.key].is_null(); };
    if (from == nullptr || std::all_of(from->begin(), from->end(), is_unknown)) continue;
    table.header.emplace_back(column.title);
    for (std::size_t i = 0; i < rows.size(); ++i) table.rows[i].push_back(account_cell((*from)[i][column.key], column));
  }
  return table;
}

client::Table longest_waiting(const client::Table& all, const Json& users, std::size_t users_max) {
  std::multimap<double, std::size_t, std::greater<>> by_wait;
  for (std::size_t i = 0; i < users.size(); ++i) by_wait.emplace(users[i]["wait_mean_s"].get<double>(), i);
  client::Table table{.header = all.header};
  for (const auto& [wait_s, i] : by_wait) {
    if (table.rows.size() < users_max) table.rows.push_back(all.rows[i]);
  }
  return table;
}

}  // namespace

Json accounts_of(const Trace& trace, const std::vector<Replayed>& runs, Mode mode) {
  return Accounts(trace, runs, mode).json();
}

std::vector<std::pair<std::string, client::Table>> tables_of_accounts(const Json& shown, const Json& isolated,
                                                                      std::size_t users_max) {
  const auto table = [&](const char* list, const std::vector<AccountColumn>& columns) {
    return account_table(shown[list], &shown == &isolated ? nullptr : &isolated[list], columns);
  };
  std::vector<std::pair<std::string, client::Table>> tables;
  if (!shown["cost"].is_null() || !shown["kwh"].is_null() || !shown["transferred_gb"].is_null())
    tables.emplace_back("What each site earned from guests and paid to hosts",
                        table("by_site", {{"site", "site"},
                                          {"jobs run there", "hosted_jobs"},
                                          {"earned", "earned", 2},
                                          {"paid", "paid", 2},
                                          {"its users' cost", "cost", 2},
                                          {"isolated", "cost", 2, true},
                                          {"est. kWh", "kwh", 1},
                                          {"est. kg CO2", "co2_kg", 1},
                                          {"GiB in", "received_gb", 1}}));
  if (shown.contains("lending"))
    tables.emplace_back("What lending earned each owner, and what it added to the waits of its users' firm jobs",
                        account_table(shown["lending"]["by_site"], nullptr,
                                      {{"site", "site"},
                                       {"unit-hours lent", "lent_unit_hours"},
                                       {"runs taken back", "reclaims"},
                                       {"earned", "earned", 2},
                                       {"mean wait", "own_wait_mean_s", -1},
                                       {"without lending", "own_wait_without_s", -1},
                                       {"added, s", "own_wait_added_s"}}));
  if (shown["by_wish"].size() > 1 || shown["by_wish"][0]["wish"] != "fastest")
    tables.emplace_back("What each wish cost in money, time and CO2",
                        table("by_wish", {{"wish", "wish"},
                                          {"jobs", "jobs_run"},
                                          {"mean wait", "wait_mean_s", -1},
                                          {"mean run", "run_mean_s", -1},
                                          {"cost", "cost", 2},
                                          {"a unit-hour", "cost_per_unit_hour", 2},
                                          {"est. kg CO2", "co2_kg", 1},
                                          {"a unit-hour", "co2_kg_per_unit_hour", 3},
                                          {"deadlines met, %", "deadlines_met", 2, false, 100}}));
  const auto users = table("by_user", {{"user", "user"},
                                       {"site", "site"},
                                       {"jobs", "jobs_run"},
                                       {"mean wait", "wait_mean_s", -1},
                                       {"isolated", "wait_mean_s", -1, true},
                                       {"longest wait", "wait_max_s", -1},
                                       {"cost", "cost", 2}});
  tables.emplace_back(users.rows.size() > users_max
                          ? fmt::format("The {} of {} users who waited longest", users_max, users.rows.size())
                          : "Which user waited how long",
                      longest_waiting(users, shown["by_user"], users_max));
  return tables;
}

}  // namespace hansa::replay
