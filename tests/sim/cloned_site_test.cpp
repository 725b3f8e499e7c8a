// A copy of a site, of any earlier moment, starts beside its original or in its place. HANSA_CLONE_SEEDS says how many
// stories of each kind are played.
#include <gtest/gtest.h>

#include <cstdlib>

#include "tests/sim/clone.hpp"
#include "tests/sim/restores.hpp"
#include "tests/sim/small.hpp"

namespace hansa::sim {
namespace {

enum class Copy { folder, machine, snapshot };

class CloneStory {
 public:
  explicit CloneStory(std::uint64_t seed)
      : spares_runs_(seed % 2 == 0),
        rng_(seed),
        federation_({.seed = seed,
                     .signatures = fake_signatures,
                     .plan = [this](const RunKey&) { return plan(); },
                     .tamper =
                         [this](const SiteName& from, const SiteName& to, Message message) {
                           return clone_ ? clone_->route(from, to, std::move(message)) : std::vector{message};
                         }}) {
    for (const auto* name : {"a", "b", "c"}) federation_.add(options_of(SiteName{name}));
    for (auto& site : federation_.sites()) federation_.start(*site);
  }

  // What went wrong; empty when nothing did.
  std::string play(Copy kind) {
    std::vector<DiskImage> copies;
    for (int step = 0; step < 8; ++step) {
      work();
      copies.push_back(original().disk().load());
    }
    work();
    federation_.run_until(federation_.timeline().now() + JournalMarks::period);
    const auto& copy = copies[rng_.below(copies.size())];
    kind == Copy::snapshot ? roll_back(copy) : run_beside(copy, kind);
    federation_.run_until(federation_.timeline().now() + std::chrono::minutes(8));
    cancel_lost_jobs(federation_);
    federation_.run_until(federation_.timeline().now() + std::chrono::seconds(5));
    if (const auto& violation = federation_.checker().violation()) return *violation;
    if (kind == Copy::snapshot) return federation_.unrest().empty() ? "" : federation_.unrest().front();
    return completed() == acknowledged_ && acknowledged_ > 0 ? "" : "not every acknowledged job completed";
  }

  std::size_t runs_spared() const { return clone_ ? clone_->runs_spared() : 0; }

 private:
  SimSite& original() { return federation_.site(name_); }
  RunPlan plan() { return {.duration = std::chrono::seconds(1 + rng_.below(20))}; }
  SimSiteOptions options_of(const SiteName& site) {
    return {.controller = {.site = site},
            .pools = {{.name = "cpu", .nodes = 1, .per_node = {.cores = 1}}},
            .seed = rng_.next(),
            .spares_runs = spares_runs_};
  }

  // Half of the jobs are the original's.
  void work() {
    auto& site = *federation_.sites()[rng_.below(4) % 3];
    JobRequest request{.name = "x", .user = "mei"};
    request.resources.time_limit = std::chrono::minutes(1);
    site.call({.user = "mei"}, SubmitJobs{{{.request = request}}},
              [this](const ApiReply& reply) { acknowledged_ += reply ? 1 : 0; });
    federation_.run_until(federation_.timeline().now() + std::chrono::milliseconds(100 + rng_.below(8'000)));
  }

  std::size_t completed() {
    std::size_t count = 0;
    for (const auto& site : federation_.sites()) {
      for (const auto& job : site->disk().load().jobs) {
        const auto* ended = std::get_if<Ended>(&job.state);
        count += ended != nullptr && ended->outcome->state == FinalState::completed ? 1 : 0;
      }
    }
    return count;
  }

  void roll_back(const DiskImage& copy) {
    federation_.roll_back(original(), copy);
    federation_.start(original());
    work();
    work();
  }

  void run_beside(const DiskImage& copy, Copy kind) {
    clone_.emplace(federation_, options_of(name_));
    kind == Copy::folder ? clone_->site().restore(copy) : clone_->site().put_back(copy);
    clone_->start();
    if (kind == Copy::machine) clone_->take(peers_[rng_.below(2)]);
    for (auto turns = 1 + rng_.below(12); turns > 0; --turns) {
      for (const auto& peer : peers_) {
        if (rng_.below(4) > 0) clone_->take(peer);
      }
      work();
      clone_->give_all_back();
      work();
    }
    clone_->stop();
  }

  const SiteName name_{"a"};
  const std::vector<SiteName> peers_{SiteName{"b"}, SiteName{"c"}};
  std::size_t acknowledged_ = 0;
  const bool spares_runs_;
  Rng rng_;
  CheckedFederation federation_;
  std::optional<Clone> clone_;
};

void play_stories(Copy kind) {
  const char* wanted = std::getenv("HANSA_CLONE_SEEDS");
  const auto seeds = wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : 100;
  std::size_t spared = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CloneStory story(seed);
    EXPECT_EQ(story.play(kind), "") << "seed " << seed;
    spared += story.runs_spared();
  }
  EXPECT_TRUE(kind == Copy::snapshot || spared > 0) << "no clone has found a run of its original";
}

TEST(ClonedSite, ACopiedFolderRunsNothingAndItsOriginalCompletesEveryJobOnce) {
  play_stories(Copy::folder);
}

TEST(ClonedSite, AClonedMachineRunsNothingAndItsOriginalCompletesEveryJobOnce) {
  play_stories(Copy::machine);
}

TEST(ClonedSite, AMachineThatWentBackToASnapshotRunsNoJobAgain) {
  play_stories(Copy::snapshot);
}

}  // namespace
}  // namespace hansa::sim
