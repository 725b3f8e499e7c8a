// A configuration means the same however people write it, and editors save it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

#include "src/site/config/site_config.hpp"
#include "tests/unit/site/config/temp_folder.hpp"

namespace hansa {
namespace {

struct AsPeopleWrite : test::InTempFolder {
  SiteConfig good(const std::string& text) {
    auto config = load_config(write(text));
    EXPECT_TRUE(config.ok()) << (config.ok() ? "" : config.error().text);
    return config.ok() ? *config : SiteConfig{};
  }
};

TEST_F(AsPeopleWrite, EveryUnitOfASizeIsAPowerOf1024) {
  for (const auto* size :
       {"10GiB", "10 GiB", "10G", "10 GB", "10g", "10gb", "10240M", "10737418240", "10737418240 B"}) {
    EXPECT_EQ(good("site = 'taihu'\n[limits]\noutput_bytes_max = '" + std::string(size) + "'").limits.output_bytes_max,
              10ULL << 30U)
        << size;
  }
}

TEST_F(AsPeopleWrite, AFileMayBeginWithAByteOrderMarkOrBeUtf16) {
  EXPECT_EQ(good("\xEF\xBB\xBFsite = 'taihu'\r\nregion = 'cn'\r\n").region, "cn");
  std::string wide = "\xFF\xFE";
  for (const char c : std::string("site = 'taihu'\r\nregion = 'cn'\r\n")) wide += {c, '\0'};
  EXPECT_EQ(good(wide).region, "cn");
}

TEST_F(AsPeopleWrite, ALineThatIsNotUtf8IsNamed) {
  const auto config =
      load_config(write("site = 'taihu'\n# Gr\xF6\xDF"
                        "e\n"));
  ASSERT_FALSE(config.ok());
  EXPECT_THAT(config.error().text, testing::HasSubstr("hansad.toml:2: this line is not UTF-8"));
}

TEST_F(AsPeopleWrite, ARegionMayBeNamedInAnyScript) {
  EXPECT_EQ(good("site = 'taihu'\nregion = '中国/苏州'").region, "中国/苏州");
  EXPECT_FALSE(load_config(write("site = 'taihu'\nregion = '中国//苏州'")).ok());
}

TEST_F(AsPeopleWrite, PathsAreRelativeToTheFileOrToTheHomeFolder) {
  const auto config = good(
      "site = 'taihu'\nstate = '~/hansa'\nhttp = '127.0.0.1:7780'\ntls_certificate = 'tls/a.pem'\ntls_key = "
      "'tls/a.key'");
  EXPECT_EQ(config.state, std::string(std::getenv("HOME")) + "/hansa");
  EXPECT_EQ(config.tls_certificate, (folder_ / "tls/a.pem").string());
  EXPECT_EQ(config.tls_key, (folder_ / "tls/a.key").string());
}

}  // namespace
}  // namespace hansa
