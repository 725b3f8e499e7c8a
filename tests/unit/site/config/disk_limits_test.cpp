#include "src/site/config/disk_limits.hpp"

#include <gtest/gtest.h>

namespace hansa {
namespace {

SiteConfig on_disk_of(std::uint64_t gib, std::string_view given = {}) {
  SiteConfig config;
  fit_limits_to({gib << 30, gib << 30}, config, [&](std::string_view key) { return key == given; });
  return config;
}

TEST(DiskLimits, AModelOf150GBCanBeAResultOnADiskOf500GiB) {
  const auto limits = on_disk_of(500).limits;
  EXPECT_GT(limits.output_bytes_max, 150'000'000'000U);
  EXPECT_GT(limits.chunk_store_bytes_max, 2 * limits.output_bytes_max);
}

TEST(DiskLimits, WhatMayBeUploadedFitsTheCacheOnAnyDisk) {
  for (const std::uint64_t gib : {0, 20, 500, 100'000})
    EXPECT_LT(on_disk_of(gib).volumes.bytes_max, on_disk_of(gib).volumes.cache_bytes_max);
  EXPECT_GT(on_disk_of(100'000).volumes.bytes_max, std::uint64_t{30} << 40);
}

TEST(DiskLimits, ALimitThatTheOperatorWroteStays) {
  EXPECT_EQ(on_disk_of(500, "limits.output_bytes_max").limits.output_bytes_max, LimitsConfig().output_bytes_max);
}

}  // namespace
}  // namespace hansa
