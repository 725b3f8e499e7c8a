#include "src/site/centre/job_calls.hpp"

#include "tests/unit/site/centre/one_passage.hpp"

namespace hansa::centre {
namespace {

std::string with_json(const std::string& first_line, const std::string& body, const std::string& more_headers = "") {
  return first_line + "\r\nContent-Type: application/json\r\nContent-Length: " + std::to_string(body.size()) +
         more_headers + "\r\n\r\n" + body;
}

class PassedCalls : public test::OnePassage {
 protected:
  void expect_answer(const std::string& target, const std::string& body, const std::string& passed) const {
    EXPECT_EQ(calls_.response_for_host("GET " + target + " HTTP/1.1", with_json("HTTP/1.1 200 OK", body)),
              with_json("HTTP/1.1 200 OK", passed));
  }

  const Hop hop_ = index_.find(gansu_, at_host_).value_or(Hop{});
  const std::shared_ptr<const PassageIndex::Names> names_ = index_.names();
  const JobCalls calls_{jiangsu_, *hop_.route, *names_};
};

TEST_F(PassedCalls, TheOriginGetsTheNamesThatItKnows) {
  EXPECT_EQ(calls_.request_for_origin(with_json("POST /v1/jobs/jiangsu-000000-17/update?user=u0123456789 HTTP/1.1",
                                                R"({"after":"jiangsu-000000-16"})")),
            with_json("POST /v1/jobs/taihu-17/update?user=ana HTTP/1.1", R"({"after":"taihu-16"})",
                      "\r\nHansa-Through-Centre: 1"));
}

TEST_F(PassedCalls, TheJobGetsNamesThatItCanUseAgainAndNoOthers) {
  expect_answer("/v1/jobs/17", R"({"id":"taihu-17","origin":"taihu","user":"ana","reason":"taihu-16 runs at huqiu"})",
                R"({"id":"jiangsu-000000-17","origin":"jiangsu-000000",)"
                R"("reason":"jiangsu-000000-16 runs at cn/east","user":"u0123456789"})");
}

TEST_F(PassedCalls, AListOfSitesLosesTheOtherMembersAndAllAddresses) {
  expect_answer("/v1/sites", R"({"sites":[{"site":"taihu","endpoints":["tcp://10.0.0.1:7700"]},{"site":"huqiu"}]})",
                R"({"sites":[{"endpoints":[],"site":"jiangsu-000000"}]})");
}

TEST_F(PassedCalls, WhatTheUserHasNamedStaysAsItIs) {
  expect_answer("/v1/jobs/17", R"({"folder":"/data/taihu","name":"taihu"})",
                R"({"folder":"/data/taihu","name":"taihu"})");
  expect_answer("/v1/jobs/17/outputs", R"({"modified":["taihu"]})", R"({"modified":["taihu"]})");
}

TEST_F(PassedCalls, AnAnswerThatIsNoJsonAfterAllBecomesAnError) {
  EXPECT_THAT(calls_.response_for_host("GET /v1/me", with_json("HTTP/1.1 200 OK", "{taihu")),
              testing::StartsWith("HTTP/1.1 503"));
}

}  // namespace
}  // namespace hansa::centre
