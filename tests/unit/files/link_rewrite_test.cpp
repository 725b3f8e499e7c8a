#include <gtest/gtest.h>

#include "src/files/inputs/link_rewrite.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::staging {
namespace {

TEST(RelativeTarget, LeadsToTheSameFile) {
  EXPECT_EQ(relative_target("/run/7", "latest", "/run/7/epoch9"), "epoch9");
  EXPECT_EQ(relative_target("/run/7", "ck/latest", "/run/7/ck/epoch9/"), "epoch9");
  EXPECT_EQ(relative_target("/run/7", "a/b/l", "/run/7/a/c"), "../c");
  EXPECT_EQ(relative_target("/run/7", "a/l", "/run/7/a"), ".");
  EXPECT_EQ(relative_target("/run/7/", "a/b/up", "//run/./7/x"), "../../x");
  EXPECT_EQ(relative_target("/run/7", "self", "/run/7"), ".");
  EXPECT_EQ(relative_target("/run/7", "a/self", "/run/7"), "..");
  EXPECT_EQ(relative_target("/run/7", "l", "/run/7/../7/x"), "x");
  EXPECT_EQ(relative_target("/run/7", "l", "/run/7/link/../x"), "link/../x") << "the '..' may cross a link";
}

TEST(RelativeTarget, IsNothingOutsideOfTheFolder) {
  for (const auto* target : {"/run/70", "/run", "/", "/run/7/..", "/run/7/../8", "epoch9", ""}) {
    EXPECT_EQ(relative_target("/run/7", "latest", target), std::nullopt) << target;
  }
}

TEST(OwnLinks, AreRecognisedByTheFoldersRealPathToo) {
  const test::TemporaryFolder folder;
  folder.folder("disk/work");
  folder.link("state", "disk");
  const auto real = std::filesystem::canonical(folder.path("disk/work")).string();
  for (const auto& known_as : {folder.path("state/work"), real}) {
    std::vector<ManifestEntry> found{{.path = "latest", .kind = EntryKind::link, .target = known_as + "/step"}};
    make_own_links_relative(folder.path("state/work"), found);
    EXPECT_EQ(found[0].target, "step") << known_as;
  }
}

}  // namespace
}  // namespace hansa::staging
