#include "src/site/backup/peer_copies/records/changes.hpp"

#include <gtest/gtest.h>

namespace hansa::sealed {
namespace {

TEST(SealedBytes, WhatRelease040SealedIsReadAndWrittenAlike) {
  const std::string bytes =
      R"([[0,"0a1b2c3d",7,["丝绸 \"Ltd\"","ana@example.org","91320","",3,"unpaid",1000]],)"
      R"([1,"ana",8,["","subject","Ana",2000,"0a1b2c3d",1,"ana@example.org","$argon2id$x","bo"]],)"
      R"([1,"bo",9,null],[2,"sign-in",9,null],[4,"org:0a1b2c3d:bo",9,["Bo"]],[9,"anax",9,null]])";
  const Batch batch{{Kind::organisation, "0a1b2c3d", 7,
                     Organisation{"丝绸 \"Ltd\"", "ana@example.org", "91320", "", 3, "unpaid", 1000}},
                    {Kind::person, "ana", 8,
                     Member{"", "subject", "Ana", 2000, "0a1b2c3d", 1, "ana@example.org", "$argon2id$x", "bo"}},
                    {Kind::person, "bo", 9},
                    {Kind::credential, "sign-in", 9},
                    {Kind::former_member, "org:0a1b2c3d:bo", 9, FormerMember{"Bo"}},
                    {Kind::password, "anax", 9}};
  EXPECT_EQ(read_batch(bytes), batch);
  EXPECT_EQ(to_bytes(batch), bytes);
  const Batch token{{Kind::token, "5e1f09aa"}};
  EXPECT_EQ(read_batch("token 5e1f09aa"), token);
  EXPECT_EQ(to_bytes(token), "token 5e1f09aa");
}

TEST(SealedBytes, AMemberOfRelease030HasNoPassword) {
  const Batch batch{{Kind::person, "ana", 8, Member{"", "subject", "Ana", 2000, "0a1b2c3d", 1, "", "", ""}}};
  EXPECT_EQ(read_batch(R"([[1,"ana",8,["","subject","Ana",2000,"0a1b2c3d",1]]])"), batch);
}

TEST(SealedBytes, ABanDiffersFromItsLifting) {
  const Batch batch{{Kind::ban, "a", 1, Ban{}}, {Kind::ban, "b", 2}, {Kind::session, "c", 0, SignOut{"d", 3}}};
  EXPECT_EQ(read_batch(to_bytes(batch)), batch);
}

TEST(SealedBytes, AnUnknownKindIsLeftOutAndOtherBytesAreNoBatch) {
  EXPECT_EQ(read_batch(R"([[77,"new",1,[1]],[3,"link",1,null,"appended"]])"), (Batch{{Kind::link, "link", 1}}));
  for (const auto* bytes : {"", "{}", "[1]", "[[0,1,2,3]]", "[[256,\"a\",1,null]]", "[[3,\"a\",1,null]"})
    EXPECT_FALSE(read_batch(bytes)) << bytes;
}

}  // namespace
}  // namespace hansa::sealed
