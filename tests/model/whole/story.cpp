#include "tests/model/whole/story.hpp"

#include <algorithm>
#include <array>

#include "protocol/centre/centre.hpp"
#include "src/simulator/engine/event_text.hpp"
#include "src/simulator/engine/fake_signatures.hpp"
#include "tests/model/whole/lender.hpp"
#include "tests/sim/clone.hpp"
#include "tests/sim/regions.hpp"
#include "tests/sim/renters.hpp"
#include "tests/sim/restores.hpp"

namespace hansa::model {
namespace {

using sim::SimSite;
using std::chrono::milliseconds;
using std::chrono::seconds;

const Caller user{.user = "mei"};
const Caller an_operator{.user = "root", .is_operator = true};

ControllerOptions options_of(std::size_t index) {
  ControllerOptions options{.site = SiteName{std::string(1, static_cast<char>('a' + index))}};
  options.membership = MembershipOptions::with_period(seconds(2));
  options.origin.resend = {.first = seconds(1), .last = seconds(8)};
  options.origin.lease_margin = seconds(3);
  options.host.resend = options.origin.resend;
  options.host.stop_time = seconds(5);
  return options;
}

sim::RunPlan plan_in(const Scene& scene, const RunKey& run) {
  const auto job = run.job.number - 1;
  return {.wrapper_delay = milliseconds(50),
          .duration = job < scene.run_times.size() ? scene.run_times[job] : seconds(5)};
}

class Hash {
 public:
  void add(std::string_view text) {
    for (const char c : text) hash_ = (hash_ ^ static_cast<std::uint8_t>(c)) * 0x100000001b3;
    hash_ = (hash_ ^ 0xff) * 0x100000001b3;
  }
  std::uint64_t value() const { return hash_; }

 private:
  std::uint64_t hash_ = 0xcbf29ce484222325;
};

class Story {
 public:
  Story(const Scene& scene, std::span<const Twist> twists, bool trace)
      : scene_(scene),
        twists_(twists),
        federation_(
            {.seed = 1,
             .trace = trace,
             .signatures = [](const SiteName& site) { return std::make_unique<sim::FakeSignatures>(site.value); },
             .plan =
                 [this](const RunKey& run) {
                   return lender_ ? lender_->begin(run, plan_in(scene_, run)) : plan_in(scene_, run);
                 },
             .tamper =
                 [this](const SiteName& from, const SiteName& to, Message message) {
                   owners_.tamper(from, to, message);
                   return clone_ ? clone_->route(from, to, message) : std::vector{message};
                 }}) {}

  StoryEnd run() {
    open();
    const auto patience = now() + std::chrono::hours(1);
    while (!checker().violation() && now() < patience) {
      if (!federation_.timeline().step(now() + seconds(1))) federation_.timeline().pass_to(now() + seconds(1));
      ++end_.events;
      if (lender_) lender_->check();
      if (lines_now() != end_.lines) at_line();
      if (now() >= rest_asked_ + seconds(1) && is_over()) break;
    }
    if (now() >= patience) end_.problem = "it does not come to rest: " + unrest();
    if (end_.problem.empty() && !checker().violation()) lender_ ? lender_->check_results() : check_views();
    if (loses_no_run() && checker().seen().contains("ended NODE_FAIL")) checker().broken("a restore lost a run");
    if (checker().violation()) end_.problem = *checker().violation();
    return std::move(end_);
  }

 private:
  const Scene& scene_;
  std::span<const Twist> twists_;
  sim::CheckedFederation federation_;
  sim::Owners owners_{federation_, Rng{1}};
  sim::Renters renters_{federation_, Rng{1}};
  std::optional<Lender> lender_;
  std::vector<JobId> jobs_;
  StoryEnd end_;
  std::uint64_t first_line_ = 0;
  std::uint32_t messages_ = 0;
  std::size_t done_ = 0;  // twists of a moment that came
  int busy_ = 0;          // twists that have not passed
  int passed_ = 0;        // twists that have
  Instant rest_asked_{};
  std::map<SiteName, sim::DiskImage> backups_;
  SimSite* backed_up_ = nullptr;  // and not restored since
  std::optional<std::pair<SimSite*, sim::DiskImage>> snapshot_;
  const SimSite* rolled_back_ = nullptr;
  std::map<const SimSite*, Instant> marks_arrive_;  // of each restored site, at its holder
  std::optional<sim::Clone> clone_;

  Instant now() { return federation_.timeline().now(); }
  sim::InvariantChecker& checker() { return federation_.checker(); }
  std::uint32_t lines_now() { return static_cast<std::uint32_t>(federation_.log().lines() - first_line_); }
  SimSite& site(std::size_t index) { return *federation_.sites()[index]; }

  sim::SimSiteOptions site_options(std::size_t index) {
    sim::SimSiteOptions options{.controller = options_of(index),
                                .pools = {{.name = "cpu", .nodes = 1, .per_node = {.cores = scene_.cores[index]}}},
                                .seed = 10 + index};
    options.spares_runs = scene_.has_slurm;
    if (scene_.has_centres) {
      options.controller.site = {index == 0 ? "origin-site" : "host-site"};  // outer links are searched for names
      sim::make_member(options, sim::region_name(index));
    }
    if (scene_.owners_job) options.equip = Lender::equip;
    if (scene_.finances.empty()) return options;
    options.pools.front().price_per_unit_hour = 36;
    if (scene_.rents) options.controller.labels.emplace_back(rentals_label);
    owners_.equip(options, scene_.finances[index]);
    return options;
  }

  void add_centres() {
    for (const auto& plan : sim::centres_of(sim::Layout::two_regions)) {
      sim::SimSiteOptions options{.controller = options_of(0), .pools = {}, .seed = 10 + federation_.sites().size()};
      sim::make_centre(options, plan, 0.1);
      if (!scene_.finances.empty()) owners_.equip(options, {});
      federation_.add(std::move(options));
    }
  }
  // The next site on the way from the first site to the second.
  SimSite& next_after(std::size_t index) { return site(scene_.has_centres ? std::array{2U, 3U, 3U, 1U}.at(index) : 1); }

  // Both sites know each other before the story begins.
  void open() {
    for (std::size_t i = 0; i < scene_.cores.size(); ++i) federation_.add(site_options(i));
    if (scene_.has_centres) add_centres();
    for (auto& each : federation_.sites()) federation_.start(*each);
    federation_.run_until(Instant{} + seconds(3));
    owners_.make_budgets();
    federation_.run_until(Instant{} + seconds(scene_.has_centres ? 30 : 6));
    federation_.network().set_fate([this](const auto&, const auto&, const Message& m) { return fate_of(m); });
    for (auto& each : federation_.sites()) backups_[each->name()] = each->back_up();
    first_line_ = federation_.log().lines();
    if (scene_.owners_job) {
      // A restarted host waits for its peer, which a second twist may silence.
      lender_.emplace(federation_, *scene_.owners_job,
                      seconds(2) + JournalMarks::period * (twists_.size() > 1 ? 1 : 0));
      passes(seconds(1), [this] { lender_->owner_comes(); });
    }
    if (scene_.rents) {
      renters_.play(site(1), site(0));
      passes(seconds(17), [] {});
    }
    for (std::size_t i = 0; i < scene_.story.size(); ++i) submit(i);
    rest_asked_ = now();
  }

  // A client asks again, under the same key, until it is answered.
  void submit(std::size_t which) {
    auto submission = which < scene_.story.size() ? scene_.story[which] : *scene_.after_restore;
    submission.idempotency_key = "key-" + std::to_string(which);
    const auto answered = std::make_shared<bool>(false);
    ++busy_;
    site(0).call(user, SubmitJobs{{submission}}, [this, submission, answered](const ApiReply& reply) {
      *answered = true;
      if (!reply) return;
      const auto id = std::get<Submitted>(reply.value()).jobs.front();
      jobs_.push_back(id);
      checker().acknowledged(submission.idempotency_key, id, submission.array);
    });
    federation_.timeline().after(seconds(3), [this, which, answered] {
      --busy_;
      if (!*answered) submit(which);
    });
  }

  sim::Fate fate_of(const Message& message) {
    if (sim::is_about_members(message)) return sim::Fate::usual;
    const auto number = messages_++;
    end_.said_at.push_back(lines_now());
    for (const auto& twist : twists_) {
      if (!is_of_message(twist.kind) || twist.at != number) continue;
      if (twist.kind == TwistKind::lose) return sim::Fate::lost;
      return twist.kind == TwistKind::repeat ? sim::Fate::twice : sim::Fate::late;
    }
    return sim::Fate::usual;
  }

  void at_line() {
    end_.lines = lines_now();
    if (!lender_) end_.pictures.push_back(picture());  // they are only counted, and these stories are long
    for (; done_ < twists_.size() && (is_of_message(twists_[done_].kind) || twists_[done_].at <= end_.lines); ++done_) {
      if (!is_of_message(twists_[done_].kind)) come(twists_[done_]);
    }
  }

  // Something that passes: all is well again `after` a while.
  void passes(Duration after, std::function<void()> what) {
    ++busy_;
    federation_.timeline().after(after, [this, what = std::move(what)] {
      --busy_;
      ++passed_;
      what();
    });
  }
  void fall(SimSite& at, void (SimSite::*how)()) {
    if (!at.is_up()) return;
    const auto store = at.disk().id();
    federation_.crash(at, how);
    if (how == &SimSite::lose_disk) checker().disk_lost(at.name(), store);
    passes(seconds(1), [this, &at] { federation_.start(at); });
  }

  // An operator asks again until the site has answered.
  void resume(SimSite& at, const std::shared_ptr<bool>& answered = std::make_shared<bool>(false)) {
    passes(seconds(3), [this, &at, answered] {
      if (*answered) return;
      at.call(an_operator, ActOnSite{SiteAct::resume}, [answered](const ApiReply& reply) { *answered = reply.ok(); });
      resume(at, answered);
    });
  }

  void restore(SimSite& at) {
    if (backed_up_ == &at) backed_up_ = nullptr;
    federation_.restore(at, backups_[at.name()]);
    marks_arrive_[&at] = now() + seconds(scene_.after_restore ? 10 : 2) + DaemonWatch::silence + JournalMarks::period;
    passes(seconds(1), [this, &at] { federation_.start(at); });
    if (!scene_.after_restore || &at != &site(0)) return;
    // A site whose peer reports its original takes no job, so this job comes before the peer is reached.
    federation_.network().cut(site(0).name(), site(1).name());
    passes(milliseconds(1'010), [this] { submit(scene_.story.size()); });
    passes(seconds(8), [this] { federation_.network().heal(site(0).name(), site(1).name()); });
  }

  // Waits for 6 s without another twist. An original that has just restarted has not heard its peers yet, and then
  // nothing tells it from its clone (H55).
  void start_clone(std::size_t index, const sim::DiskImage& copy, std::optional<int> passed_if_calm = std::nullopt) {
    if (passed_if_calm != passed_ || busy_ > 0) {
      const auto calm = busy_ == 0 ? std::optional(passed_ + 1) : std::nullopt;
      return passes(seconds(6), [this, index, copy, calm] { start_clone(index, copy, calm); });
    }
    if (site(index).disk().load().facts == copy.facts) return;  // no copy of the past: as good as its original
    auto options = site_options(index);
    options.seed = 0;
    clone_.emplace(federation_, options);
    clone_->site().put_back(copy);
    clone_->start();
    for (const int after : {0, 2}) passes(seconds(after), [this, index] { clone_->take(site(1 - index).name()); });
    passes(seconds(10), [this] { clone_->stop(); });
  }

  void roll_back() {
    rolled_back_ = snapshot_->first;
    const bool follows_a_fault = done_ > 1;  // then its marks take a period to reach the holder
    passes(seconds(follows_a_fault ? 7 : 1),
           [this, snapshot = *std::exchange(snapshot_, {})] { put_back(*snapshot.first, snapshot.second); });
  }

  // A holder ignores a restored site at first, and with it the mark that outdates the snapshot (H53).
  void put_back(SimSite& at, const sim::DiskImage& snapshot) {
    if (now() < marks_arrive_[&at]) return passes(seconds(1), [this, &at, snapshot] { put_back(at, snapshot); });
    federation_.roll_back(at, snapshot);
    federation_.start(at);
    passes(seconds(10), [this] { rolled_back_ = nullptr; });
  }

  // A snapshot that no holder can tell of its marks is outside of what is promised (docs/operators/backup.md).
  bool silences_the_only_holder(const Twist& twist) {
    if (rolled_back_ == nullptr) return false;
    const bool forgets = twist.kind == TwistKind::lose_disk || twist.kind == TwistKind::restore;
    return twist.kind == TwistKind::cut || (forgets && &site(twist.site) != rolled_back_);
  }

  void come(const Twist& twist) {
    if (silences_the_only_holder(twist)) return;
    auto& at = site(twist.site);
    switch (twist.kind) {
      case TwistKind::owner:
        if (lender_) lender_->owner_comes();
        return;
      case TwistKind::kill:
        return fall(at, &SimSite::crash);
      case TwistKind::power_cut:
        return fall(at, &SimSite::lose_power);
      case TwistKind::lose_disk:
        if (snapshot_ && snapshot_->first == &at) snapshot_.reset();  // it lay on that disk
        return fall(at, &SimSite::lose_disk);
      case TwistKind::kill_in_write:
        return at.in_next_write([this, &at] { fall(at, &SimSite::crash); });
      case TwistKind::fill_disk:
        at.set_full_disk(true);
        return passes(seconds(4), [&at] { at.set_full_disk(false); });
      case TwistKind::cut:
        federation_.network().cut(at.name(), next_after(twist.site).name());
        return passes(seconds(30), [this, &at, from = twist.site] {
          federation_.network().heal(at.name(), next_after(from).name());
        });
      case TwistKind::lose_all:
        return federation_.network().lose_all();
      case TwistKind::drain:
        at.call(an_operator, ActOnSite{SiteAct::drain}, [](const ApiReply&) {});
        return resume(at);
      case TwistKind::back_up:
        backups_[at.name()] = at.back_up();
        backed_up_ = &at;
        return;
      case TwistKind::restore:
        return restore(at);
      case TwistKind::snapshot:
        snapshot_.emplace(&at, at.disk().load());
        return;
      case TwistKind::clone:
        return start_clone(twist.site, at.disk().load());
      case TwistKind::cancel:
        return ask(JobAct::cancel);
      case TwistKind::rerun:
        return ask(JobAct::rerun);
      case TwistKind::lose:
      case TwistKind::repeat:
      case TwistKind::delay:
        return;
    }
  }

  void ask(JobAct act) {
    auto& at = site(0);
    if (jobs_.empty() || !at.is_up() || jobs_.front().store != at.disk().id()) return;
    const auto& id = jobs_.front();
    if (act == JobAct::rerun) checker().reran_by_hand(id);
    at.call(user, ActOnJob{.act = act, .job = {.site = at.name(), .number = id.number, .task = id.task}},
            [](const ApiReply&) {});
  }

  bool loses_no_run() const {
    const auto kills_runs = [this](const Twist& twist) {
      // An origin renews no lease of a job that its backup lacks, with or without centres.
      if (twist.site == 0 && (twist.kind == TwistKind::restore || twist.kind == TwistKind::back_up))
        return scene_.story.front().request->on_partition == OnPartition::rerun;
      return twist.site == 1 && (twist.kind == TwistKind::power_cut || twist.kind == TwistKind::lose_disk);
    };
    if (scene_.has_centres) return std::ranges::none_of(twists_, kills_runs);
    if (!scene_.has_slurm || twists_.size() != 1) return false;
    return twists_.front().kind != TwistKind::power_cut && twists_.front().kind != TwistKind::lose_disk;
  }

  bool is_over() {
    rest_asked_ = now();
    if (now() > Instant{} + std::chrono::minutes(3)) owners_.wind_up();
    if (scene_.rents && busy_ == 0) renters_.wind_up();
    sim::cancel_lost_jobs(federation_);
    // A rental's days outlast the hosts' records, so a job of which a second twist left no trace waits for its user
    // (H51).
    if (scene_.rents && twists_.size() > 1) sim::cancel_lost_jobs(federation_, ReasonCode::may_have_run);
    if (busy_ > 0 || (lender_ && lender_->is_waiting()) || !federation_.unrest().empty()) return false;
    if (backed_up_) restore(*backed_up_);
    if (snapshot_ && busy_ == 0) roll_back();
    return busy_ == 0;
  }
  void check_views() {
    const auto wrong = federation_.await_true_views();
    if (!wrong.empty()) end_.problem = wrong.front();
  }
  std::string unrest() {
    std::string text;
    for (const auto& each : federation_.unrest()) text += (text.empty() ? "" : "; ") + each;
    return text;
  }

  std::uint64_t picture() {
    Hash hash;
    for (const auto& each : federation_.sites()) {
      hash.add(each->is_up() ? "up" : "down");
      for (const auto& [id, record] : each->disk().jobs()) hash.add(sim::brief(StoreRecord{PutJob{record}}));
      for (const auto& [key, record] : each->disk().runs()) hash.add(sim::brief(StoreRecord{PutRun{record}}));
      hash.add(std::to_string(each->machine().alive()));
      if (each->is_up()) add_memory(hash, each->controller());
    }
    return hash.value();
  }
  static void add_memory(Hash& hash, const Controller& controller) {
    for (const auto& [id, job] : controller.origin().jobs()) {
      hash.add(sim::brief(StoreRecord{PutJob{job.record}}) + std::to_string(job.dealings->tries));
    }
    if (const auto* centre = controller.centre()) {
      for (const auto& [run, passage] : centre->transit().passages())
        hash.add(sim::brief(run) + std::to_string(static_cast<int>(passage.state)));
    }
    for (const auto& [key, run] : controller.host().runs()) {
      hash.add(sim::brief(StoreRecord{PutRun{run.record}}) + std::to_string(run.tries));
      hash.add(std::string(run.looked ? "looked " : "") + (run.start_issued ? "issued " : "") +
               (run.collecting ? "collecting " : "") + std::to_string(static_cast<int>(run.claim)));
    }
    hash.add(std::to_string(controller.host().bidder().live_count()));
    hash.add(std::to_string(controller.calls_open()) + " " + std::to_string(controller.moves_held()));
  }
};

}  // namespace

StoryEnd tell(const Scene& scene, std::span<const Twist> twists, bool trace) {
  return Story(scene, twists, trace).run();
}

}  // namespace hansa::model
