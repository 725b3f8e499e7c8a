#include <gtest/gtest.h>

#include "hansa/types/centres.hpp"
#include "src/files/chunk.hpp"
#include "src/site/staging/transfer/downloads.hpp"

namespace hansa::staging {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

const SiteName a{"a"}, b{"b"};

ContentHash chunk(int number) {
  return chunk_hash("chunk " + std::to_string(number));
}
std::vector<ContentHash> chunks(int from, int to) {
  std::vector<ContentHash> hashes;
  for (int i = from; i < to; ++i) hashes.push_back(chunk(i));
  return hashes;
}
TransferKey inputs(std::uint64_t job) {
  return {{.job = {.number = job}, .epoch = {1}}, BundleSide::inputs};
}

struct Asking : ::testing::Test {
  Downloads downloads{DownloadOptions{.window_per_peer = 4, .window_total = 6, .window_per_peer_min = 4}};
  Instant now{seconds(100)};

  void answer(const Downloads::Ask& ask) {
    ASSERT_TRUE(downloads.answered(ask.peer, ask.get.hash, now));
    downloads.arrived({ask.peer, ask.get.hash});
  }
};

TEST_F(Asking, KeepsAWindowInFlightAndFillsItAsAnswersCome) {
  downloads.want(inputs(1), a, chunks(0, 10));
  const auto first = downloads.due(now);
  EXPECT_EQ(first.size(), 4u);
  EXPECT_TRUE(downloads.due(now).empty());
  answer(first[0]);
  EXPECT_EQ(downloads.due(now).size(), 1u);
}

TEST_F(Asking, ACompanyWithManyTransfersGetsNoMoreTurnsThanOneWithASingleTransfer) {
  for (int job = 1; job <= 20; ++job) downloads.want(inputs(job), a, chunks(10 * job, 10 * job + 9), {}, {"greedy"});
  downloads.want(inputs(99), a, chunks(0, 9), {}, {"modest"});
  const auto is_modest = [](const Downloads::Ask& ask) { return ask.get.run.job.number == 99; };
  EXPECT_EQ(std::ranges::count_if(downloads.due(now), is_modest), 2);
}

TEST_F(Asking, PeersThatFillTheTotalWindowLeaveTheNextRoomToAnother) {
  downloads.want(inputs(1), a, chunks(0, 10));
  downloads.want(inputs(2), b, chunks(10, 20));
  const auto first = downloads.due(now);
  downloads.want(inputs(3), {"z"}, chunks(20, 30));
  answer(first[0]);
  EXPECT_EQ(downloads.due(now).at(0).peer.value, "z");
}

TEST_F(Asking, KeepsLittleInFlightOnAThinLinkAndLetsASmallTransferPass) {
  downloads = Downloads({});
  downloads.want(inputs(1), a, chunks(0, 30));
  const auto first = downloads.due(now);
  ASSERT_EQ(first.size(), 2u);
  now += seconds(3);
  answer(first[0]);
  EXPECT_EQ(downloads.due(now).size(), 1u);
  downloads.want(inputs(2), a, chunks(30, 31));
  downloads.want(inputs(3), a, chunks(40, 50));
  const auto passing = downloads.due(now);
  ASSERT_EQ(passing.size(), 1u);
  answer(passing[0]);
  EXPECT_EQ(downloads.due(now).size(), 3u) << "a quick answer widens the window";
}

TEST_F(Asking, TakesNoRequestForLostWhileItsPeersFilesArrive) {
  downloads.want(inputs(1), a, chunks(0, 1));
  downloads.due(now);
  downloads.due(now + seconds(61), [](const SiteName&) { return true; });
  EXPECT_EQ(downloads.in_flight(), 1u);
  downloads.due(now + seconds(122), [](const SiteName&) { return false; });
  EXPECT_EQ(downloads.in_flight(), 0u);
}

TEST_F(Asking, NeverHasMoreInFlightThanMemoryAllows) {
  downloads.want(inputs(1), a, chunks(0, 10));
  downloads.want(inputs(2), b, chunks(10, 20));
  EXPECT_EQ(downloads.due(now).size(), 6u);
  EXPECT_EQ(downloads.in_flight(), 6u);
}

TEST_F(Asking, HasMoreSmallChunksInFlightThanLargeOnes) {
  ChunkSizes sizes;
  for (const auto& hash : chunks(0, 100)) sizes[hash] = 1000;
  downloads.want(inputs(1), a, chunks(0, 100), sizes);
  const auto asks = downloads.due(now);
  EXPECT_EQ(asks.size(), DownloadOptions().requests_per_peer);
  for (const auto& ask : asks) answer(ask);
  EXPECT_EQ(downloads.due(now).size(), DownloadOptions().requests_per_peer);
  downloads.want(inputs(2), b, chunks(100, 120));
  EXPECT_EQ(downloads.due(now).size(), 4u) << "the room of large ones stays the same";
}

TEST_F(Asking, TakesTransfersInTurnSoThatASmallOneDoesNotWait) {
  downloads.want(inputs(1), a, chunks(0, 100));
  downloads.want(inputs(2), a, chunks(100, 101));
  const auto asks = downloads.due(now);
  EXPECT_TRUE(std::any_of(asks.begin(), asks.end(), [](const auto& ask) { return ask.get.hash == chunk(100); }));
}

TEST_F(Asking, KeepsRoomForWhatCameAndIsNotLaidOutYet) {
  downloads.want(inputs(1), a, chunks(0, 20));
  for (const auto& ask : downloads.due(now)) answer(ask);
  downloads.set_backlog(inputs(1), 3);
  EXPECT_EQ(downloads.due(now).size(), 1u);
  downloads.set_backlog(inputs(1), 1);
  EXPECT_EQ(downloads.due(now).size(), 2u);
  downloads.want(inputs(2), a, chunks(20, 40));
  downloads.drop(inputs(1));
  EXPECT_EQ(downloads.due(now).size(), 4u) << "whoever is dropped waits for nothing";
}

TEST_F(Asking, GoesOnForOthersWhileOneBacklogFillsTheWindows) {
  downloads.want(inputs(1), a, chunks(0, 20));
  downloads.set_backlog(inputs(1), 6);
  EXPECT_TRUE(downloads.due(now).empty());
  downloads.want(inputs(2), a, chunks(20, 40));
  const auto asks = downloads.due(now);
  ASSERT_EQ(asks.size(), 1u);
  EXPECT_EQ(asks[0].get.run, inputs(2).run);
}

TEST_F(Asking, FetchesAChunkThatManyWantOnce) {
  for (std::uint64_t job = 1; job <= 5; ++job) downloads.want(inputs(job), a, chunks(0, 2));
  const auto asks = downloads.due(now);
  ASSERT_EQ(asks.size(), 2u);
  ASSERT_TRUE(downloads.answered(a, chunk(0), now));
  EXPECT_EQ(downloads.arrived({a, chunk(0)}).size(), 5u);
  ASSERT_TRUE(downloads.answered(a, chunk(1), now));
  for (const auto& arrival : downloads.arrived({a, chunk(1)})) EXPECT_TRUE(arrival.complete);
  EXPECT_FALSE(downloads.has(inputs(1)));
  EXPECT_FALSE(downloads.deadline());
}

TEST_F(Asking, WantsTheSameChunkFromEachPeerThatNamesIt) {
  downloads.want(inputs(1), a, chunks(0, 1));
  downloads.want(inputs(2), b, chunks(0, 1));
  const auto asks = downloads.due(now);
  ASSERT_EQ(asks.size(), 2u);
  answer(asks[0]);
  EXPECT_FALSE(downloads.has(inputs(1)));
  EXPECT_TRUE(downloads.has(inputs(2)));
}

TEST_F(Asking, AsksForTheOthersWhenTheOneWhoAskedIsDropped) {
  downloads.want(inputs(1), a, chunks(0, 1));
  downloads.want(inputs(2), a, chunks(0, 1));
  EXPECT_EQ(downloads.due(now).size(), 1u);
  downloads.drop(inputs(1));
  const auto asks = downloads.due(now);
  ASSERT_EQ(asks.size(), 1u);
  EXPECT_EQ(asks[0].get.run, inputs(2).run);
}

TEST_F(Asking, AsksNobodyAgainForAChunkThatIsBeingStored) {
  const auto both = chunks(0, 1);
  downloads.want(inputs(1), a, both);
  downloads.want(inputs(2), a, both);
  EXPECT_EQ(downloads.due(now).size(), 1u);
  EXPECT_TRUE(downloads.answered(a, both[0], now));
  downloads.drop(inputs(1));
  EXPECT_TRUE(downloads.due(now).empty());
  EXPECT_EQ(downloads.arrived({a, both[0]}).size(), 1u);
}

TEST_F(Asking, AsksAgainWhenTheConnectionCameBack) {
  downloads.want(inputs(1), a, chunks(0, 4));
  EXPECT_EQ(downloads.due(now).size(), 4u);
  downloads.link(a, false, now);
  EXPECT_TRUE(downloads.due(now).empty());
  downloads.link(a, true, now);
  const auto again = downloads.due(now);
  ASSERT_EQ(again.size(), 4u);
}

TEST_F(Asking, AsksASilentPeerAgainWithoutEndButEverMoreRarely) {
  downloads.want(inputs(1), a, chunks(0, 1));
  std::vector<Duration> gaps;
  auto last = now;
  for (int i = 0; i < 12; ++i) {
    while (downloads.due(now).empty()) now = std::max(now, *downloads.deadline());
    gaps.push_back(now - last);
    last = now;
  }
  EXPECT_GT(gaps[5], gaps[2]);
  EXPECT_LE(gaps.back(), seconds(60) + seconds(30));
}

TEST_F(Asking, BacksOffWhenNothingCanBeSent) {
  downloads.want(inputs(1), a, chunks(0, 2));
  for (const auto& ask : downloads.due(now)) downloads.not_sent(ask, now);
  EXPECT_TRUE(downloads.due(now).empty());
  ASSERT_TRUE(downloads.deadline());
  now = *downloads.deadline();
  EXPECT_EQ(downloads.due(now).size(), 2u);
}

TEST_F(Asking, NoticesALostAnswerWhenLaterOnesOvertakeIt) {
  downloads.want(inputs(1), a, chunks(0, 50));
  const auto lost = downloads.due(now).front();
  std::size_t asked_again = 0;
  for (int i = 0; i < 12 && asked_again == 0; ++i) {
    for (int j = 0; j < 50; ++j) {
      const auto hash = chunk(j);
      if (hash != lost.get.hash && downloads.answered(a, hash, now)) downloads.arrived({a, hash});
    }
    for (const auto& ask : downloads.due(now)) asked_again += ask.get.hash == lost.get.hash;
  }
  EXPECT_EQ(asked_again, 1u);
}

TEST_F(Asking, LearnsHowLongAPeerTakesAndWaitsAccordingly) {
  downloads.want(inputs(1), a, chunks(0, 10));
  const auto first = downloads.due(now);
  now += milliseconds(10);
  answer(first[0]);
  (void)downloads.due(now);
  EXPECT_EQ(*downloads.deadline(), first.empty() ? now : Instant(seconds(100)) + seconds(5)) << "the least it waits";
}

TEST_F(Asking, IgnoresAnswersThatNobodyAskedFor) {
  downloads.want(inputs(1), a, chunks(0, 1));
  EXPECT_FALSE(downloads.answered(a, chunk(0), now)) << "not asked yet";
  (void)downloads.due(now);
  EXPECT_FALSE(downloads.answered(b, chunk(0), now)) << "asked of somebody else";
  EXPECT_FALSE(downloads.answered(a, chunk(7), now));
  EXPECT_TRUE(downloads.answered(a, chunk(0), now));
  EXPECT_FALSE(downloads.answered(a, chunk(0), now)) << "twice changes nothing";
}

TEST_F(Asking, AsksAgainForADamagedChunkButNotForEver) {
  downloads.want(inputs(1), a, chunks(0, 1));
  int asked = 0;
  while (true) {
    asked += static_cast<int>(downloads.due(now).size());
    ASSERT_TRUE(downloads.answered(a, chunk(0), now));
    if (!downloads.again({a, chunk(0)})) break;
  }
  EXPECT_EQ(asked, 5);
  EXPECT_TRUE(downloads.give_up(inputs(1), chunk(0)).complete);
  EXPECT_EQ(downloads.in_flight(), 0u);
}

TEST_F(Asking, GivesUpAChunkForOneTransferAlone) {
  downloads.want(inputs(1), a, chunks(0, 2));
  downloads.want(inputs(2), a, chunks(0, 1));
  (void)downloads.due(now);
  ASSERT_TRUE(downloads.answered(a, chunk(0), now));
  EXPECT_FALSE(downloads.give_up(inputs(1), chunk(0)).complete);
  EXPECT_TRUE(downloads.has(inputs(2)));
  const auto asks = downloads.due(now);
  ASSERT_EQ(asks.size(), 1u);
  EXPECT_EQ(asks[0].get.run, inputs(2).run);
}

TEST_F(Asking, PausesAPeerWhenThereIsNoRoom) {
  downloads.want(inputs(1), a, chunks(0, 1));
  (void)downloads.due(now);
  ASSERT_TRUE(downloads.answered(a, chunk(0), now));
  downloads.later({a, chunk(0)}, seconds(5), now);
  EXPECT_TRUE(downloads.due(now).empty());
  EXPECT_EQ(*downloads.deadline(), now + seconds(5));
  now += seconds(5);
  EXPECT_EQ(downloads.due(now).size(), 1u);
}

// --- The origins behind the centre `a`

const SiteName first_owner = name_of_owner(a, "1"), second_owner = name_of_owner(a, "2");

TEST_F(Asking, AChunkFromBehindACentreArrivesOnlyForTheOriginThatWasAsked) {
  downloads.want(inputs(1), first_owner, {chunk(0)});
  downloads.want(inputs(2), second_owner, {chunk(0)});
  const auto asks = downloads.due(now);
  ASSERT_EQ(asks.size(), 2u);
  for (const auto& ask : asks) EXPECT_EQ(downloads.peer_asked(a, chunk(0), ask.get.request), ask.peer);
  EXPECT_EQ(downloads.peer_asked(b, chunk(0), asks[0].get.request), b);
  answer(asks[0]);
  EXPECT_NE(downloads.has(inputs(1)), downloads.has(inputs(2)));
}

TEST_F(Asking, TheOriginsBehindACentreAreAskedAgainWhenItsLinkReturns) {
  downloads.want(inputs(1), first_owner, {chunk(0)});
  ASSERT_EQ(downloads.due(now).size(), 1u);
  downloads.link(a, true, now);
  EXPECT_EQ(downloads.due(now).size(), 1u);
}

TEST_F(Asking, ACentreThatNamesManyOriginsLeavesRoomToOtherPeers) {
  for (int job = 1; job <= 9; ++job)
    downloads.want(inputs(job), name_of_owner(a, std::to_string(job)), chunks(10 * job, 10 * job + 9));
  downloads.due(now);
  downloads.want(inputs(99), b, chunks(0, 9));
  EXPECT_EQ(downloads.due(now).at(0).peer, b);
}

}  // namespace
}  // namespace hansa::staging
