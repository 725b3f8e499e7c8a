// Drawn federations with prices, night rates, older hosts and faults, and drawn jobs with wishes.
//
// The checks read disks and starts, and add up by themselves. HANSA_WISH_SEEDS says how many seeds run, and
// HANSA_WISH_FROM names the first.
#include <cstdlib>
#include <iostream>
#include <nlohmann/json.hpp>

#include "tests/sim/wishing_sites.hpp"

namespace hansa::test {
namespace {

struct WishCounts {
  std::uint64_t capped = 0, held_by_cap = 0, above_cap = 0;
  std::uint64_t choices = 0, passed_over = 0;
  std::uint64_t promised = 0, met = 0, deferred = 0;
};

// Odd seeds have faults. Deadlines are counted in the others.
class WishRun final : public sim::Federation {
 public:
  WishRun(std::uint64_t seed, WishCounts& counts)
      : Federation(
            {.seed = seed,
             .signatures = [](const SiteName& site) { return std::make_unique<sim::FakeSignatures>(site.value); },
             .plan = [this](const RunKey&) { return sim::RunPlan{.duration = time_within(10s, 65s)}; },
             .tamper = [this](const SiteName& from, const SiteName& to,
                              Message message) { return std::vector{as_sent(from, to, std::move(message))}; }}),
        rng_(seed),
        has_faults_(seed % 2 == 1),
        counts_(counts) {}

  void play() {
    for (auto count = 3 + rng_.next() % 3; count > 0; --count) add(draw_site("s" + std::to_string(count)));
    for (auto& each : sites()) start(*each);
    for (int job = 0; job < 16; ++job) timeline().after(time_within(30s, 5min), [this] { submit(); });
    for (int fault = 0; has_faults_ && fault < 6; ++fault)
      timeline().after(time_within(40s, 8min), [this] { strike(); });
    run_until(timeline().now() + 20min);
    for (const auto& [id, job] : jobs_) count(id, job);
  }

 private:
  struct Job {
    std::size_t origin = 0;
    JobRequest request;
    JobId parent;
    Amount spent = {};  // with its descendants
    bool is_promised = false;
  };

  Duration time_within(Duration from, Duration to) {
    return from + std::chrono::duration_cast<Duration>((to - from) * rng_.unit());
  }
  bool chance(double of) { return rng_.unit() < of; }

  sim::SimSiteOptions draw_site(const std::string& name) {
    sim::SimSiteOptions site{
        .controller = {.site = {name}, .billing = {.currency = "CNY"}}, .seed = rng_.next(), .is_logged = false};
    site.controller.membership = {.period = 10s, .push_pull_every = 10min};
    const bool is_older = !sites().empty() && chance(0.25);
    if (is_older) older_.insert(site.controller.site);
    if (!is_older) site.controller.labels.emplace_back(charges_label);
    for (const auto* model : {"v100", "a100", "h800"}) {
      if (!site.pools.empty() && chance(0.5)) continue;
      site.pools.push_back(cards(model, 60.0 * static_cast<double>(1 + rng_.next() % 6), 100 + 900 * rng_.unit()));
      site.pools.back().nodes = 1 + rng_.next() % 2;
    }
    if (chance(0.5)) WishingSites::set_policy(site, night_from(WishingSites::at_22_20, 0.2 + 0.6 * rng_.unit()));
    return site;
  }

  // With faults an older host also claims thrice the time.
  Message as_sent(const SiteName& from, const SiteName& to, Message message) const {
    if (older_.contains(std::holds_alternative<CallForBids>(message) ? to : from)) as_an_older_host(message);
    if (auto* finished = std::get_if<Finished>(&message); finished && has_faults_ && older_.contains(from))
      finished->outcome.usage.elapsed *= 3;
    return message;
  }

  Job draw_job() {
    Job job{.origin = rng_.next() % sites().size(), .request = WishingSites::job({}, 1 + rng_.next() % 2)};
    if (older_.contains(sites()[job.origin]->name())) job.origin = 0;
    if (!jobs_.empty() && chance(0.3)) {
      const auto parent = std::next(jobs_.begin(), static_cast<std::ptrdiff_t>(rng_.next() % jobs_.size()));
      job.parent = parent->first;
      job.origin = parent->second.origin;
    }
    auto& request = job.request;
    request.resources.time_limit = 60s;
    request.requeue = true;
    if (chance(0.5)) request.wishes.prefer = Prefer::cheapest;
    if (chance(0.4)) request.wishes.deadline = {timeline().both().wall.unix_ms + time_within(90s, 13min) / 1ms};
    if (chance(0.2)) request.wishes.speeds = {{"h800", 1 + 2 * rng_.unit()}};
    if (chance(0.4)) request = WishingSites::capped(request, static_cast<std::int64_t>(1 + rng_.next() % 20));
    return job;
  }

  void submit() {
    const auto job = draw_job();
    const Submission one{.request = job.request, .array = chance(0.3) ? *parse_array("1-5") : ArraySpec()};
    if (!sites()[job.origin]->is_up()) return;
    sites()[job.origin]->call(
        {.user = "root", .job = job.parent}, SubmitJobs{{one}}, [this, job](const ApiReply& reply) {
          if (!reply) return;
          const auto& submitted = std::get<Submitted>(*reply);
          auto& kept = jobs_[submitted.jobs.at(0)] = job;
          kept.is_promised = job.request.wishes.deadline.known() && submitted.deadline_warning.empty() &&
                             submitted.request->home->cost_caps.empty();
        });
  }

  void strike() {
    auto& site = *sites()[rng_.next() % sites().size()];
    if (!site.is_up() || jobs_.empty()) return;
    const auto& [id, job] = *std::next(jobs_.begin(), static_cast<std::ptrdiff_t>(rng_.next() % jobs_.size()));
    auto& origin = *sites()[job.origin];
    if (chance(0.5)) return fall(site, chance(0.5) ? &sim::SimSite::crash : &sim::SimSite::lose_power);
    if (&site != &origin) network().cut(site.name(), origin.name());
    timeline().after(time_within(5s, 90s), [this] { network().heal_all(); });
    const ActOnJob again{.act = chance(0.5) ? JobAct::requeue : JobAct::rerun, .job = {origin.name(), id.number}};
    if (origin.is_up() && !origin.controller().origin().has_ended(id))
      origin.call({.user = "root", .is_operator = true}, again, [](const ApiReply&) {});
  }

  void on_durable(const SiteName& at, const StoreRecord& record) override {
    if (const auto* note = std::get_if<PutNote>(&record)) notes_[whole(note->job)].insert(note->text);
    const auto* charge = std::get_if<PutCharge>(&record);
    if (charge == nullptr || charge->row->origin != at || charge->row->kind == ListKind::sealed) return;
    for (auto job = jobs_.find(whole(charge->row->charge.value.run.job)); job != jobs_.end();
         job = jobs_.find(job->second.parent)) {
      job->second.spent += charge->row->booked.amount;
    }
  }

  void on_run_started(const sim::SimSite& at, const StartRun& command) override {
    starts_[whole(command.run.job)].insert(at.name().value + ":" + command.allocation.pool);
  }

  static JobId whole(const JobId& task) { return {.store = task.store, .number = task.number}; }
  static Amount cost_in(const nlohmann::json& line) { return *parse_amount(line.value("cost", "0")); }
  static double start_in(const nlohmann::json& line) { return line.value("start", 0.0) + line.value("transfer", 0.0); }

  // An offer is out of the running when it shows a broken promise, or when jobs of the same call have used it up.
  static bool is_passed_over(const nlohmann::json& offer, const nlohmann::json& chosen) {
    if (!offer.contains("terms") || offer.contains("reason") || offer.contains("unreliable")) return false;
    if (offer.value("chosen", 0) > 0 && offer.value("chosen", 0) == offer.value("offered", -1)) return false;
    return cost_in(offer) < cost_in(chosen) && start_in(offer) <= start_in(chosen);
  }

  std::set<std::string> check_choices(const JobId& id, const PlacementWishes& wishes) {
    std::set<std::string> places;
    for (const auto& text : notes_[id]) {
      const auto note = nlohmann::json::parse(text);
      for (const auto& chosen : note["sites"]) {
        if (chosen.value("chosen", 0) == 0) continue;
        places.insert(chosen.value("site", "") + ":" + chosen.value("pool", ""));
        counts_.deferred += chosen.contains("deferred") ? 1 : 0;
        if (wishes.deadline.known()) continue;
        ++counts_.choices;
        const bool passes =
            std::ranges::any_of(note["sites"], [&](const auto& offer) { return is_passed_over(offer, chosen); });
        counts_.passed_over += passes ? 1 : 0;
        EXPECT_FALSE(passes) << text;
      }
    }
    return places;
  }

  void count(const JobId& id, const Job& job) {
    if (const auto& caps = job.request.home->cost_caps; !caps.empty()) {
      ++counts_.capped;
      counts_.above_cap += job.spent > caps[0].amount ? 1 : 0;
      EXPECT_LE(job.spent, caps[0].amount) << "job " << id.number;
    }
    if (job.request.wishes.ranks_by_figure()) {
      const auto chosen = check_choices(id, job.request.wishes);
      for (const auto& place : starts_[id])
        EXPECT_TRUE(chosen.contains(place)) << "job " << id.number << " at " << place;
    }
    for (const auto& [task, known] : sites()[job.origin]->controller().origin().jobs()) {
      const auto* ended = std::get_if<Ended>(&known.record.state);
      if (whole(task) != id || (ended != nullptr && ended->host.empty())) continue;
      if (ended == nullptr && !known.record.request->home->cost_caps.empty()) ++counts_.held_by_cap;
      if (!job.is_promised || has_faults_) continue;
      ++counts_.promised;
      counts_.met += ended != nullptr && ended->outcome->ended <= job.request.wishes.deadline ? 1 : 0;
    }
  }

  Rng rng_;
  bool has_faults_;
  WishCounts& counts_;
  std::set<SiteName> older_;
  std::map<JobId, Job> jobs_;
  std::map<JobId, std::set<std::string>> notes_, starts_;
};

std::uint64_t from_environment(const char* name, std::uint64_t otherwise) {
  const auto* text = std::getenv(name);
  return text != nullptr ? std::stoull(text) : otherwise;
}

TEST(WishSeeds, NoJobPassesItsMaxCostAndCheapestPassesOverNoCheaperOffer) {
  const auto first = from_environment("HANSA_WISH_FROM", 1);
  const auto seeds = from_environment("HANSA_WISH_SEEDS", 30);
  WishCounts counts;
  for (auto seed = first; seed < first + seeds; ++seed) {
    SCOPED_TRACE("HANSA_WISH_SEEDS=1 HANSA_WISH_FROM=" + std::to_string(seed));
    WishRun(seed, counts).play();
  }
  std::cout << seeds << " seeds: " << counts.above_cap << " of " << counts.capped
            << " jobs above --max-cost, which held " << counts.held_by_cap << " back; " << counts.passed_over << " of "
            << counts.choices << " choices passed over a cheaper offer; " << counts.met << " of " << counts.promised
            << " promised deadlines met; " << counts.deferred << " waits for a better hour\n";
  if (seeds < 10) return;
  EXPECT_GT(counts.held_by_cap, 0u);
  EXPECT_GT(counts.choices, 0u);
  EXPECT_GT(counts.deferred, 0u);
}

}  // namespace
}  // namespace hansa::test
