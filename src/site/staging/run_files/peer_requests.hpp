// PeerRequests: the adapter that carries requests about runs over the bulk lane, for logs, files and steps alike.
//
// A request waits a moment for its link, and is sent again when the link is replaced. A signal is never sent twice.
#pragma once

#include <atomic>

#include "src/base/os/adapter.hpp"
#include "src/site/staging/seams.hpp"

namespace hansa::staging {

struct PeerRequestOptions {
  Duration link_patience = std::chrono::seconds(2);       // the bulk link may come up after the control link
  Duration offer_every = std::chrono::milliseconds(200);  // the retry interval for messages that the lane refused
};

class PeerRequests {
 public:
  PeerRequests(const PeerRequestOptions& options, BulkSender& sender, AdapterHost& adapters);

  struct Terms {
    AdapterTimeout timeout;  // link_patience is added to this
    Error unconnected;
    Share place;  // the caller's share, held until the answer
  };
  // Gives the request a new number, and sends it to the host.
  template <class Get>
  void ask(const SiteName& host, Get get, Terms terms, AnswerTo<BulkMessage> answer) {
    const auto number = get.request = ++requests_;
    ask(number, host, std::move(get), std::move(terms), std::move(answer));
  }
  template <class Data>
  void on_data(const SiteName& from, Data data) {
    const auto number = data.request;
    on_data(number, from, std::move(data));
  }
  // Retries sending an answer until the lane takes it, the link breaks or `within` has passed. Holds `place` till then.
  void respond(const SiteName& to, BulkMessage data, Duration within, Share place);
  void on_link(const SiteName& peer, bool up);

 private:
  struct State;
  void ask(std::uint64_t number, const SiteName& host, BulkMessage get, Terms terms, AnswerTo<BulkMessage> answer);
  void on_data(std::uint64_t number, const SiteName& from, BulkMessage data);

  const Duration link_patience_;
  std::atomic<std::uint64_t> requests_ = 0;  // outlives the actor, so that a late answer matches no new request
  Adapter<State> adapter_;
};

}  // namespace hansa::staging
