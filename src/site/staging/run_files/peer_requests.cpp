#include "src/site/staging/run_files/peer_requests.hpp"

#include <algorithm>
#include <list>
#include <map>
#include <utility>

#include "src/site/staging/clock.hpp"

namespace hansa::staging {

struct PeerRequests::State final : AdapterState {
  struct Request {
    SiteName host;
    BulkMessage get;
    Error unconnected;
    AnswerTo<BulkMessage> reply;
    Instant since = boot_now();  // when it was made, or last lost its link
    bool is_sent = false;
    bool has_given_up = false;  // never sent again, but kept until its caller has got the error
  };
  struct Response {
    SiteName to;
    BulkMessage data;
    Instant until;
    Share place;
  };

  State(BulkSender& lane, Duration wait) : sender(lane), link_patience(wait) {}

  void send(Request& request) {
    if (!request.is_sent && !request.has_given_up) request.is_sent = sender.send(request.host, request.get);
  }

  static void lose_link(Request& request) {
    if (!request.is_sent) return;
    if (std::holds_alternative<SignalSend>(request.get)) return request.reply(request.unconnected);
    if (auto* log = std::get_if<LogGet>(&request.get)) {  // shorten the long poll, so it ends before our timeout
      const auto waited = std::chrono::duration_cast<std::chrono::milliseconds>(boot_now() - request.since);
      log->wait_ms -= std::min(log->wait_ms, static_cast<std::uint32_t>(waited.count()));
    }
    request.since = boot_now();
    request.is_sent = false;
  }

  bool tick() override {
    const auto now = boot_now();
    unsent.remove_if([&](const Response& one) { return sender.send(one.to, one.data) || now >= one.until; });
    for (auto& [number, request] : open) {
      request.has_given_up = !request.is_sent && now >= request.since + link_patience;
      request.has_given_up ? request.reply(request.unconnected) : send(request);
    }
    return !unsent.empty() || !open.empty();
  }

  BulkSender& sender;
  const Duration link_patience;
  std::map<std::uint64_t, Request> open;  // until the caller has its answer or its error
  std::list<Response> unsent;
};

PeerRequests::PeerRequests(const PeerRequestOptions& options, BulkSender& sender, AdapterHost& adapters)
    : link_patience_(options.link_patience),
      adapter_(adapters, {.name = "peer requests",
                          .make_state = [this, &sender] { return std::make_unique<State>(sender, link_patience_); },
                          .tick_every = options.offer_every}) {}

void PeerRequests::ask(std::uint64_t number, const SiteName& host, BulkMessage get, Terms terms,
                       AnswerTo<BulkMessage> answer) {
  adapter_.ask<BulkMessage>(
      {terms.timeout.after + link_patience_, terms.timeout.error},
      [number, host, get = std::move(get), error = terms.unconnected](State* state, AnswerTo<BulkMessage> reply) {
        state->send(state->open[number] = {host, get, error, std::move(reply)});
      },
      [this, number, place = std::move(terms.place), answer = std::move(answer)](Result<BulkMessage> data) mutable {
        adapter_.tell([number](State& state) { state.open.erase(number); });
        place.reset();
        answer(std::move(data));
      });
}

void PeerRequests::on_data(std::uint64_t number, const SiteName& from, BulkMessage data) {
  adapter_.offer(from, [number, from, data = std::move(data)](State& state) mutable {
    const auto found = state.open.find(number);
    if (found != state.open.end() && found->second.host == from) found->second.reply(std::move(data));
  });
}

void PeerRequests::respond(const SiteName& to, BulkMessage data, Duration within, Share place) {
  State::Response response{to, std::move(data), boot_now() + within, std::move(place)};
  adapter_.tell([response = std::move(response)](State& state) mutable {
    if (!state.sender.send(response.to, response.data)) state.unsent.push_back(std::move(response));
  });
}

void PeerRequests::on_link(const SiteName& peer, bool up) {
  adapter_.tell([peer, up](State& state) {
    if (!up) state.unsent.remove_if([&](const State::Response& one) { return one.to == peer; });
    for (auto& [number, request] : state.open) {
      if (request.host == peer) up ? state.send(request) : State::lose_link(request);
    }
  });
}

}  // namespace hansa::staging
