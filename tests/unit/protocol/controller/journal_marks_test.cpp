#include "protocol/controller/custody/journal_marks.hpp"

#include <gtest/gtest.h>

#include "src/simulator/engine/fake_signatures.hpp"

namespace hansa {
namespace {

struct MarkedJournal : testing::Test {
  const SiteName holder{"b"}, silent{"c"};
  const sim::FakeSignatures keys{"a"};
  Now now;
  Effects out;

  static JournalMarks opened(std::uint64_t count, std::uint8_t daemon, const Signatures& signatures) {
    StoredState stored;
    stored.facts["journal_mark"] = count;
    return {stored, DaemonId{{daemon}}, signatures};
  }
  std::string next_mark(JournalMarks marks) {
    marks.hear(now, holder, "", out);
    marks.mark(now, {holder}, true, out);
    return std::get<KeepCopies>(out.send_durable.back().message).mark;
  }
  bool proves(JournalMarks marks, const std::string& mark) {
    marks.hear(now, holder, mark, out);
    return marks.is_outdated();
  }
};

TEST_F(MarkedJournal, IsOutdatedByAHigherMarkWithItsOwnSignatureAndByNoOther) {
  auto eighth = next_mark(opened(7, 1, keys));
  EXPECT_TRUE(proves(opened(7, 2, keys), eighth));
  EXPECT_FALSE(proves(opened(8, 2, keys), eighth));
  EXPECT_FALSE(proves(opened(7, 2, keys), next_mark(opened(7, 1, sim::FakeSignatures("b")))));
  eighth[10] = '9';
  EXPECT_FALSE(proves(opened(8, 2, keys), eighth));
}

TEST_F(MarkedJournal, WaitsForASilentPeerForOnePeriod) {
  auto marks = opened(7, 1, keys);
  marks.hear(now, holder, "", out);
  marks.await(now, {holder, silent});
  EXPECT_TRUE(marks.is_in_doubt());
  now.instant += JournalMarks::period;
  marks.await(now, {holder, silent});
  EXPECT_FALSE(marks.is_in_doubt());
}

TEST_F(MarkedJournal, OvertakesACopyThatStartedLaterAndNoticesASnapshotOfItsMemory) {
  auto original = opened(7, 1, keys);
  original.hear(now, holder, "", out);
  const auto of_copy = next_mark(opened(20, 2, keys));
  original.hear(now, holder, of_copy, out);
  EXPECT_FALSE(original.is_outdated());
  EXPECT_GT(next_mark(original), of_copy);
  EXPECT_TRUE(proves(original, next_mark(original)));
}

}  // namespace
}  // namespace hansa
