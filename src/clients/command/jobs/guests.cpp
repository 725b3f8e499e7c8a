#include "src/clients/command/jobs/guests.hpp"

#include <algorithm>
#include <chrono>
#include <thread>

#include "hansa/types/translation.hpp"
#include "src/clients/command/jobs/cancel_jobs.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/table.hpp"

namespace hansa::client {

std::set<std::string> sites_with(Daemon& daemon, const char* target, const char* flag) {
  std::set<std::string> names;
  const auto answer = read_json(daemon, target);
  if (!answer) return names;
  for (const auto& site : list_of(*answer, "sites")) {
    if (flag_of(site, flag)) names.insert(text_of(site, "site"));
  }
  return names;
}

namespace {

bool is_connected(Daemon& daemon, const std::string& site) {
  return sites_with(daemon, "/v1/sites", "connected").contains(site);
}

bool is_banned(Daemon& daemon, const std::string& site) {
  return sites_with(daemon, "/v1/federation", "banned").contains(site);
}

// Limits the wait for a guest's origin to a minute. A disconnected origin that is not banned gets 15 s to connect.
struct WaitForOrigin {
  const std::chrono::steady_clock::time_point start = std::chrono::steady_clock::now();

  bool is_over() const { return std::chrono::steady_clock::now() >= start + std::chrono::minutes(1); }
  bool may_hear(Daemon& daemon, const std::string& site) const {
    const bool may_connect = std::chrono::steady_clock::now() < start + std::chrono::seconds(15);
    return may_connect ? !is_banned(daemon, site) : is_connected(daemon, site);
  }
};

bool lacks_charges(Daemon& daemon, const std::string& origin) {
  const auto bills = read_json(daemon, "/v1/bills");
  return bills && std::ranges::any_of(list_of(*bills, "lists"), [&](const nlohmann::json& list) {
           return text_of(list, "origin") == origin && flag_of(list, "differs") && !flag_of(list, "forked");
         });
}

}  // namespace

Result<nlohmann::json> list_guests(Daemon& daemon, const std::string& origin, JobSelector selector) {
  selector.source = JobSource::guests;
  if (!origin.empty()) selector.origins = {origin};
  return list_jobs(daemon, {selector, "id,user,state,resources,origin,host,host_is_final,outputs_home"});
}

JobSelector guests_still_here() {
  return {.source = JobSource::guests, .states = {"PENDING", "CONFIGURING", "RUNNING", "UNKNOWN"}};
}

Status cancel_guests(Daemon& daemon, const nlohmann::json& guests, const std::string& reason) {
  const auto origins = origins_of(guests);
  if (origins.empty()) return success();
  auto selector = guests_still_here();
  selector.origins.assign(origins.begin(), origins.end());
  const auto cancelled = cancel_selected(daemon, selector, reason);
  if (!cancelled) return cancelled.error();
  return cancelled->failed.empty() ? success() : cancelled->failed.front().second;
}

bool wait_until_reported(Daemon& daemon, const nlohmann::json& guests) {
  const WaitForOrigin wait;
  const auto wait_for = [&](const nlohmann::json& guest) {
    while (!wait.is_over()) {
      const auto job = read_json(daemon, "/v1/jobs/" + escape(text_of(guest, "id")));
      if (!job || flag_of(*job, "outputs_home") || text_of(*job, "host") != text_of(guest, "host")) return true;
      if (!object_of(*job, "outcome").empty() && !wait.may_hear(daemon, text_of(guest, "origin"))) break;
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    return false;
  };
  return std::count_if(guests.begin(), guests.end(), wait_for) == std::ssize(guests);
}

bool wait_until_charged(Daemon& daemon, const std::string& origin) {
  const WaitForOrigin wait;
  while (lacks_charges(daemon, origin)) {
    if (wait.is_over() || !wait.may_hear(daemon, origin)) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  return true;
}

std::set<std::string> origins_of(const nlohmann::json& guests) {
  std::set<std::string> origins;
  for (const auto& guest : guests) origins.insert(text_of(guest, "origin"));
  return origins;
}

bool warn_of_absent(Daemon& daemon, const std::set<std::string>& origins) {
  if (origins.empty()) return false;
  const auto self = sites_with(daemon, "/v1/sites", "self");
  const auto centres = sites_with(daemon, "/v1/sites", "is_centre");
  std::set<std::string> neighbours;
  for (const auto& origin : origins) {
    const auto centre = origin.substr(0, origin.rfind('-'));  // an origin behind a centre is called "gansu-3fa9c1"
    neighbours.insert(centres.contains(centre) ? centre : origin);
  }
  bool warned = false;
  for (const auto& site : neighbours) {
    if (self.empty() || self.contains(site)) continue;
    const bool banned = is_banned(daemon, site);
    if (!banned && is_connected(daemon, site)) continue;
    complain(banned ? tr("{} is banned here, and learns of the end only after hansa ban {} --lift; until then the job "
                         "is not over for its user, and its money stays set aside",
                         site, site)
                    : tr("{} learns of the end only when the sites connect again; until then the job is not over for "
                         "its user, and its money stays set aside",
                         site));
    warned = true;
  }
  return warned;
}

std::string guests_text(const nlohmann::json& guests) {
  constexpr std::size_t rows_max = 10;
  Table table;
  for (const auto& job : guests) {
    if (table.rows.size() == rows_max) return table.text(false) + "  … (hansa queue --guests)\n";
    table.rows.push_back(
        {"  " + text_of(job, "id"), text_of(job, "user"), text_of(job, "state"), text_of(job, "resources")});
  }
  return table.text(false);
}

}  // namespace hansa::client
