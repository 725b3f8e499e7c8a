// Why a link fails: one cause, which the status, the log and a site check all tell.
#include <gmock/gmock.h>

#include "messages/health.hpp"
#include "messages/link_causes.hpp"
#include "messages/links.hpp"
#include "protocol/wire/versions.hpp"
#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

struct LinkCausesTest : testing::Test, Bench {
  LinkCausesTest() {
    trust.checks.set_link_causes(trust.causes);
    trust.causes.link(now, wujiang, true);
  }

  void suzhou_fails(ReasonId code, Duration cut_off_for = {}) {
    trust.causes.failed(now, suzhou, {code, {{"endpoint", "tcp://suzhou"}}}, cut_off_for);
  }
  void connect(const SiteName& site) {
    links.insert(site);
    trust.causes.link(now, site, true);
  }
  void shows_clock(const SiteName& site, Duration ahead) {
    trust.causes.reports().hear(now, site, {.clock = later(Now(now).wall, ahead), .known_as = taihu});
  }
  // The lines that the log gets while this time passes.
  std::vector<std::string> log_within(Duration span) {
    out = {};
    for (const auto end = now.instant + span; now.instant < end; now.instant += seconds(1)) trust.news.tick(now, out);
    std::vector<std::string> lines;
    for (const auto& event : out.events) lines.push_back(event.kind + " " + event.text);
    return lines;
  }
  std::vector<SiteProblem> status(std::vector<SiteProblem> problems = {}) {
    trust.news.explain(now, problems, out);
    return problems;
  }
  SiteCheck answered() const { return std::get<SiteCheck>(out.replies.at(0).reply.value()); }
  ReasonId cause_of(const SiteName& site) const { return trust.causes.of(now, site).code; }
};

TEST_F(LinkCausesTest, TheStatusTheLogAndACheckTellTheSameCause) {
  suzhou_fails(ReasonCode::link_refused);
  const auto cause = to_text(trust.causes.of(now, suzhou));
  EXPECT_THAT(cause, testing::HasSubstr("tcp://suzhou is refused: start the daemon of suzhou"));
  EXPECT_THAT(log_within(seconds(5)), testing::ElementsAre("link_failed " + cause));
  EXPECT_EQ(to_text(status().at(0).what), "no link to suzhou: " + cause);
  did([&] { trust.checks.begin(now, Ticket{1}, {.site = suzhou}, out); });
  suzhou_fails(ReasonCode::link_refused);
  trust.checks.follow_dialling(now, out);
  EXPECT_EQ(answered().text, "route: " + cause);
}

TEST_F(LinkCausesTest, TheLogHasOneLineForEachChangeOfCauseAndOneForTheEnd) {
  std::size_t lines = 0;
  for (const auto code : {ReasonCode::link_refused, ReasonCode::link_no_answer, ReasonCode::link_refused}) {
    for (int attempt = 0; attempt < 5; ++attempt) {
      suzhou_fails(code);
      lines += log_within(seconds(3)).size();
    }
  }
  EXPECT_EQ(lines, 3u);
  connect(suzhou);
  EXPECT_THAT(log_within(seconds(5)), testing::ElementsAre("link_restored "));
  EXPECT_TRUE(status().empty());
}

TEST_F(LinkCausesTest, AFailureOfAMomentIsNotTold) {
  suzhou_fails(ReasonCode::link_key_refused);
  EXPECT_TRUE(log_within(seconds(1)).empty());
  EXPECT_TRUE(status().empty());
  connect(suzhou);
  EXPECT_TRUE(log_within(seconds(5)).empty());
}

TEST_F(LinkCausesTest, ACutOutweighsWhatTheTransportSeesWhileItLasts) {
  suzhou_fails(ReasonCode::link_awaits_original, seconds(30));
  now.instant += seconds(20);
  suzhou_fails(ReasonCode::link_key_refused);
  EXPECT_EQ(cause_of(suzhou), ReasonCode::link_awaits_original);
  EXPECT_EQ(status({{.what = ReasonCode::no_site_reached}}).at(0).what.code, ReasonCode::no_site_linked)
      << "the firewall is not to blame";
  now.instant += seconds(30);
  suzhou_fails(ReasonCode::link_refused);
  EXPECT_EQ(cause_of(suzhou), ReasonCode::link_refused);
}

TEST_F(LinkCausesTest, TheLineOfASiteThatOnlyOthersReachGetsTheCause) {
  suzhou_fails(ReasonCode::link_no_answer);
  log_within(seconds(5));
  const auto problems = status({{.what = {ReasonCode::only_others_reach, {{"site", suzhou.value}}}}});
  ASSERT_EQ(problems.size(), 1u);
  EXPECT_THAT(to_text(problems.at(0).what), testing::HasSubstr("no answer from tcp://suzhou"));
}

TEST_F(LinkCausesTest, ACheckDialsFirstAndGoesOnIfTheLinkComesUp) {
  suzhou_fails(ReasonCode::link_no_answer);
  did([&] { trust.checks.begin(now, Ticket{1}, {.site = suzhou}, out); });
  EXPECT_EQ(out.redial, std::vector{suzhou});
  connect(suzhou);
  trust.checks.follow_dialling(now, out);
  EXPECT_TRUE(out.replies.empty());
  EXPECT_EQ(count_sent<Inquiry>(suzhou), 1);
}

TEST_F(LinkCausesTest, ACheckWhoseDiallingDoesNotEndTellsTheLastCause) {
  suzhou_fails(ReasonCode::link_key_refused);
  did([&] { trust.checks.begin(now, Ticket{1}, {.site = suzhou}, out); });
  now.instant = trust.checks.deadline().value();
  trust.checks.tick(now, out);
  EXPECT_EQ(answered().failed, "key");
  EXPECT_FALSE(trust.checks.deadline());
}

TEST_F(LinkCausesTest, AGreetingUnderAnotherNameOrIdentityIsOfNoUse) {
  const auto objection = [&](const SiteName& name, const IdentityKey& identity) {
    return trust.causes.objection_to(wujiang, {.site = name, .identity = identity}).code;
  };
  EXPECT_EQ(objection(wujiang, theirs.identity()), ReasonCode::none);
  EXPECT_EQ(objection({"wujiang2"}, theirs.identity()), ReasonCode::link_other_name);
  EXPECT_EQ(objection(wujiang, ours.identity()), ReasonCode::link_other_identity);
}

TEST_F(LinkCausesTest, OnlyAMajorityShowsThatTheOwnClockIsTheWrongOne) {
  shows_clock(wujiang, -minutes(60));
  EXPECT_EQ(cause_of(wujiang), ReasonCode::link_clock_differs);
  EXPECT_TRUE(trust.causes.own(now).empty());
  connect(suzhou);
  shows_clock(suzhou, -minutes(60));
  EXPECT_THAT(to_text(trust.causes.own(now)), testing::HasSubstr("this site is 60 minutes ahead of"));
  log_within(seconds(5));
  ASSERT_EQ(status().size(), 1u);
  EXPECT_FALSE(status().at(0).is_warning);
}

TEST_F(LinkCausesTest, APeerThatIsWellIsAskedRarely) {
  log_within(seconds(1));
  EXPECT_EQ(count_sent<Inquiry>(wujiang), 1);
  shows_clock(wujiang, seconds(3));
  EXPECT_TRUE(log_within(minutes(4)).empty());
  EXPECT_EQ(count_sent<Inquiry>(wujiang), 0);
}

TEST_F(LinkCausesTest, AfterARestartUnderAnEarlyClockTheCertificateCountsAsSoonAsTheClockIsSet) {
  ASSERT_TRUE(trust.service.call(now, CreateFederation{.name = "east"}, out));
  std::map<std::string, std::string> documents;
  for (const auto& put : all_of_type<PutDocument>(out.persist)) documents[put.name] = put.bytes;
  Bench after;
  Now early = now;
  early.wall = later(early.wall, -minutes(60));
  after.trust.admissions->restore(early, documents);
  after.trust.admissions->tick(early, out);
  EXPECT_EQ(after.trust.service.lost_standing().code, ReasonCode::own_certificate_early);
  after.trust.admissions->tick(now, out);
  EXPECT_TRUE(after.trust.service.lost_standing().empty());
  EXPECT_NE(after.trust.admissions->own(), nullptr);
}

}  // namespace
}  // namespace hansa::test
