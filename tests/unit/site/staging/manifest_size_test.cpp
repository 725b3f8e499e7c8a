#include <gtest/gtest.h>

#include "protocol/wire/codec.hpp"
#include "protocol/wire/limits.hpp"
#include "src/files/manifest_size.hpp"

namespace hansa::staging {
namespace {

TEST(ManifestSize, IsWhatTheCodecWrites) {
  Manifest manifest;
  EXPECT_EQ(encoded_bytes(manifest), encode(manifest).size());
  const std::uint64_t sizes[] = {0, 127, 128, 255, 256, 65'535, 65'536, 1ull << 32};
  for (std::size_t i = 0; i < 70'000; ++i) {
    ManifestEntry entry{
        .path = std::string(1 + i % 300, 'p'), .mode = i % 3 == 0 ? 0755u : 0u, .size_bytes = sizes[i % 8]};
    entry.target = std::string(i % 40, 't');
    entry.chunks.resize(i % 18);
    if (i % 5 != 0) entry.modified_ns = static_cast<std::int64_t>(sizes[i % 8] << (i % 30));
    manifest.entries.push_back(std::move(entry));
    if (i < 20 || i == 69'999) {
      EXPECT_EQ(encoded_bytes(manifest), encode(manifest).size()) << i;
    }
  }
}

TEST(ManifestSize, SixtyThousandFilesFitIntoAMessageWithoutTheirTimes) {
  Manifest manifest;
  for (int i = 0; i < 60'000; ++i) {
    const auto path = "data/part-" + std::to_string(10 + i / 1000) + "/" + std::to_string(10'000 + i) + ".csv";
    manifest.entries.push_back({.path = path, .size_bytes = 1000, .chunks = {{}}, .modified_ns = 1ll << 60});
  }
  EXPECT_GT(encoded_bytes(manifest), limits::control_frame_bytes_max);
  drop_times(manifest);
  EXPECT_LT(encoded_bytes(manifest), limits::control_frame_bytes_max - (64u << 10));
}

}  // namespace
}  // namespace hansa::staging
