#include "src/site/centre/centre_relay.hpp"

#include <random>

#include "messages/centres.hpp"
#include "protocol/wire/codec.hpp"
#include "src/site/centre/bulk_relay.hpp"
#include "src/site/centre/bulk_requests.hpp"
#include "src/site/staging/clock.hpp"
#include "src/site/streams/stream_end.hpp"

namespace hansa {
namespace {

// The first two bytes of a number mark what the centre has passed on, so an answer finds its way without a look-up.
constexpr std::uint64_t passed_mark = 0x4ce2;
constexpr int passed_mark_shift = 48;

// The rest begins at random, so that a late answer to an earlier daemon matches nothing.
std::uint64_t first_passed_number() {
  return passed_mark << passed_mark_shift | std::uint64_t{std::random_device{}()} << 15;
}

}  // namespace

CentreRelay::CentreRelay(Parts parts)
    : parts_(std::move(parts)),
      bulk_(parts_.adapters, {.name = "passed files",
                              .make_state =
                                  [this] {
                                    return std::make_unique<centre::BulkRelay>(parts_.site, parts_.passages,
                                                                               parts_.bulk, staging::boot_now,
                                                                               first_passed_number());
                                  },
                              .tick_every = std::chrono::milliseconds(50)}),
      streams_(parts_.adapters, {.name = "passed streams",
                                 .make_state =
                                     [this] {
                                       StreamLanes& lanes = *this;
                                       return std::make_unique<centre::StreamRelay>(parts_.site, parts_.passages, lanes,
                                                                                    first_passed_number());
                                     },
                                 .tick_every = std::chrono::seconds(1)}) {}

void CentreRelay::on_frame(const SiteName& from, Lane lane, std::string_view frame) {
  if (lane == Lane::control || (lane == Lane::bulk && !take_bulk(from, frame)))
    return parts_.own.on_frame(from, lane, frame);
  if (lane != Lane::stream) return;
  if (const auto room = unread_.take({.party = from.value}, streams::cost_of(frame)))
    streams_.tell([from, room, bytes = std::string(frame)](auto& relay) { relay.on_message(from, bytes); });
}

// A request that names no run is a files probe, or belongs to a copy that this site has offered.
bool CentreRelay::take_bulk(const SiteName& from, std::string_view frame) {
  auto decoded = decode_bulk_frame(frame);
  if (!decoded) return false;
  if (const auto* offer = std::get_if<VolumeOffer>(&*decoded)) {
    const Reason why(ReasonCode::centre_takes_no_copies, {{"site", parts_.site.value}});
    parts_.bulk.send(from, VolumeState{.volume = offer->volume.hash, .problem = why});
    return true;
  }
  const auto* run = centre::run_of_request(*decoded);
  const auto* number = centre::number_of(*decoded);
  const bool is_request = run != nullptr;
  if (is_request && (*run == RunKey{} || (!parts_.passages.find(from, *run) && parts_.is_own(*run)))) return false;
  if (!is_request && (number == nullptr || *number >> passed_mark_shift != passed_mark)) return false;
  const auto room = unread_.take({.party = from.value}, streams::cost_of(frame));
  if (!room) return true;
  bulk_.tell([from, room, is_request, bytes = frame.size(),
              message = std::make_shared<BulkMessage>(std::move(*decoded))](centre::BulkRelay& relay) {
    is_request ? relay.on_request(from, std::move(*message), bytes) : relay.on_answer(from, std::move(*message), bytes);
  });
  return true;
}

void CentreRelay::on_link(const SiteName& peer, Lane lane, bool up) {
  parts_.own.on_link(peer, lane, up);
  if (lane == Lane::bulk) bulk_.tell([peer, up](centre::BulkRelay& relay) { relay.on_link(peer, up); });
  if (lane == Lane::stream) streams_.tell([peer, up](centre::StreamRelay& relay) { relay.on_lane(peer, up); });
}

bool CentreRelay::send(const SiteName& to, std::string message) {
  return parts_.transport->send(to, Lane::stream, std::move(message));
}

// Every release that takes jobs through centres knows lane_wanted.
void CentreRelay::want_lane(const SiteName& host) {
  parts_.transport->send(host, Lane::control, std::string(streams::lane_wanted), Haste::urgent);
  parts_.transport->keep_stream_lane(host, std::chrono::minutes(2));
}

void CentreRelay::pass_to_site(const SiteName& from, std::string_view message) {
  parts_.own.on_frame(from, Lane::stream, message);
}

}  // namespace hansa
