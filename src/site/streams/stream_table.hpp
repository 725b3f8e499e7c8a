// StreamTable: the open streams of a site, as their origin and as their host. It is the state of one actor.
//
// Nothing is stored or sent again: a gap, a lost lane or a restart breaks a stream, and its user is told.
#pragma once

#include <map>
#include <set>

#include "hansa/audit.hpp"
#include "hansa/types/ids.hpp"
#include "src/base/os/adapter.hpp"
#include "src/site/streams/lane_message.hpp"
#include "src/site/streams/stream_end.hpp"
#include "src/site/streams/stream_shares.hpp"

namespace hansa::streams {

// A user's run, and the site at the other end of a stream into it. That may be this site.
struct StreamRoute {
  SiteName peer;
  RunKey run;
  std::string user;
};

// What the table needs of its site. No call blocks, or calls the table before it returns.
class StreamWorld {
 public:
  using Handle = std::uint64_t;
  virtual ~StreamWorld() = default;

  virtual bool send(const SiteName& to, std::string message) = 0;
  // Brings the stream lane up, or keeps it for two minutes. Calls on_unable() if the host does not support streams.
  virtual void want_lane(const SiteName& host) = 0;
  // Calls on_ready() once when one of the epoll `events` occurs, or when the other side closes the socket.
  virtual void watch(int socket, Handle stream, std::uint32_t events) = 0;
  // Starts an exec in the run, and later calls on_exec() with its socket.
  virtual void open_exec(const StreamRoute& route, Handle stream) = 0;
  // As origin: whether the run is still at that host.
  virtual bool is_current(const StreamRoute& route) = 0;
  // As host: why that site may not enter the run for that user; ReasonCode::none if it may.
  virtual ReasonId objection_to(const StreamRoute& route) = 0;
  // As host: whose share of the streams it takes.
  virtual ShareHolder holder_of_guest(const StreamRoute& route) { return holder_of_user(route.user).at(route.peer); }
  virtual void audit(AuditNote note) = 0;
};

class StreamTable final : public AdapterState {
 public:
  using Handle = StreamWorld::Handle;

  // Handles count up from `first`. It must be far from earlier tables' handles, so that old messages match no stream.
  StreamTable(SiteName self, StreamWorld& world, Handle first, const ConnectionLimits& limits = {})
      : self_(std::move(self)), world_(world), next_handle_(first), of_users_(limits), of_guests_(limits) {}
  ~StreamTable() override;

  // Opens a stream as its origin. `share` is kept until the socket's first frame says which kind of stream it is.
  void open(StreamRoute route, Fd socket, Share share);
  // Opens a stream to a job's port as its origin. The socket carries bytes, not frames. `on_opened` is called once.
  void connect(StreamRoute route, Fd socket, const std::string& port, StreamEnd::EndMark mark,
               AnswerTo<Unit> on_opened);

  void on_message(const SiteName& from, std::string_view bytes);
  void on_lane(const SiteName& peer, bool up);
  void on_unable(const SiteName& host);
  void on_ready(Handle handle, std::uint32_t events);
  void on_exec(Handle handle, Result<Fd> exec);
  bool tick() override;  // once a second

 private:
  enum class Phase : std::uint8_t { unasked, awaits_lane, opening, open, draining };
  struct Stream {
    Handle handle = 0;
    bool is_hosted = false;
    std::uint64_t number = 0;  // its handle at the origin
    StreamRoute route;
    Share share = {};
    StreamEnd end = {};
    Phase phase = Phase::unasked;
    std::string first_frames = {};  // buffered until the lane is up
    std::string purpose = {};       // empty: not audited yet
    AnswerTo<Unit> on_opened = {};
    std::optional<std::uint32_t> watched = {};
    unsigned age_s = 0, silent_s = 0, outlived_s = 0;
  };

  Stream* find(Handle handle);
  void for_each(const std::function<void(Stream&)>& act);
  bool send(const Stream& stream, LaneMessage::Kind kind, std::uint64_t offset, std::string_view body = {});
  void send_frames(Stream& stream, std::string_view frames);
  void hear(Stream& stream, const LaneMessage& message);
  void follow_exec(Stream& stream, std::string_view frames);
  void fail(Stream& stream, const std::string& failure);
  void finish(Stream& stream, const Status& how);
  void note(const Stream& stream, bool allowed, const std::string& text);
  void settle(Stream& stream);
  void age(Stream& stream);
  bool is_reading(const Stream& stream) const;

  Stream& add(StreamRoute route);
  void take_request(Stream& stream, std::string frames);
  void ask_host(Stream& stream);

  void host(const SiteName& origin, const LaneMessage& message);

  const SiteName self_;
  StreamWorld& world_;
  Handle next_handle_;
  std::map<Handle, Stream> streams_;
  std::map<std::pair<SiteName, std::uint64_t>, Handle> hosted_;
  std::set<SiteName> wanted_lately_;
  unsigned ticks_ = 0;
  StreamShares of_users_;
  StreamShares of_guests_;
};

}  // namespace hansa::streams
