// How long a site that is restarted keeps a finished job and its run.
#include <gtest/gtest.h>

#include "tests/sim/small.hpp"

namespace hansa::sim {
namespace {

using namespace std::chrono_literals;

// A job has just ended. Its run is kept for three hours, and the job for five.
struct History : Small {
  History() {
    ControllerOptions options{.site = SiteName{"a"}};
    options.host.retention = 3h;
    options.origin.history = 5h;
    federation.add({.controller = options, .pools = {{.name = "cpu", .nodes = 1, .per_node = {.cores = 4}}}});
    found({});
    pass(6h);
    submit(0, request());
    pass(10s);
  }
  void crash() { federation.crash(site(0), &SimSite::crash); }
  void stop() {
    site(0).say_goodbye();
    pass(1s);
    crash();
  }
  void run_for(Duration life) {
    federation.start(site(0));
    pass(life);
  }
  void restart_every(Duration life, int times) {
    for (int count = 0; count < times; ++count) {
      stop();
      run_for(life);
    }
  }
  bool has_run() { return !site(0).disk().runs().empty(); }
  bool has_job() { return !site(0).disk().jobs().empty(); }
};

TEST_F(History, RecordsGoOnTimeAtASiteThatIsOftenRestarted) {
  restart_every(25min, 7);
  EXPECT_TRUE(has_run());
  restart_every(10min, 1);
  EXPECT_FALSE(has_run());
  restart_every(55min, 2);
  EXPECT_TRUE(has_job());
  restart_every(10min, 1);
  EXPECT_FALSE(has_job());
}

TEST_F(History, ACrashKeepsARecordAtMostAnHourLonger) {
  pass(170min);
  crash();
  run_for(5min);
  EXPECT_TRUE(has_run());
  pass(66min);
  EXPECT_FALSE(has_run());
}

TEST_F(History, NothingAgesWhileTheDaemonIsDownWhateverTheClockSays) {
  stop();
  pass(365 * 24h);
  run_for(175min);
  EXPECT_TRUE(has_run());
  EXPECT_TRUE(has_job());
}

TEST_F(History, RecordsOfAnOlderReleaseAgeFromTheUpgrade) {
  pass(2h);
  stop();
  auto older = site(0).disk().load();
  older.jobs.at(0).kept_since = 0;
  older.runs.at(0).kept_since = 0;
  site(0).put_back(older);
  run_for(175min);
  EXPECT_TRUE(has_run());
  restart_every(10min, 1);
  EXPECT_FALSE(has_run());
  restart_every(110min, 1);
  EXPECT_TRUE(has_job());
  restart_every(10min, 1);
  EXPECT_FALSE(has_job());
}

}  // namespace
}  // namespace hansa::sim
