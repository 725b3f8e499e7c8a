#include "src/site/config/site_provider.hpp"

#include "src/base/text/locale_name.hpp"
#include "tests/unit/site/config/temp_folder.hpp"

namespace hansa::test {
namespace {

using ZoneOfFile = InTempFolder;

TEST_F(ZoneOfFile, IsNamedByItsLinkOrElseByItsContent) {
  std::filesystem::create_symlink("/usr/share/zoneinfo/Asia/Shanghai", path("link"));
  std::filesystem::copy_file("/usr/share/zoneinfo/Asia/Shanghai", path("copy"));
  std::filesystem::copy_file("/usr/share/zoneinfo/Etc/UTC", path("utc"));
  EXPECT_EQ(zone_of_file(path("link"), zones_folder), "Asia/Shanghai");
  EXPECT_EQ(zone_of_file(path("copy"), zones_folder), "Asia/Shanghai");
  EXPECT_EQ(zone_of_file(path("utc"), zones_folder), "UTC");
  EXPECT_EQ(zone_of_file(path("missing"), zones_folder), "UTC");
  EXPECT_EQ(zone_of_file(write("TZif of no known zone"), zones_folder), unnamed_zone);
}

TEST_F(ZoneOfFile, IsNotUtcIfAnotherZoneIsMountedOverThatFile) {
  std::filesystem::create_directory(path("zoneinfo"));
  for (const char* name : {"zoneinfo/UTC", "zoneinfo/Japan"})
    std::filesystem::copy_file("/usr/share/zoneinfo/Asia/Tokyo", path(name));
  std::filesystem::create_symlink(path("zoneinfo/UTC"), path("localtime"));
  EXPECT_EQ(zone_of_file(path("localtime"), path("zoneinfo/")), "Japan");
}

TEST(LocaleName, HasOneSpellingOfItsCharacterSet) {
  EXPECT_EQ(normal_locale_name("en_US.UTF-8"), "en_US.utf8");
  EXPECT_EQ(normal_locale_name("de_DE.ISO-8859-15@euro"), "de_DE.iso885915@euro");
  EXPECT_EQ(normal_locale_name("POSIX"), "POSIX");
}

TEST(SiteProvider, NamesTheFirstProvisionThatItsMachineLacks) {
  const SiteProvider site({.is_local = true, .locales = {"en_US.utf8"}}, {});
  EXPECT_EQ(site.first_lacking({"zone:Asia/Shanghai", "locale:en_US.utf8", "no-locale:de_DE", "path:/usr/bin/env"}),
            "");
  for (const char* lacking : {"zone:Asia/Nowhere", "zone:?", "locale:de_DE", "no-locale:en_US.utf8",
                              "path:/usr/share/zoneinfo/Asia/Nowhere", "font:of a later release"})
    EXPECT_EQ(site.first_lacking({"zone:Asia/Shanghai", lacking}), lacking);
}

TEST(SiteProvider, TellsNothingOfFilesOutsideUsr) {
  const SiteProvider site({.is_local = true}, {});
  for (const char* outside : {"path:/etc/passwd", "path:/usr/../etc/passwd", "zone:../../../etc/passwd", "path:"})
    EXPECT_EQ(site.first_lacking({outside}), outside);
}

TEST(SiteProvider, RefusesToLookAtTooManyFiles) {
  const SiteProvider site({.is_local = true}, {});
  EXPECT_NE(site.first_lacking(std::vector<std::string>(provisions_max + 1, "path:/usr/bin/env")), "");
}

TEST(SiteProvider, OfPodsHasOnlyWhatItsLabelsDeclare) {
  EXPECT_EQ(SiteProvider({}, {}).first_lacking({"zone:Asia/Shanghai"}), "zone:Asia/Shanghai");
  const SiteProvider site({}, {"path:/usr/share/zoneinfo", "locale:zh_CN.UTF-8"});
  EXPECT_EQ(site.first_lacking({"zone:Asia/Shanghai", "locale:zh_CN.utf8", "path:/usr/bin/env"}), "path:/usr/bin/env");
}

}  // namespace
}  // namespace hansa::test
