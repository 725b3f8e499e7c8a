// Whose store is believed to be whose, told by whom.
#include "protocol/controller/store_book.hpp"

#include <gmock/gmock.h>

#include <map>

#include "protocol/admission/documents.hpp"

namespace hansa {
namespace {

StoreId store_named(std::uint8_t first) {
  StoreId id;
  id.bytes[0] = first;
  return id;
}

class StoreBookTest : public testing::Test {
 protected:
  const SiteName wujiang{"wujiang"}, taihu{"taihu"}, mallory{"mallory"};

  // What a daemon finds that starts with all that was persisted so far.
  void start_again() {
    for (const auto& record : out.persist) {
      const auto& document = std::get<PutDocument>(record);
      documents[document.name] = document.bytes;
    }
    book = fresh();
    book.restore(documents);
  }
  StoreBook fresh() {
    return {wujiang, store_named(1), [this](const SiteName& site) {
              const auto member = members.find(site);
              return member == members.end() ? nullptr : &member->second;
            }};
  }
  // As builds make them that name a store's maker.
  StoreId store_of(const SiteName& site, std::uint8_t first = 9) {
    return make_store_id(members.at(site), store_named(first).bytes);
  }

  std::map<SiteName, IdentityKey> members{{taihu, {{7, 7}}}, {mallory, {{7, 8}}}};
  std::map<std::string, std::string> documents;
  Effects out;
  StoreBook book = fresh();
};

TEST_F(StoreBookTest, KnowsItsOwnAndNobodyElsesBeforeHearingOfIt) {
  EXPECT_EQ(book.of(wujiang), store_named(1));
  EXPECT_EQ(book.of(taihu), std::nullopt);
}

TEST_F(StoreBookTest, ARecordCountsUntilTheSiteSpeaksItself) {
  EXPECT_TRUE(book.recorded(taihu, store_named(2), out));
  EXPECT_TRUE(book.recorded(taihu, store_named(3), out)) << "the newer record";
  EXPECT_TRUE(book.said(taihu, store_named(4), out));
  EXPECT_FALSE(book.recorded(taihu, store_named(2), out));
  EXPECT_EQ(book.of(taihu), store_named(4));
}

TEST_F(StoreBookTest, ARecordCountsAgainOnceTheLinkIsDown) {
  EXPECT_TRUE(book.said(taihu, store_named(2), out));
  book.link_down(taihu);
  EXPECT_TRUE(book.recorded(taihu, store_named(3), out));
  EXPECT_EQ(book.of(taihu), store_named(3));
}

TEST_F(StoreBookTest, ARecordOfAStoreThatItsSiteReplacedIsNeverBelievedAgainAlsoAfterARestart) {
  EXPECT_TRUE(book.said(taihu, store_named(2), out));
  EXPECT_TRUE(book.said(taihu, store_named(3), out));
  book.link_down(taihu);
  EXPECT_FALSE(book.recorded(taihu, store_named(2), out));
  start_again();
  EXPECT_FALSE(book.recorded(taihu, store_named(2), out));
  EXPECT_EQ(book.of(taihu), std::nullopt) << "until it is heard";
  EXPECT_TRUE(book.recorded(taihu, store_named(3), out));
}

TEST_F(StoreBookTest, AStoreThatCameBackIsBelievedOfItsSite) {
  EXPECT_TRUE(book.said(taihu, store_named(2), out));
  EXPECT_TRUE(book.said(taihu, store_named(3), out));
  EXPECT_TRUE(book.said(taihu, store_named(2), out));
  book.link_down(taihu);
  EXPECT_TRUE(book.recorded(taihu, store_named(2), out));
  EXPECT_FALSE(book.recorded(taihu, store_named(3), out)) << "now that one is gone";
}

TEST_F(StoreBookTest, NobodyTakesAnothersStoreNeitherOnALinkNorByARecordNorOverARestart) {
  EXPECT_TRUE(book.recorded(taihu, store_named(2), out));
  start_again();
  EXPECT_FALSE(book.said(mallory, store_named(2), out));
  EXPECT_FALSE(book.recorded(mallory, store_named(2), out));
  EXPECT_EQ(book.of(mallory), std::nullopt);
  EXPECT_TRUE(book.said(taihu, store_named(2), out));
  EXPECT_EQ(book.of(taihu), store_named(2));
}

TEST_F(StoreBookTest, NobodyMakesAnothersStoreGoneByNamingItAndThenItsOwn) {
  EXPECT_TRUE(book.said(taihu, store_named(2), out));
  EXPECT_FALSE(book.said(mallory, store_named(2), out));
  EXPECT_TRUE(book.said(mallory, store_named(3), out));
  book.link_down(taihu);
  EXPECT_TRUE(book.recorded(taihu, store_named(2), out));
}

TEST_F(StoreBookTest, WhoClaimsAnothersKeepsTheOneThatItHad) {
  EXPECT_TRUE(book.said(taihu, store_named(2), out));
  EXPECT_TRUE(book.said(mallory, store_named(3), out));
  EXPECT_FALSE(book.said(mallory, store_named(2), out));
  EXPECT_EQ(book.of(mallory), store_named(3));
}

TEST_F(StoreBookTest, NobodyHasThisSitesOwnNorNone) {
  EXPECT_FALSE(book.said(mallory, store_named(1), out));
  EXPECT_FALSE(book.recorded(mallory, StoreId{}, out));
  EXPECT_EQ(book.of(mallory), std::nullopt);
}

TEST_F(StoreBookTest, TheStoreOfASiteThatIsNoLongerKnownMayBeAnothersSinceItMayBeTheSameRenamed) {
  EXPECT_TRUE(book.said(taihu, store_named(2), out));
  const SiteName dongshan{"dongshan"};
  const auto renamed = members.extract(taihu);
  members[dongshan] = renamed.mapped();
  EXPECT_TRUE(book.said(dongshan, store_named(2), out));
  members[taihu] = {};
  EXPECT_FALSE(book.said(taihu, store_named(2), out));
  EXPECT_EQ(book.of(taihu), std::nullopt) << "no two have one";
}

TEST_F(StoreBookTest, AStoreThatNamesItsMakerIsNobodyElsesThoughTheMakerWasNeverHeardNorIsKnown) {
  const auto store = store_of(taihu);
  EXPECT_FALSE(book.said(mallory, store, out));
  EXPECT_FALSE(book.recorded(mallory, store, out));
  members.erase(taihu);
  EXPECT_FALSE(book.said(mallory, store, out));
  EXPECT_EQ(book.of(mallory), std::nullopt);
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(StoreBookTest, AStoreIsItsMakersWhoeverWasBelievedToHaveItBefore) {
  const auto store = store_of(taihu);
  std::string bytes = "+";
  bytes.append(store.bytes.begin(), store.bytes.end()).append(mallory.value);
  documents[documents::named(documents::stores, store)] = bytes;  // by a build that did not look at the maker
  start_again();
  EXPECT_FALSE(book.said(mallory, store, out));
  EXPECT_TRUE(book.said(taihu, store, out));
  EXPECT_EQ(book.of(taihu), store);
}

TEST_F(StoreBookTest, ASiteThatWasRenamedKeepsTheStoreThatItMade) {
  const auto store = store_of(taihu);
  EXPECT_TRUE(book.said(taihu, store, out));
  const SiteName dongshan{"dongshan"};
  members[dongshan] = members.at(taihu);
  EXPECT_TRUE(book.said(dongshan, store, out));
  EXPECT_EQ(book.of(dongshan), store);
  EXPECT_EQ(book.of(taihu), std::nullopt) << "no two have one";
}

TEST_F(StoreBookTest, AStoreThatItsMakerReplacedIsGoneAsAnyOtherIs) {
  EXPECT_TRUE(book.said(taihu, store_of(taihu, 1), out));
  EXPECT_TRUE(book.said(taihu, store_of(taihu, 2), out));
  book.link_down(taihu);
  EXPECT_FALSE(book.recorded(taihu, store_of(taihu, 1), out));
}

TEST_F(StoreBookTest, KeepsABoundedNumberForEachSite) {
  for (std::size_t i = 0; i < 200; ++i) book.said(mallory, store_named(static_cast<std::uint8_t>(10 + i)), out);
  EXPECT_EQ(out.persist.size(), 2 * StoreBook::stores_max - 1) << "each new one, and that the one before it is gone";
  EXPECT_EQ(book.of(mallory), store_named(10 + StoreBook::stores_max - 1));
  EXPECT_TRUE(book.said(taihu, store_named(2), out)) << "another's are not its concern";
}

TEST_F(StoreBookTest, WhatIsKnownAlreadyIsNotWrittenAgain) {
  EXPECT_TRUE(book.said(taihu, store_named(2), out));
  const auto written = out.persist.size();
  EXPECT_TRUE(book.said(taihu, store_named(2), out));
  book.link_down(taihu);
  EXPECT_TRUE(book.recorded(taihu, store_named(2), out));
  EXPECT_EQ(out.persist.size(), written);
}

}  // namespace
}  // namespace hansa
