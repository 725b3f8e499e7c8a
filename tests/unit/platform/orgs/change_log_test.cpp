#include "src/platform/changes/change_log.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "src/platform/orgs/directory.hpp"
#include "src/platform/sign_in/credentials.hpp"
#include "src/site/store/platform_store.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::platform {
namespace {

struct LoggedPlatform {
  explicit LoggedPlatform(const std::string& path, bool has_log = true) : store(*PlatformStore::open(path)) {
    if (has_log) log = *ChangeLog::open(*store);
  }
  static WallTime now() { return {1'000'000'000}; }

  Credential sign_in(const std::string& subject) const {
    return *credentials->sign_in(
        [&] {
          return directory->sign_in({"https://id", subject, subject});
        },
        "laptop", std::chrono::hours(1), {});
  }
  std::string company(const std::string& name) const {
    const auto made = directory->register_organisation(sign_in(name).person, {.name = name});
    return directory->decide(made->id, OrgState::approved, "")->id;
  }
  std::string send() const {
    auto batch = *log->next_batch();
    EXPECT_TRUE(log->mark_sent(batch).ok());
    return sealed::to_bytes(batch);
  }

  std::unique_ptr<PlatformStore> store;
  std::unique_ptr<Directory> directory = *Directory::open(*store, {.key = "", .clock = now});
  std::unique_ptr<Credentials> credentials = *Credentials::open(*store, now);
  std::unique_ptr<ChangeLog> log;
};

TEST(ChangeLogTest, ChangesSinceTheBackupReturnInAnyOrder) {
  const test::TemporaryFolder folder;
  const LoggedPlatform lost(folder / "lost");
  const auto early = lost.company("early");
  const auto stolen = lost.sign_in("early"), kept = lost.sign_in("early"), clerk = lost.sign_in("clerk");
  const auto link =
      *lost.directory->make_link({.kind = LinkKind::member, .organisation = early}, std::chrono::hours(1));
  const auto backup = *lost.store->snapshot();
  const std::string name = "后来 \"Ltd\" [1]\\";
  const auto later = lost.company(name);
  ASSERT_TRUE(lost.directory->redeem(link.secret, clerk.person).ok());
  std::vector batches{lost.send()};
  ASSERT_TRUE(lost.directory->remove(clerk.person).ok() && lost.credentials->revoke("", stolen.id).ok());
  batches.push_back(lost.send());
  ASSERT_TRUE(lost.directory->decide(early, OrgState::suspended, "unpaid").ok());
  batches.push_back(lost.send());
  EXPECT_TRUE(lost.log->next_batch()->empty());

  std::sort(batches.begin(), batches.end());
  do {
    std::ofstream(folder / "restored", std::ios::binary) << backup;
    const LoggedPlatform restored(folder / "restored");
    ASSERT_TRUE(restored.log->add_unknown({early, later}).ok());
    EXPECT_EQ(restored.directory->organisation(later)->state, OrgState::suspended);
    for (const auto& batch : batches) ASSERT_TRUE(restored.log->apply(*sealed::read_batch(batch)).ok());
    EXPECT_EQ(restored.directory->organisation(later)->name, name);
    EXPECT_EQ(restored.directory->organisation(later)->state, OrgState::approved);
    EXPECT_TRUE(restored.directory->members(later)->at(0).is_administrator);
    EXPECT_EQ(restored.directory->organisation(early)->reason, "unpaid");
    EXPECT_FALSE(restored.directory->person(clerk.person).ok());
    EXPECT_TRUE(restored.directory->links(early)->empty());
    EXPECT_FALSE(restored.credentials->find(stolen.secret).ok());
    EXPECT_TRUE(restored.credentials->find(kept.secret).ok());
  } while (std::next_permutation(batches.begin(), batches.end()));
}

TEST(ChangeLogTest, ChangesOutrankABackupFromBeforeTheLog) {
  const test::TemporaryFolder folder;
  LoggedPlatform lost(folder / "lost", false);
  const auto early = lost.company("early");
  std::ofstream(folder / "restored", std::ios::binary) << *lost.store->snapshot();
  const auto later = lost.company("later");
  lost.log = *ChangeLog::open(*lost.store);
  ASSERT_TRUE(lost.directory->decide(early, OrgState::suspended, "unpaid").ok());

  const LoggedPlatform restored(folder / "restored");
  ASSERT_TRUE(restored.log->apply(*sealed::read_batch(lost.send())).ok());
  EXPECT_EQ(restored.directory->organisation(early)->state, OrgState::suspended);
  EXPECT_EQ(restored.directory->members(later)->size(), 1u);
}

}  // namespace
}  // namespace hansa::platform
