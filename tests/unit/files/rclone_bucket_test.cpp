// What Hansa makes of rclone's output.
#include "src/files/volumes/rclone_bucket.hpp"

#include <gtest/gtest.h>

#include "messages/datasets.hpp"

namespace hansa::staging {
namespace {

std::string store_says(const std::string& code) {
  return "2026/01/08 20:17:49 Failed to lsf with 2 errors: last error was: error in ListJSON: " + code +
         ": refused\n\tstatus code: 403, request id: 17A, host id: ";
}

// An empty text stands for success.
BucketStyle style_after(const std::string& in_path, const std::string& in_name,
                        const char* endpoint = "https://s3.example.org") {
  return find_bucket_style(endpoint, ":s3:lab/", [&](BucketStyle style, const auto&) {
    const auto& printed = style == BucketStyle::in_path ? in_path : in_name;
    return printed.empty() ? success() : Status(internal_error(printed));
  });
}

TEST(BucketStyles, TheStyleIsThatWhichTheStoreAnswers) {
  EXPECT_EQ(style_after("", ""), BucketStyle::in_path);
  EXPECT_EQ(style_after(store_says("AccessDenied"), ""), BucketStyle::in_host_name);
  EXPECT_EQ(style_after(store_says("SecondLevelDomainForbidden"), store_says("InvalidAccessKeyId")),
            BucketStyle::in_host_name);
  EXPECT_EQ(style_after(store_says("InvalidAccessKeyId"), "no such host"), BucketStyle::in_path);
  EXPECT_EQ(style_after("timeout", "", "http://10.0.0.5:9000"), BucketStyle::in_path) << "an address has no name";
}

TEST(BucketFailures, OnlyWhatEveryHostWouldMeetFailsTheJobAtOnce) {
  const auto meaning = [](const std::string& printed) {
    const auto error = bucket_failure(printed, {});
    return std::string(to_word(reason_of(error).code)) + (error.kind == ErrorKind::refused ? "!" : "");
  };
  EXPECT_EQ(meaning("Failed to copy: failed to open source object: Object in GLACIER, restore first"),
            "objects_archived!");
  EXPECT_EQ(meaning(store_says("InvalidAccessKeyId")), "objects_refused!");
  EXPECT_EQ(meaning("operation error S3: GetObject, https response error StatusCode: 403, RequestID: 1, HostID: 2, api "
                    "error AccessDenied: Access Denied"),
            "objects_refused!");
  EXPECT_EQ(meaning(store_says("KMS.DisabledException")), "objects_withheld");
  EXPECT_EQ(meaning("RequestError: send request failed caused by: dial tcp: connection refused"),
            "objects_not_fetched");
}

TEST(RcloneVersions, AreComparedByTheirNumbers) {
  for (const auto* old : {"rclone v1.50.2\n- go version: go1.99", "rclone v1.9", ""})
    EXPECT_FALSE(is_rclone_new_enough(old)) << old;
  for (const auto* recent : {"rclone v1.52.0", "rclone v1.60.1-DEV", "rclone v1.100.0", "rclone v2.0"})
    EXPECT_TRUE(is_rclone_new_enough(recent)) << recent;
}

}  // namespace
}  // namespace hansa::staging
