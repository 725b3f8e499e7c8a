#include "src/client/files/bucket_key.hpp"

#include <gtest/gtest.h>

namespace hansa::client {
namespace {

TEST(BucketKey, IsReadFromTheFilesInWhichPeopleHaveIt) {
  for (const auto* text : {"access_key_id = AK7\nsecret_access_key = a+b/c=",
                           "\xef\xbb\xbf[r]\r\naccess_key_id=AK7 \r\n#secret_key=old\r\nsecret_key=a+b/c=\r\n",
                           "export AWS_ACCESS_KEY_ID='AK7'\nexport AWS_SECRET_ACCESS_KEY=\"a+b/c=\"  # read-only\n",
                           "Access key ID,Secret access key\r\nAK7,a+b/c=\r\n",
                           "User,AccessKey ID,AccessKey Secret\n\"ana\",\"AK7\",\"a+b/c=\"\n\n"}) {
    const auto key = parse_bucket_key(text);
    ASSERT_TRUE(key) << text;
    EXPECT_EQ(key->id + " " + key->secret, "AK7 a+b/c=");
  }
}

TEST(BucketKey, SeveralKeysOrOneThatExpiresAreRefusedWithoutBeingShown) {
  for (const std::string more : {"access_key_id = AK8", "aws_session_token = x"}) {
    const auto key = parse_bucket_key("access_key_id = AK7\nsecret_access_key = s3cret\n" + more);
    ASSERT_FALSE(key);
    EXPECT_EQ(key.error().text.find("s3cret"), std::string::npos);
  }
}

}  // namespace
}  // namespace hansa::client
