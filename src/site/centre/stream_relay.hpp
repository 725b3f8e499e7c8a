// StreamRelay: joins a stream from a run's origin to one towards its host. It is the state of one actor.
//
// Credits and pings go from end to end, so the centre keeps no window. It buffers only while it dials the host.
// Contract: docs/contributors/protocol/streams.md.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "src/base/os/adapter.hpp"
#include "src/site/centre/passage_index.hpp"
#include "src/site/streams/lane_message.hpp"

namespace hansa::centre {

// What the relay needs of its site. No call blocks.
class StreamLanes {
 public:
  virtual ~StreamLanes() = default;

  virtual bool send(const SiteName& to, std::string message) = 0;
  // Brings the stream lane up, or keeps it for two minutes.
  virtual void want_lane(const SiteName& host) = 0;
  // Whether the run is one of the site itself, from before it became a centre.
  virtual bool is_own(const RunKey& run) = 0;
  virtual void pass_to_site(const SiteName& from, std::string_view message) = 0;
};

class StreamRelay final : public AdapterState {
 public:
  // Passed streams are numbered from `first`. It must be far from the numbers of earlier relays.
  StreamRelay(SiteName self, const PassageIndex& passages, StreamLanes& lanes, std::uint64_t first)
      : self_(std::move(self)), passages_(passages), lanes_(lanes), next_number_(first) {}

  void on_message(const SiteName& from, std::string_view bytes);
  void on_lane(const SiteName& peer, bool up);
  bool tick() override;  // once a second

 private:
  using LaneMessage = streams::LaneMessage;
  struct Stream {
    std::shared_ptr<const PassageRoute> route;
    std::uint64_t at_origin = 0;  // its numbers
    std::uint64_t at_host = 0;
    Share share;
    std::vector<std::pair<std::string, Share>> unsent{};  // until the lane to the host is up
    bool has_reached_host = false;
    unsigned age_s = 0, silent_s = 0;
  };

  Stream* find(const SiteName& from, const LaneMessage& message);
  void open(const SiteName& origin, const LaneMessage& message, std::string_view bytes);
  void to_host(Stream& stream, LaneMessage message);
  void to_origin(Stream& stream, LaneMessage message);
  void send_unsent(Stream& stream);
  void close_at_origin(const SiteName& origin, std::uint64_t number, const std::string& failure);
  std::string without_names(const Stream& stream, std::string_view failure) const;
  void fail(const Stream& stream, ReasonId why);
  void forget(const Stream& stream);

  const SiteName self_;
  const PassageIndex& passages_;
  StreamLanes& lanes_;
  std::uint64_t next_number_;
  std::map<std::uint64_t, Stream> streams_;  // by the number at the host
  std::map<std::pair<SiteName, std::uint64_t>, std::uint64_t> of_origins_;
  Shares open_{shared_by_users(16'384)};
  Shares unsent_bytes_{shared_by_users(128u << 20)};
  unsigned ticks_ = 0;
};

}  // namespace hansa::centre
