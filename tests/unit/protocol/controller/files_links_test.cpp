// The port for files: who has none that answers, and what is said of it.
#include "protocol/controller/files_links.hpp"

#include <gmock/gmock.h>

#include "protocol/controller/api/job_queries.hpp"
#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

struct FilesLinksTest : testing::Test {
  FilesLinks links;
  Instant now{seconds(1'000)};

  // "-taihu": no files travel; "+taihu": they do again; "taihu": it is not connected any more.
  std::vector<std::string> changes() {
    std::vector<std::string> found;
    for (const auto& change : links.take_changes(now)) {
      found.push_back((change.missing ? "-" : change.restored ? "+" : "") + change.site.value);
    }
    return found;
  }
  void pass(Duration time) { now += time; }
};

TEST_F(FilesLinksTest, ASiteIsOneWithoutFilesWhenOnlyMessagesGetThroughForAWhile) {
  links.set_messages(now, taihu, true);
  EXPECT_TRUE(changes().empty());
  EXPECT_EQ(links.deadline(), now + FilesLinks::patience);
  pass(FilesLinks::patience);
  EXPECT_EQ(changes(), std::vector<std::string>{"-taihu"});
  EXPECT_TRUE(changes().empty()) << "it is told once";
  links.set_files(now, taihu, true);
  EXPECT_EQ(changes(), std::vector<std::string>{"+taihu"});
  EXPECT_FALSE(links.deadline());
}

TEST_F(FilesLinksTest, AShortInterruptionIsNotTold) {
  links.set_messages(now, taihu, true);
  links.set_files(now, taihu, true);
  for (int i = 0; i < 10; ++i) {
    links.set_files(now, taihu, false);
    EXPECT_TRUE(changes().empty());
    pass(FilesLinks::patience / 2);
    EXPECT_TRUE(changes().empty());
    links.set_files(now, taihu, true);
  }
}

TEST_F(FilesLinksTest, ASiteThatIsNotConnectedLacksMoreThanFiles) {
  links.set_messages(now, taihu, true);
  pass(FilesLinks::patience);
  EXPECT_EQ(changes(), std::vector<std::string>{"-taihu"});
  links.set_messages(now, taihu, false);
  EXPECT_EQ(changes(), std::vector<std::string>{"taihu"});
  EXPECT_FALSE(links.deadline());
}

struct StalledLinkTest : FilesLinksTest {
  std::vector<std::string> told;
  int probes = 0;

  StalledLinkTest() {
    links.set_messages(now, taihu, true);
    links.set_files(now, taihu, true);
  }
  void break_connection() {
    links.set_files(now, taihu, false);
    links.set_files(now, taihu, true);
  }
  // Lets time pass, and wakes the machine only at its deadlines. `on_probe` is what the line does with a probe.
  void run(
      Duration time, const std::function<void()>& on_probe = [] {}) {
    const auto end = now + time;
    while (links.deadline().value_or(end_of_time) <= end) {
      now = std::max(now, *links.deadline());
      for (const auto& change : links.take_changes(now))
        told.emplace_back(change.stalled ? "stalled" : change.missing ? "closed" : change.restored ? "well" : "gone");
      if (links.take_probes().empty()) continue;
      ++probes;
      on_probe();
    }
    now = end;
  }
};

TEST_F(StalledLinkTest, ALinkThatNeverBreaksGetsNoProbe) {
  run(minutes(60));
  EXPECT_EQ(probes, 0);
}

TEST_F(StalledLinkTest, OneAnsweredProbeEndsTheDoubt) {
  break_connection();
  run(minutes(60), [&] { links.set_passed(now, taihu); });
  EXPECT_EQ(probes, 1);
  EXPECT_THAT(told, testing::IsEmpty());
}

TEST_F(StalledLinkTest, ALinkIsStalledAfterAMinuteWithoutAnAnswerAndWellAfterTheFirst) {
  break_connection();
  run(seconds(59), [&] { break_connection(); });
  EXPECT_THAT(told, testing::IsEmpty());
  run(minutes(60), [&] { break_connection(); });
  EXPECT_THAT(told, testing::ElementsAre("stalled"));
  run(FilesLinks::probe_stalled_every, [&] { links.set_passed(now, taihu); });
  EXPECT_THAT(told, testing::ElementsAre("stalled", "well"));
  EXPECT_FALSE(links.deadline());
}

TEST_F(StalledLinkTest, ALateAnswerOnASlowLineCounts) {
  break_connection();
  run(seconds(55));
  links.set_passed(now, taihu);
  run(minutes(60));
  EXPECT_THAT(told, testing::IsEmpty());
}

TEST_F(StalledLinkTest, GapsInEitherConnectionChangeNothingThatIsTold) {
  break_connection();
  for (int round = 0; round < 20; ++round) {
    const auto set = round % 2 == 0 ? &FilesLinks::set_messages : &FilesLinks::set_files;
    run(seconds(6));
    (links.*set)(now, taihu, false);
    run(seconds(8));
    (links.*set)(now, taihu, true);
  }
  EXPECT_THAT(told, testing::ElementsAre("stalled"));
}

TEST_F(StalledLinkTest, TheFirstGapIsNoClosedPortButALongOneIs) {
  links.set_files(now, taihu, false);
  run(FilesLinks::patience + seconds(1));
  EXPECT_THAT(told, testing::IsEmpty());
  run(FilesLinks::patience);
  EXPECT_THAT(told, testing::ElementsAre("closed"));
}

TEST_F(StalledLinkTest, ASiteThatIsAwayIsNotStalled) {
  break_connection();
  run(seconds(5));
  links.set_messages(now, taihu, false);
  run(minutes(60));
  links.set_messages(now, taihu, true);
  run(minutes(60));
  EXPECT_THAT(told, testing::IsEmpty());
}

TEST_F(StalledLinkTest, AnOlderSitesShortAnswerCountsOnlyIfTheConnectionThenHolds) {
  const auto answer = [&] { links.set_passed_one_way(now, taihu); };
  for (int round = 0; round < 20; ++round) {  // its results break each new connection
    break_connection();
    run(seconds(7), answer);
  }
  EXPECT_THAT(told, testing::ElementsAre("stalled"));
  run(minutes(1), answer);
  EXPECT_THAT(told, testing::ElementsAre("stalled", "well"));
}

struct ClosedPortTest : testing::Test, Bench {
  const Shelf shelf{{}};
  const Custodian custodian{{}};
  const JobLookup lookup{taihu, 2, origin, membership, trust.peers};
  JobQueries queries{taihu, condition, membership, promises, origin, host, shelf, custodian, lookup, planner};

  void close_port_of(const SiteName& site) {
    condition.closed_ports[wujiang] = {.site = site, .endpoint = "tcp://" + site.value + ":7701", .since = {1}};
  }
};

TEST_F(ClosedPortTest, AJobThatWaitsForItsFilesNamesThePortThatDoesNotAnswer) {
  const auto job = submit(nodes(1));
  const auto run = delegate_to(wujiang, job);
  origin.step(now, wujiang, Progress{.run = run, .phase = RunPhase::staging}, out);
  EXPECT_EQ(to_text(queries.views().view(now, *origin.find(job)).reason), "StagingIn");
  close_port_of(wujiang);
  const auto view = queries.views().view(now, *origin.find(job));
  EXPECT_EQ(to_text(view.reason), "FilesPortClosed(wujiang:7701)");
  EXPECT_THAT(to_text(view.next), testing::HasSubstr("tcp://wujiang:7701"));
}

TEST_F(ClosedPortTest, AGuestThatWaitsForItsFilesDoesToo) {
  auto request = nodes(1);
  request.bundle_bytes = 1'000;
  const auto run = take_guest(request);
  close_port_of(taihu);
  EXPECT_EQ(to_text(queries.views().guest_view(now, *host.find(run)).reason), "FilesPortClosed(taihu:7701)");
}

TEST_F(ClosedPortTest, ASiteCheckNamesTheStepOfFiles) {
  trust.checks.set_closed_ports(condition.closed_ports);
  const auto check = [&] {
    did([&] { trust.checks.begin(now, Ticket{1}, {.site = wujiang}, out); });
    const auto asked = prompt<Inquiry>(out, wujiang);
    EXPECT_EQ(asked.size(), 1u);
    const InquiryAnswer answer{
        .number = asked.empty() ? 0 : asked.front().number, .clock = Now(now).wall, .protocol = spoken_versions};
    did([&] { trust.checks.step(now, wujiang, answer, out); });
    return std::get<SiteCheck>(out.replies.at(0).reply.value());
  };
  EXPECT_EQ(check().failed, "");
  close_port_of(wujiang);
  EXPECT_EQ(check().failed, "files");
}

}  // namespace
}  // namespace hansa::test
