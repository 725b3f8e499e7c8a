#include "src/simulator/replay/scenario.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/clients/command/http/logins.hpp"
#include "src/scheduling/policy/matching.hpp"
#include "src/simulator/replay/assumptions.hpp"
#include "src/simulator/replay/readers.hpp"
#include "src/site/config/policy_file.hpp"

namespace hansa::replay {
namespace {

Reason without_place(const Reason& mistake) {
  const auto why = mistake.within("why");
  return why.empty() ? mistake : why;
}

constexpr const char* nameless_site = "home";

template <class T>
T or_throw(Result<T> result) {
  if (!result) throw BadInput(result.error().text);
  return std::move(*result);
}

// Returns each value of an option, given as [SITE=]VALUE, as a pair of site and value. An empty site means all sites.
std::vector<std::pair<std::string, std::string>> by_site(const client::Args& args, std::string_view option,
                                                         char mark = '=') {
  std::vector<std::pair<std::string, std::string>> values;
  for (const auto& [name, value] : args.given) {
    if (name != option) continue;
    const auto at = value.find_first_of("=:/");
    std::error_code error;
    const bool has_site = at != std::string::npos && value[at] == mark && !std::filesystem::exists(value, error);
    values.emplace_back(has_site ? value.substr(0, at) : "", has_site ? value.substr(at + 1) : value);
  }
  return values;
}

TextFile live_sites() {
  client::Daemon daemon(or_throw(client::chosen_daemon()));
  const auto reply = daemon.ask({.target = "/v1/sites"});
  if (!reply) throw BadInput(tr("{}; or name the sites with --capacity FILE", reply.error().text));
  return {"the federation", reply->body};
}

void configure(const client::Args& args, TraceSite& site) {
  const auto as_toml = [](const std::string& value) {
    return nlohmann::json::accept(value) ? value : "'" + value + "'";
  };
  auto keys = site.settings;
  keys["site"] = "'simulated'";
  if (const auto order = args.last("order")) keys["placement.order"] = as_toml(*order);
  for (const auto& [name, setting] : by_site(args, "set", ':')) {
    const auto equals = setting.find('=');
    if (equals == std::string::npos)
      throw BadInput(tr("--set {}: write KEY=VALUE, as in placement.fan_out=4", setting));
    if (name.empty() || name == site.name) keys[setting.substr(0, equals)] = as_toml(setting.substr(equals + 1));
  }
  std::string toml;
  for (const auto& [key, value] : keys) toml += fmt::format("{} = {}\n", key, value);
  const auto config =
      parse_config(toml + "[[pool]]\nname = 'any'\nnodes = 1\ncpus = 1\nmemory_gb = 1\n", "/hansad.toml");
  if (!config) throw BadInput(to_local_text(without_place(reason_of(config.error()))));
  site.config = *config;
  if (!site.config.region.empty()) site.region = site.config.region;
  TextFile policy{"the policy of " + site.name, site.policy_text};
  for (const auto& [name, path] : by_site(args, "policy")) {
    if (name.empty() || name == site.name) policy = read_text_file(path, FileOf::policy);
  }
  site.rules = or_throw(parse_policy(policy.text, policy.name, site.config.billing.utc_offset_minutes));
  site.policy = make_policy(site.rules);
}

void add_jobs(Trace& trace, const std::string& site, const std::string& path, std::string& method) {
  const auto before = trace.jobs.size();
  std::vector<std::string> strangers;
  for (auto& job : read_jobs(read_text_file(path, FileOf::jobs), trace.notes)) {
    job.home = site_called(trace.sites, site.empty() ? job.site : site);
    if (job.home == trace.sites.size()) job.home = site_called(trace.sites, nameless_site);
    if (job.home == trace.sites.size() && job.site.empty()) job.home = 0;
    job.home < trace.sites.size() ? trace.jobs.push_back(std::move(job)) : strangers.push_back(job.site);
  }
  if (trace.jobs.size() == before)
    throw BadInput(tr("{}: no capacity is known of its site '{}': add it, or write --jobs SITE={}", path,
                      strangers.front(), path));
  if (strangers.empty()) return;
  const auto left_out = fmt::format("{} jobs of sites without a capacity, such as '{}', are left out", strangers.size(),
                                    strangers.front());
  method += " " + left_out + ".";
  trace.notes.push_back(path + ": " + left_out);
}

std::string sites_text(const Trace& trace) {
  std::string names;
  for (std::size_t i = 0; i < std::min<std::size_t>(trace.sites.size(), 8); ++i) names += ", " + trace.sites[i].name;
  return names.substr(2) + (trace.sites.size() > 8 ? ", …" : "");
}

// If the file extends another scenario, that one is read first, so that this file can override it.
void add_scenario(Trace& trace, const std::filesystem::path& path, int depth = 0) {
  if (depth > 8) throw BadInput(tr("{}: scenarios extend each other more than 8 times", path.string()));
  const auto file = read_text_file(path, FileOf::sites);
  Trace alone;
  if (const auto base = read_scenario(file, alone); !base.empty())
    add_scenario(trace, path.parent_path() / base, depth + 1);
  read_scenario(file, trace);
}

void add_sites(Trace& trace, const client::Args& args) {
  if (!args.has("capacity")) read_sites(live_sites(), "", trace);
  for (const auto& [site, path] : by_site(args, "capacity")) {
    if (in_lower_case(path).ends_with(".toml")) {
      add_scenario(trace, path);
    } else {
      read_sites(path == "live" ? live_sites() : read_text_file(path, FileOf::sites),
                 site.empty() ? nameless_site : site, trace);
    }
  }
}

template <class OfPair>
Matrix matrix_of(const Trace& trace, OfPair figure) {
  Matrix rows;
  for (const auto& from : trace.sites) {
    auto& row = rows.emplace_back();
    for (const auto& to : trace.sites) row.push_back(figure(from, to));
  }
  return rows;
}

// Without a matrix, the round trip between two sites is the sum of their rtt_ms, and the bandwidth the lower of theirs.
void add_links(Trace& trace, const client::Args& args) {
  const auto rtt = args.last("rtt"), bandwidth = args.last("bandwidth");
  trace.rtt_ms =
      rtt ? read_matrix(read_text_file(*rtt, FileOf::sites), trace.sites, rtt_ms_max)
          : matrix_of(trace, [](auto& from, auto& to) { return from.rtt_to_middle_ms() + to.rtt_to_middle_ms(); });
  const auto for_all = number_in(bandwidth.value_or(""));
  const auto link = [&](const TraceSite& site) { return for_all.value_or(site.mbit_s > 0 ? site.mbit_s : 1'000); };
  trace.mbit_s = bandwidth && !for_all
                     ? read_matrix(read_text_file(*bandwidth, FileOf::sites), trace.sites, mbit_s_max)
                     : matrix_of(trace, [&](auto& from, auto& to) { return std::min(link(from), link(to)); });
  for (std::size_t from = 0; from < trace.sites.size(); ++from) {
    for (std::size_t to = 0; to < trace.sites.size(); ++to) {
      if (from != to && !(trace.mbit_s[from][to] >= 0.1 && trace.mbit_s[from][to] <= mbit_s_max))
        throw BadInput(tr("the bandwidth from {} to {} must be from 0.1 to 10,000,000 Mbit/s", trace.sites[from].name,
                          trace.sites[to].name));
    }
  }
}

void add_speeds(Trace& trace, const client::Args& args) {
  for (const auto& [name, list] : args.given) {
    for (const auto& item : split(name == "speed" ? list : "", ',')) {
      const auto model = item.substr(0, item.find('='));
      set_speed(trace.speeds, model, number_in(item.substr(item.find('=') + 1)).value_or(0), "--speed MODEL=FACTOR");
    }
  }
  for (const auto& speed : trace.speeds) {
    const auto has_it = [&](const TraceSite& site) {
      return std::ranges::any_of(site.pools, [&](const Pool& pool) { return names_model(speed.first, pool); });
    };
    if (std::ranges::none_of(trace.sites, has_it))
      trace.notes.push_back(fmt::format("no site has the model '{}', for which a speed is given", speed.first));
  }
}

// The site's offset from UTC in seconds, at the moment when its local clock shows `local_s`.
double offset_of_clock(const TraceSite& site, double local_s) {
  if (site.rules.time_zone.empty()) return 60.0 * site.config.billing.utc_offset_minutes;
  const auto local_ms = static_cast<std::int64_t>(local_s * 1'000);
  return 60.0 * offset_at(site.rules, {local_ms - offset_at(site.rules, {local_ms}) * std::int64_t{60'000}});
}

// Converts submit times to seconds since the first job. A date without a zone is read in the time zone of the job's
// site. Times given as plain offsets count from midnight at the first site.
void count_from_first(Trace& trace) {
  for (auto& job : trace.jobs) {
    if (job.is_local_time) {
      job.submit_s -= offset_of_clock(trace.sites[job.home], job.submit_s);
    } else if (job.submit_s < trace_seconds_max) {
      job.submit_s -= offset_of_clock(trace.sites.front(), 0);
    }
  }
  trace.first_s = std::ranges::min_element(trace.jobs, {}, &TraceJob::submit_s)->submit_s;
  for (auto& job : trace.jobs) {
    job.submit_s -= trace.first_s;
    if (job.submit_s > trace_seconds_max)
      throw BadInput(tr("job {} comes over nine years after the first: take traces of one time", job.id));
  }
}

}  // namespace

Trace scenario_of(const client::Args& args, std::uint64_t seed, std::string& method) {
  if (!args.has("jobs")) throw BadInput(tr("name a trace with --jobs FILE; see hansa simulate --help"));
  Trace trace;
  add_sites(trace, args);
  for (const auto& values : {by_site(args, "jobs"), by_site(args, "policy"), by_site(args, "set", ':')}) {
    for (const auto& [site, value] : values) {
      if (!site.empty() && std::ranges::count(trace.sites, site, &TraceSite::name) == 0)
        throw BadInput(tr("--capacity names no site '{}', only {}", site, sites_text(trace)));
    }
  }
  for (auto& site : trace.sites) configure(args, site);
  add_links(trace, args);
  add_speeds(trace, args);
  for (const auto& [site, path] : by_site(args, "jobs")) add_jobs(trace, site, path, method);
  count_from_first(trace);
  set_limits(trace, args.last("limits"), Rng(seed), method);
  draw_wishes(trace, args, Rng(seed + 0x5eed), method);
  return trace;
}

}  // namespace hansa::replay
