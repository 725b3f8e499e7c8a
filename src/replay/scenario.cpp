#include "src/replay/scenario.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <cmath>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "hansa/types/rng.hpp"
#include "src/client/http/daemon.hpp"
#include "src/config/policy_file.hpp"
#include "src/os/find_program.hpp"

namespace hansa::replay {
namespace {

constexpr const char* nameless_site = "home";
constexpr int drawn_users = 20;

template <class T>
T or_throw(Result<T> result) {
  if (!result) throw BadInput(result.error().text);
  return std::move(*result);
}

// Each value of an option, behind the site that it is for; that is empty for all.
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
  client::Daemon daemon(or_throw(client::find_daemon(from_environment("HANSA_SOCKET"), from_environment("HANSA_URL"),
                                                     from_environment("HANSA_TOKEN"))));
  const auto reply = daemon.ask({.target = "/v1/sites"});
  if (!reply) throw BadInput(reply.error().text + "; or name the sites with --capacity FILE");
  return {"the federation", reply->body};
}

void configure(const client::Args& args, TraceSite& site) {
  std::map<std::string, std::string> keys{{"site", "simulated"}};
  if (const auto order = args.last("order")) keys["placement.order"] = *order;
  for (const auto& [name, setting] : by_site(args, "set", ':')) {
    const auto equals = setting.find('=');
    if (equals == std::string::npos)
      throw BadInput("--set " + setting + ": write KEY=VALUE, as in placement.fan_out=4");
    if (name.empty() || name == site.name) keys[setting.substr(0, equals)] = setting.substr(equals + 1);
  }
  std::string toml;
  for (const auto& [key, value] : keys)
    toml += fmt::format("{} = {}\n", key, nlohmann::json::accept(value) ? value : "'" + value + "'");
  const auto config =
      parse_config(toml + "[[pool]]\nname = 'any'\nnodes = 1\ncpus = 1\nmemory_gb = 1\n", "/hansad.toml");
  if (!config) throw BadInput(config.error().text.substr(config.error().text.find(' ') + 1));
  site.config = *config;
  for (const auto& [name, path] : by_site(args, "policy")) {
    if (name.empty() || name == site.name) site.policy = make_policy(or_throw(load_policy(path)));
  }
}

std::size_t site_called(const Trace& trace, const std::string& name) {
  return std::find_if(trace.sites.begin(), trace.sites.end(), [&](const auto& site) { return site.name == name; }) -
         trace.sites.begin();
}

void add_jobs(Trace& trace, const std::string& site, const std::string& path, std::string& method) {
  const auto before = trace.jobs.size();
  std::vector<std::string> strangers;
  for (auto& job : read_jobs(read_text_file(path))) {
    job.home = site_called(trace, site.empty() ? job.site : site);
    if (job.home == trace.sites.size()) job.home = site_called(trace, nameless_site);
    if (job.home == trace.sites.size() && job.site.empty()) job.home = 0;
    job.home < trace.sites.size() ? trace.jobs.push_back(std::move(job)) : strangers.push_back(job.site);
  }
  if (trace.jobs.size() == before)
    throw BadInput(fmt::format("{0}: no capacity is known of its site '{1}': add it, or write --jobs SITE={0}", path,
                               strangers.front()));
  if (!strangers.empty())
    method += fmt::format(" {} jobs of sites without a capacity, such as '{}', are left out.", strangers.size(),
                          strangers.front());
}

void set_limits(Trace& trace, const std::optional<std::string>& limits, Rng rng, std::string& method) {
  const auto most = !limits || limits == "exact" ? 1 : number_in(*limits).value_or(0);
  if (most < 1 || most > 1'000) throw BadInput("--limits must be exact, or a factor from 1 to 1000");
  method += !limits     ? " Time limits are the trace's, else exact."
            : most == 1 ? " Time limits are exact."
                        : fmt::format(" Each user over-states all limits by one drawn factor from 1 to {}.", most);
  if (std::any_of(trace.jobs.begin(), trace.jobs.end(), [](const auto& job) { return job.user.empty(); }))
    method += fmt::format(" Jobs without a user get one of {} drawn users of their site.", drawn_users);
  std::map<std::string, double> factors;
  for (auto& job : trace.jobs) {
    if (job.user.empty()) job.user = fmt::format("drawn-{}-{}", job.home, rng.below(drawn_users));
    const auto factor = factors.try_emplace(job.user, 1 + (most - 1) * rng.unit()).first->second;
    job.limit_s = std::min(std::max(limits ? 0 : job.limit_s, std::floor(job.run_s * factor) + 1), trace_seconds_max);
  }
}

}  // namespace

Trace scenario_of(const client::Args& args, std::uint64_t seed, std::string& method) {
  if (!args.has("jobs")) throw BadInput("name a trace with --jobs FILE; see hansa simulate --help");
  Trace trace;
  if (!args.has("capacity")) read_sites(live_sites(), "", trace.sites);
  for (const auto& [site, path] : by_site(args, "capacity"))
    read_sites(path == "live" ? live_sites() : read_text_file(path), site.empty() ? nameless_site : site, trace.sites);
  for (const auto& values : {by_site(args, "jobs"), by_site(args, "policy"), by_site(args, "set", ':')}) {
    for (const auto& [site, value] : values) {
      if (!site.empty() && site_called(trace, site) == trace.sites.size())
        throw BadInput("--capacity names no site '" + site + "'");
    }
  }
  for (auto& site : trace.sites) configure(args, site);
  if (const auto path = args.last("rtt")) trace.rtt_ms = read_round_trips(read_text_file(*path), trace.sites.size());
  for (const auto& [site, path] : by_site(args, "jobs")) add_jobs(trace, site, path, method);
  trace.first_s = trace.jobs.front().submit_s;
  for (const auto& job : trace.jobs) trace.first_s = std::min(trace.first_s, job.submit_s);
  for (auto& job : trace.jobs) {
    job.submit_s -= trace.first_s;
    if (job.submit_s > trace_seconds_max)
      throw BadInput("job " + job.id + " comes over nine years after the first: take traces of one time");
  }
  set_limits(trace, args.last("limits"), Rng(seed), method);
  return trace;
}

}  // namespace hansa::replay
