// The selector as parameters, lists of chosen fields, and the cancellation of a selection.
#include "src/api/json/selector_query.hpp"
#include "tests/unit/gateway/gateway_fixture.hpp"

namespace hansa {
namespace {

struct Selections : GatewayTest {
  void SetUp() override {
    start();
    post("/v1/jobs", small_job);
    post("/v1/jobs", R"({"name":"other","script":"#!/bin/sh\n"})");
  }
};

TEST(SelectorParameters, AreReadAsTheyWereWritten) {
  const JobSelector written{.phase = JobPhase::any,
                            .source = JobSource::own,
                            .folds_arrays = true,
                            .jobs = {{.number = 7}, {{"taihu"}, 8, 0}},
                            .users = {"ana", ""},
                            .other_than_users = {"bo"},
                            .names = {"a,b&c"},
                            .search = "x",
                            .states = {"PENDING", "RUNNING"},
                            .accounted_states = {"DEADLINE"},
                            .from = {1},
                            .until = {2},
                            .ended_from = {3},
                            .ended_until = {4},
                            .accounts = {"lab"},
                            .qos = {"high"},
                            .licenses = {"ansys"},
                            .reservations = {"r"},
                            .wckeys = {"k"},
                            .origins = {"wujiang"},
                            .hosts = {"taihu"},
                            .sites = {"huqiu"},
                            .pools = {"gpu"},
                            .nodes = {"login", "n08", "n10", "n11", "n9", "taihu:a100"},
                            .as_submitted = true};
  for (const auto& selector : {written, JobSelector{}, JobSelector{.users = {""}, .nodes = {""}}}) {
    JobSelector read;
    EXPECT_TRUE(gateway::read_selector(gateway::selector_parameters(selector), read).empty());
    EXPECT_TRUE(read == selector);
  }
}

TEST_F(Selections, AListOfFieldsHasALineForEachJobAndNoOtherField) {
  const auto list = get("/v1/jobs?fields=name,task,request.nodes,request.pools,outcome.exit_code,later,number");
  EXPECT_EQ(list.headers.at("content-type"), "application/x-ndjson");
  EXPECT_EQ(list.body,
            "{\"number\":1042,\"name\":\"hello\",\"request\":{\"nodes\":1}}\n"
            "{\"number\":1043,\"name\":\"other\",\"request\":{\"nodes\":1}}\n");
  EXPECT_FALSE(api_.last_list()->counts);
  EXPECT_EQ(get("/v1/jobs?fields=all&job=1043").json(), get("/v1/jobs").json()["jobs"][1]);
  EXPECT_EQ(get("/v1/jobs?fields=id&order=newest&limit=1").headers.at("x-total-count"), "2");
}

TEST_F(Selections, AnUnknownParameterIsRefusedOnlyWithFields) {
  EXPECT_EQ(get("/v1/jobs?colour=red").status, 200);
  EXPECT_EQ(get("/v1/jobs?colour=red&fields=id").status, 400);
  for (const std::string wrong : {"job=x", "ended_from_ms=x", "nodes=n%5B1-"})
    EXPECT_EQ(get("/v1/jobs?" + wrong).status, 400) << wrong;
}

TEST_F(Selections, ACancellationThatCouldMeanTooManyJobsIsRefused) {
  for (const std::string query :
       {"", "?usr=ana", "?user=", "?name=hello&user=", "?name=hello&state=,", "?from_ms=0", "?as_submitted=1",
        "?only_guests=0", "?name=hello&history=all", "?name=hello&number=0", "?name=hello&limit=1"})
    EXPECT_EQ(post("/v1/jobs/cancel" + query).status, 400) << query;
  EXPECT_EQ(post("/v1/jobs/cancel?name=hello", R"({"jobs":[]})").status, 400);
  EXPECT_EQ(post("/v1/jobs/cancel", nlohmann::json{{"jobs", std::vector<std::string>(1'001, "1042")}}.dump()).status,
            400);
  EXPECT_EQ(post("/v1/jobs/cancel?name=hello", R"({"jobs":["?"]})").json()["failed"].size(), 1U);
  EXPECT_EQ(post("/v1/jobs/actions", R"({"act":"cancel"})").json()["done"].size(), 0U);
  EXPECT_TRUE(api_.acts().empty());
}

TEST_F(Selections, ACancellationIsOneCallAndNamesJobsAsItsRequestDid) {
  const auto calls = api_.calls();
  const auto named = post("/v1/jobs/cancel", R"({"jobs":["1042","wujiang-1043","9"]})").json();
  EXPECT_EQ(api_.calls(), calls + 1);
  EXPECT_EQ(named["done"], (nlohmann::json{"1042", "wujiang-1043"}));
  EXPECT_EQ(named["failed"][0]["job"], "9");
  EXPECT_EQ(named["failed"][0]["kind"], "not_found");
  EXPECT_EQ(post("/v1/jobs/cancel?name=other").json()["done"], nlohmann::json{"wujiang-1043"});
}

}  // namespace
}  // namespace hansa
