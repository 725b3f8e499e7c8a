#include "tests/sim/restores.hpp"

namespace hansa::sim {

using std::chrono::milliseconds;
using std::chrono::seconds;

Duration Restores::some_time(Duration min, Duration max) {
  return min + Duration(static_cast<Duration::rep>(rng_.below(static_cast<std::uint64_t>((max - min).count()) + 1)));
}

void Restores::reign(Instant until) {
  until_ = until;
  back_up();
  strike();
}

void Restores::back_up() {
  if (federation_.timeline().now() >= until_) return;
  for (const auto& site : federation_.sites()) {
    if (rng_.below(2) == 0) backups_[site->name()].push_back(site->back_up());
  }
  federation_.timeline().after(some_time(seconds(1), seconds(15)), [this] { back_up(); });
}

void Restores::strike() {
  federation_.timeline().after(some_time(seconds(10), seconds(80)), [this] {
    if (federation_.timeline().now() >= until_) return;
    auto& site = *federation_.sites()[rng_.below(federation_.sites().size())];
    const auto& backups = backups_[site.name()];
    if (!backups.empty()) {
      federation_.restore(site, backups[rng_.below(backups.size())]);
      const auto away = some_time(milliseconds(100), seconds(40));
      federation_.timeline().after(away, [this, &site] { federation_.start(site); });
    }
    strike();
  });
}

void cancel_lost_jobs(Federation& federation, ReasonId reason) {
  for (const auto& site : federation.sites()) {
    if (!site->is_up()) continue;
    std::vector<JobName> lost;
    const auto& origin = site->controller().origin();
    for (const auto& [id, job] : origin.jobs()) {
      if (origin.waiting_reason(id) == reason) lost.push_back({site->name(), id.number, id.task});
    }
    for (const auto& name : lost)
      site->call({.user = "root", .is_operator = true}, ActOnJob{.act = JobAct::cancel, .job = name},
                 [](const ApiReply&) {});
  }
}

}  // namespace hansa::sim
