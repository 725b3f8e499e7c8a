#include "src/site/staging/inputs/submission_reader.hpp"

#include <future>

#include "tests/unit/site/staging/one_part.hpp"

namespace hansa::staging {
namespace {

struct OwnFolders : UserFolders {
  Result<Manifest> read(const JobHome& home, const BundleLimits&, ChunkSink& sink, bool reads_all) override {
    if (home.account != "mei" && home.account != "root") released.wait();
    if (!reads_all && remembered) return *remembered;
    return pack_all(home.folder, {}, sink);  // without limits, as if files grew after they were measured
  }
  Result<WrittenBack> write(const JobHome&, const WriteBack&, ChunkSource&) override { return refusal("read only"); }
  void stop() override {}

  std::optional<Manifest> remembered;  // what the user's cache says of the folder
  std::promise<void> release;
  std::shared_future<void> released = release.get_future();
};

struct ReadingASubmission : OnePart {
  ReadingASubmission() { with_users.seams.users = &users; }
  void TearDown() override {
    users.release.set_value();
    OnePart::TearDown();
  }
  void start(const std::string& folder, const std::string& account) {
    reader.start({run, Shared<JobHome>(JobHome{.account = account, .folder = folder}), payload});
  }
  FolderRead read(const std::string& folder, const std::string& account = "mei") {
    start(folder, account);
    return next<FolderRead>();
  }

  bool has_ended(const JobId&) override { return is_cancelled; }

  bool is_cancelled = false;
  OwnFolders users;
  Context with_users = context;
  SubmissionReader reader{with_users};
};

TEST_F(ReadingASubmission, MakesItsFilesTheInputsOnceTheyAreOnDisk) {
  work.write("train.py", "import torch");
  const auto job = decode<JobPayload>(*read(work.path()).payload).value();
  EXPECT_THAT(paths_in(job.inputs), testing::ElementsAre("train.py"));
  EXPECT_TRUE(job.changes_only);
  EXPECT_TRUE(chunks->missing(chunks_of(job.inputs)).empty());
  EXPECT_TRUE(chunks->is_synced(chunks_of(job.inputs)));
}

TEST_F(ReadingASubmission, ReadsAllFilesIfTheUsersCacheNamesAChunkThatThisUserHasNotSent) {
  work.write("train.py", "import torch");
  ASSERT_TRUE(uploads.put_bytes({.user = ChunkOwner::user("bob")}, chunk_hash("of bob"), "of bob").ok());
  users.remembered = at_peer({{"remembered", "of bob"}});
  EXPECT_THAT(paths_in(decode<JobPayload>(*read(work.path()).payload)->inputs), testing::ElementsAre("train.py"));
  users.remembered = at_peer({{"remembered", "import torch"}});
  EXPECT_THAT(paths_in(decode<JobPayload>(*read(work.path()).payload)->inputs), testing::ElementsAre("remembered"));
}

TEST_F(ReadingASubmission, StopsWhenItsJobIsCancelled) {
  work.write("train.py", "import torch");
  is_cancelled = true;
  EXPECT_FALSE(read(work.path()).problem.empty());
  EXPECT_FALSE(chunks->has(chunk_hash("import torch")));
}

TEST_F(ReadingASubmission, WaitsForNoFolderOfAnotherAccount) {
  for (int job = 0; job < 200; ++job) start(work.path(), "slow" + std::to_string(job % 40));
  EXPECT_TRUE(read(work.path()).problem.empty());
  for (int user = 40; user < 100; ++user) start(work.path(), "slow" + std::to_string(user));
  EXPECT_TRUE(read(work.path(), "root").problem.empty()) << "though all threads of users are taken";
}

TEST_F(ReadingASubmission, StopsAtTheLimitInASparseFileThatHasGrown) {
  options.input_limits.bytes_max = chunk_bytes_max;
  work.write("sparse", "");
  std::filesystem::resize_file(work.path("sparse"), 4 * chunk_bytes_max);
  EXPECT_EQ(read(work.path()).problem.code, ReasonCode::bundle_too_large);
}

TEST_F(ReadingASubmission, NamesAFolderThatIsGone) {
  EXPECT_THAT(to_text(read(work.path("gone")).problem), testing::HasSubstr("gone"));
}

}  // namespace
}  // namespace hansa::staging
