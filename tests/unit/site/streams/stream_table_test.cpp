#include "src/site/streams/stream_table.hpp"

#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include "messages/streams.hpp"

namespace hansa::streams {
namespace {

std::pair<Fd, Fd> joined_sockets() {
  int ends[2] = {-1, -1};
  ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends);
  return {Fd(ends[0]), Fd(ends[1])};
}

std::string waiting_in(const Fd& socket) {
  std::string all;
  char piece[65'536];
  for (ssize_t count = 0; (count = ::read(socket.get(), piece, sizeof piece)) > 0;)
    all.append(piece, static_cast<std::size_t>(count));
  return all;
}

struct PlayedSite final : StreamWorld {
  explicit PlayedSite(const char* called) : name{called} {}

  bool send(const SiteName&, std::string message) override { return sent.push_back(std::move(message)), true; }
  void want_lane(const SiteName&) override {}
  void watch(int socket, Handle stream, std::uint32_t events) override {
    watched[stream] = {socket, static_cast<short>(events), 0};
  }
  void open_exec(const StreamRoute&, Handle stream) override { execs.push_back(stream); }
  bool is_current(const StreamRoute&) override { return job_runs; }
  ReasonId objection_to(const StreamRoute&) override { return objection; }
  void audit(AuditNote) override {}

  void look() {
    for (auto [stream, wait] : std::map(watched)) {
      if (::poll(&wait, 1, 0) > 0 && watched.erase(stream) > 0)
        table.on_ready(stream, static_cast<std::uint16_t>(wait.revents));
    }
  }

  SiteName name;
  std::vector<std::string> sent;
  std::map<Handle, pollfd> watched;
  std::vector<Handle> execs;
  bool job_runs = true;
  ReasonId objection = ReasonCode::none;
  static constexpr ConnectionLimits limits{.of_job = 200};
  StreamTable table{name, *this, 1, limits};
};

struct Streams : testing::Test {
  void SetUp() override { std::tie(client, exec) = opened(); }

  void carry() {
    for (auto [from, to] : {std::pair{&origin, &host}, {&host, &origin}, {&origin, &host}}) {
      from->look();
      for (const auto& message : std::exchange(from->sent, {})) to->table.on_message(from->name, message);
    }
  }
  void pass_seconds(int count) {
    for (; count > 0; --count, carry()) origin.table.tick(), host.table.tick();
  }
  Fd asked(const char* user = "ana", const StreamRequest& request = {}) {
    auto [near, far] = joined_sockets();
    origin.table.open({host.name, {.job = {.number = 1}, .epoch = Epoch{1}}, user}, std::move(far), {});
    write_all(near.get(), frame_of(FrameKind::open, request.port.empty() ? "" : request.to_text()));
    carry();
    return std::move(near);
  }
  std::pair<Fd, Fd> opened() {
    Fd user = asked();
    auto [near, far] = joined_sockets();
    host.table.on_exec(host.execs.at(host.execs.size() - 1), std::move(far));
    write_all(near.get(), frame_of(FrameKind::opened));
    carry();
    EXPECT_EQ(waiting_in(near) + waiting_in(user), frame_of(FrameKind::open) + frame_of(FrameKind::opened));
    return {std::move(user), std::move(near)};
  }
  void lose_output() {
    write_all(exec.get(), data);
    host.look();
    host.sent.clear();
  }
  static std::string failed(ReasonId code, const char* detail = "") {
    return frame_of(FrameKind::failed, failure_text(code, detail));
  }

  PlayedSite origin{"home"}, host{"away"};
  Fd client, exec;
  const std::string data = frame_of(FrameKind::data, std::string(8'000, 'x')), last = frame_of(FrameKind::exit, "\7");
};

TEST_F(Streams, AGapGivesAnErrorInsteadOfTheExitCode) {
  lose_output();
  write_all(exec.get(), last);
  carry();
  EXPECT_EQ(waiting_in(client), failed(ReasonCode::stream_broken));
}

TEST_F(Streams, ALostLastMessageShowsAtTheNextPing) {
  lose_output();
  pass_seconds(10);
  EXPECT_EQ(waiting_in(client), failed(ReasonCode::stream_broken));
}

TEST_F(Streams, ARepeatedMessageIsNotDeliveredTwice) {
  write_all(exec.get(), data);
  host.look();
  host.sent.push_back(host.sent.back());
  carry();
  EXPECT_EQ(waiting_in(client), data + failed(ReasonCode::stream_broken));
}

TEST_F(Streams, AStalledReaderCostsAWindowStallsNoOtherAndLosesNothing) {
  std::string written, read;
  for (; written.size() < 2 * window_max && write_all(exec.get(), data); carry()) written += data;
  EXPECT_LT(written.size(), window_max);
  const auto [other_client, other_exec] = opened();
  write_all(other_exec.get(), data);
  pass_seconds(100);
  EXPECT_EQ(waiting_in(other_client), data);
  exec.reset();
  for (int turn = 0; turn < 50; ++turn, carry()) read += waiting_in(client);
  EXPECT_TRUE(read == written + failed(ReasonCode::stream_job_ended));
}

TEST_F(Streams, AHostThatIgnoresTheWindowLosesItsStream) {
  for (auto offset = cost_of(""); offset < 2 * window_max; offset += data.size())
    origin.table.on_message(host.name, LaneMessage{LaneMessage::Kind::frames, false, 1, offset, data}.encode());
  EXPECT_EQ(origin.sent.back(),
            (LaneMessage{LaneMessage::Kind::close, true, 1, 0, failure_text(ReasonCode::stream_broken)}.encode()));
}

TEST_F(Streams, AThirdSiteCanNeitherWriteToAStreamNorCloseIt) {
  for (const auto kind : {LaneMessage::Kind::frames, LaneMessage::Kind::close}) {
    origin.table.on_message({"third"}, LaneMessage{kind, false, 1, cost_of(""), data}.encode());
    host.table.on_message({"third"}, LaneMessage{kind, true, 1, 0, data}.encode());
  }
  EXPECT_EQ(waiting_in(client) + waiting_in(exec), "");
}

TEST_F(Streams, ASiteThatIsNotARunsOriginGetsNoExec) {
  host.objection = ReasonCode::stream_job_not_running;
  EXPECT_EQ(waiting_in(asked()), failed(host.objection, "away"));
  EXPECT_EQ(host.execs.size(), 1u);
}

TEST_F(Streams, AHostCannotKeepAStreamBeyondItsJob) {
  origin.job_runs = false;
  pass_seconds(11);
  EXPECT_EQ(waiting_in(client), failed(ReasonCode::stream_job_ended));
}

TEST_F(Streams, ASilentHostIsGivenUp) {
  for (int second = 0; second <= 40; ++second) origin.table.tick();
  EXPECT_EQ(waiting_in(client), failed(ReasonCode::stream_no_answer, "away"));
}

TEST_F(Streams, AGreedyGuestLeavesRoomForAnother) {
  std::vector<Fd> held(rule_of(SharedResource::streams).limits.per_person);
  for (auto& each : held) each = asked();
  EXPECT_EQ(waiting_in(held.back()), failed(ReasonCode::stream_too_many, "home"));
  EXPECT_EQ(waiting_in(asked("bo")), "");
  EXPECT_EQ(host.execs.size(), held.size() + 1);
}

TEST_F(Streams, AJobWhoseConnectionsAreAllTakenStillGivesAShell) {
  std::vector<Fd> held(PlayedSite::limits.of_job + 1);
  for (auto& each : held) each = asked("ana", {.port = "api"});
  EXPECT_EQ(waiting_in(held.back()), failed(ReasonCode::stream_too_many, "home"));
  EXPECT_EQ(waiting_in(asked()), "");
  EXPECT_EQ(host.execs.size(), held.size() + 1);
}

TEST_F(Streams, GreedyColleaguesLeaveRoomForAnotherCompanyOfTheirOrigin) {
  std::vector<Fd> held;
  for (int person = 1; person <= 7; ++person) {
    const auto user = "org:0000000a:000000000000000" + std::to_string(person);
    do {
      held.push_back(asked(user.c_str()));
    } while (waiting_in(held.back()).empty());
  }
  EXPECT_EQ(waiting_in(asked("org:0000000b:0000000000000001")), "");
}

}  // namespace
}  // namespace hansa::streams
