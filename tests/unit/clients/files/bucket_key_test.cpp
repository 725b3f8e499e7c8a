#include "src/clients/command/files/bucket_key.hpp"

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

TEST(BucketKey, KeepsItsColumnsHoweverASpreadsheetSavedThem) {
  for (const auto* text : {"User,Access key ID,Secret access key\n\"Li, \"\"Ana\"\"\",AK7,\"a,b\"\n",
                           "\"Note: a; b, c\",Access key ID,Secret access key\r\"two\nlines\",AK7,\"a,b\"\r,,\r",
                           "Keys, May\nsep=;\nUser;Access key ID;Secret access key\n;AK7;a,b\n",
                           "SecretId\tSecretKey\nAK7\ta,b\nSecretId\tSecretKey\n"}) {
    const auto key = parse_bucket_key(text);
    ASSERT_TRUE(key) << text;
    EXPECT_EQ(key->id + " " + key->secret, "AK7 a,b");
  }
}

TEST(BucketKey, ARowWhoseColumnsHaveShiftedIsRefusedWithoutBeingShown) {
  for (const std::string row : {"Li, Ana,AK7,s3cret", "\"Li,AK7,s3cret"}) {
    const auto key = parse_bucket_key("User,Access key ID,Secret access key\n" + row);
    ASSERT_FALSE(key) << row;
    EXPECT_NE(key.error().text.find("in quotes"), std::string::npos);
    EXPECT_EQ(key.error().text.find("s3cret"), std::string::npos);
  }
  EXPECT_FALSE(parse_bucket_key("access_key_id = AK7\nsecret_access_key = " + std::string(65'536, 's')));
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
