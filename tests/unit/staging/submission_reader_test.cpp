#include "src/staging/inputs/submission_reader.hpp"

#include "tests/unit/staging/one_part.hpp"

namespace hansa::staging {
namespace {

struct OwnFolders : UserFolders {
  Result<Manifest> read(const JobHome& home, const BundleLimits& limits, ChunkSink& sink) override {
    return pack_all(home.folder, limits, sink);
  }
  Result<WrittenBack> write(const JobHome&, const WriteBack&, ChunkSource&) override { return refusal("read only"); }
  void stop() override {}
};

struct ReadingASubmission : OnePart {
  ReadingASubmission() { with_users.seams.users = &users; }
  FolderRead read(const std::string& folder) {
    reader.start({run, Shared<JobHome>(JobHome{.account = "mei", .folder = folder}), payload});
    return next<FolderRead>();
  }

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

TEST_F(ReadingASubmission, NamesAFolderThatIsGone) {
  EXPECT_THAT(to_text(read(work.path("gone")).problem), testing::HasSubstr("gone"));
}

}  // namespace
}  // namespace hansa::staging
