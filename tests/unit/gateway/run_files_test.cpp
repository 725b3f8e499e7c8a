#include "src/api/json/json_run_files.hpp"
#include "tests/unit/gateway/gateway_fixture.hpp"

namespace hansa {
namespace {

class RunFilesRoutes : public GatewayTest {
 protected:
  void SetUp() override {
    start();
    post("/v1/jobs", small_job);
  }
};

TEST_F(RunFilesRoutes, AFolderIsListedInPages) {
  run_files_.write("a 100%.txt", "alpha", true);
  run_files_.write("caf\xe9", "coffee");
  run_files_.files_in_page = 1;
  const auto first = get("/v1/jobs/1042/files?results=1&only=a*&only=c%2A").json();
  ASSERT_EQ(first["files"].size(), 1u) << first;
  EXPECT_EQ(first["files"][0]["path"], "a 100%25.txt");
  EXPECT_EQ(first["files"][0]["size_bytes"], 5);
  EXPECT_EQ(first["files"][0]["is_input"], true);
  EXPECT_EQ(first["next"], "a 100%25.txt");
  const auto second = get("/v1/jobs/1042/files?after=a%20100%2525.txt").json();
  EXPECT_EQ(second["files"][0]["path"], "caf%E9");
  EXPECT_TRUE(second["next"].is_null());
  EXPECT_EQ(run_files_.queries[0].patterns, (std::vector<std::string>{"a*", "c*"}));
  EXPECT_TRUE(run_files_.queries[0].results);
  EXPECT_FALSE(run_files_.queries[1].results);
  EXPECT_EQ(get("/v1/jobs/1042/files?after=%25").status, 400);
}

TEST_F(RunFilesRoutes, SlicesComeBehindALineThatDescribesThem) {
  run_files_.write("out,1", "first");
  run_files_.write("caf\xe9", "second\n");
  const auto answer = get("/v1/jobs/1042/files/content?slice=1,3,out,1&slice=0,9,caf%25E9&slice=0,1,gone");
  EXPECT_EQ(answer.headers.at("content-type"), "application/octet-stream");
  const auto read = gateway::read_slices_text(answer.body);
  ASSERT_TRUE(read.ok()) << answer.body;
  EXPECT_EQ(read->bytes, "irssecond\n");
  ASSERT_EQ(read->facts.size(), 3u);
  EXPECT_EQ(read->facts[0].size, 3u);
  EXPECT_EQ(read->facts[0].file_bytes, 5u);
  EXPECT_NE(read->facts[2].error, "");
}

TEST_F(RunFilesRoutes, SlicesThatMakeNoSenseAreRefused) {
  for (const auto* query : {"", "?slice=", "?slice=0,1", "?slice=0,1,", "?slice=-1,1,a", "?slice=0,x,a",
                            "?slice=0,4194305,a", "?slice=0,4194304,a&slice=0,1,b", "?slice=0,1,%25zz"}) {
    EXPECT_EQ(get("/v1/jobs/1042/files/content" + std::string(query)).status, 400) << query;
  }
  EXPECT_TRUE(run_files_.reads.empty());
}

TEST(RunFilesPaths, AnyBytesSurviveJson) {
  for (const std::string path : {"plain", "100%", "%41", "caf\xe9/\xff\xfe", "\xe4\xb8\xad\xe6\x96\x87", "a\nb"}) {
    const auto text = gateway::escape_path(path);
    EXPECT_EQ(gateway::unescape_path(text), path) << text;
  }
  EXPECT_EQ(gateway::escape_path("\xe4\xb8\xad"), "\xe4\xb8\xad");
}

TEST(RunFilesPaths, AnAnswerThatIsCutOffIsNoticed) {
  const auto text = gateway::slices_text({.facts = {{.size = 4}}, .bytes = "1234"});
  EXPECT_TRUE(gateway::read_slices_text(text).ok());
  for (std::size_t size = 0; size < text.size(); ++size) {
    EXPECT_FALSE(gateway::read_slices_text(text.substr(0, size)).ok()) << size;
  }
}

}  // namespace
}  // namespace hansa
