#include "src/simulator/replay/summary.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>

#include "src/clients/command/text/amounts.hpp"

namespace hansa::replay {
namespace {

struct Demand {
  std::size_t jobs = 0;
  std::set<std::string> users;
  double accelerator_s = 0, core_s = 0;
};

Json site_summary(const TraceSite& site, const Demand& demand) {
  std::uint64_t nodes = 0, accelerators = 0, cores = 0;
  std::set<std::string> models;
  for (const auto& pool : site.pools) {
    nodes += pool.nodes;
    accelerators += std::uint64_t{pool.nodes} * pool.per_node.accelerators;
    cores += std::uint64_t{pool.nodes} * pool.per_node.cores;
    if (pool.has_accelerators()) models.insert(pool.model);
  }
  return {{"site", site.name},
          {"nodes", nodes},
          {"accelerators", accelerators},
          {"cores", cores},
          {"models", models},
          {"jobs_read", demand.jobs},
          {"users", demand.users.size()},
          {"accelerator_hours", demand.accelerator_s / 3'600},
          {"core_hours", demand.core_s / 3'600}};
}

std::string counted(const Json& count, const char* what) {
  return fmt::format("{} {}{}", count.dump(), what, count == 1 ? "" : "s");
}

}  // namespace

Json summary_of(const Trace& trace) {
  std::vector<Demand> demands(trace.sites.size());
  double span_s = 0;
  for (const auto& job : trace.jobs) {
    auto& demand = demands[job.home];
    ++demand.jobs;
    demand.users.insert(job.user);
    demand.accelerator_s += job.gpus * job.run_s;
    demand.core_s += job.cpus * job.run_s;
    span_s = std::max(span_s, job.submit_s);
  }
  std::size_t users = 0;
  auto sites = Json::array();
  for (std::size_t i = 0; i < demands.size(); ++i) {
    users += demands[i].users.size();
    sites.push_back(site_summary(trace.sites[i], demands[i]));
  }
  return {{"jobs_read", trace.jobs.size()}, {"users", users}, {"span_s", span_s}, {"sites", sites}};
}

std::string summary_sentence(const Json& summary) {
  return fmt::format("Read {} of {}, submitted within {}, and {}:", counted(summary["jobs_read"], "job"),
                     counted(summary["users"], "user"), client::format_span(summary["span_s"]),
                     counted(summary["sites"].size(), "site"));
}

client::Table summary_table(const Json& summary) {
  client::Table table{.header = {"site", "nodes", "accelerators", "cores", "jobs", "users", "accelerator-hours",
                                 "core-hours", "models"}};
  for (const auto& site : summary["sites"]) {
    auto& row = table.rows.emplace_back(1, site["site"].get<std::string>());
    for (const auto* key : {"nodes", "accelerators", "cores", "jobs_read", "users"})
      row.push_back(client::Cell::number(site[key].dump()));
    for (const auto* key : {"accelerator_hours", "core_hours"})
      row.push_back(client::Cell::number(fmt::format("{:.1f}", site[key].get<double>())));
    row.emplace_back(fmt::to_string(fmt::join(site["models"].get<std::vector<std::string>>(), ", ")));
  }
  return table;
}

Notes warnings_of(const Trace& trace) {
  auto notes = trace.notes;
  const auto wanting = std::ranges::count_if(trace.jobs, [](const TraceJob& job) { return job.gpus > 0; });
  const bool has_any = std::ranges::any_of(
      trace.sites, [](const TraceSite& site) { return std::ranges::any_of(site.pools, &Pool::has_accelerators); });
  if (wanting > 0 && !has_any)
    notes.push_back(fmt::format("{} jobs ask for accelerators, but no site has any", wanting));
  if (wanting == 0 && has_any) notes.emplace_back("sites have accelerators, but no job asks for any");
  std::set<std::string> currencies;
  for (const auto& site : trace.sites) currencies.insert(site.config.billing.currency);
  currencies.erase("");
  if (currencies.size() > 1)
    notes.push_back(fmt::format("sites charge in {}; sums add them up without a rate", fmt::join(currencies, " and ")));
  return notes;
}

}  // namespace hansa::replay
