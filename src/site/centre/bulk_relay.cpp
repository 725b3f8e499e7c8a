#include "src/site/centre/bulk_relay.hpp"

#include <algorithm>

#include "src/site/centre/bulk_requests.hpp"
#include "src/site/centre/job_calls.hpp"

namespace hansa::centre {
namespace {

constexpr std::size_t message_cost_min = 2'048;  // what the relay itself keeps of a small message
constexpr Duration answer_kept_for = std::chrono::seconds(60);

// Another centre queues what it can't pass on at once, and a silent site behind it must not fill the window.
bool leads_to_centre(const Hop& hop) {
  return hop.is_to_host ? hop.route->is_outward : is_alias(hop.route->origin.run.job.store);
}

// Sends the first item of each line in turn, until `send` refuses them all.
template <class Item, class Send>
void send_in_turns(Turns<Item>& turns, const Send& send) {
  const auto take = [&](const ShareHolder&, auto& line) {
    const bool is_done = send(line.front());
    if (is_done) line.pop_front();
    return is_done;
  };
  while (turns.next(take)) continue;
}

}  // namespace

BulkRelay::BulkRelay(SiteName self, const PassageIndex& passages, staging::BulkSender& sender,
                     std::function<Instant()> clock, std::uint64_t first)
    : self_(std::move(self)), passages_(passages), sender_(sender), clock_(std::move(clock)), next_number_(first) {}

// A repetition goes on under the same number, by which a host recognises it. A ChunkGet has a new number each time.
void BulkRelay::on_request(const SiteName& from, BulkMessage request, std::size_t bytes) {
  const auto* chunk = chunk_asked_by(request);
  const Key key{from, request.index(), *run_of_request(request),
                std::holds_alternative<ChunkGet>(request) ? 0 : *number_of(request),
                chunk != nullptr ? *chunk : ContentHash{}};
  const auto [known, is_new] = numbers_.try_emplace(key, next_number_++);
  if (!is_new && has_effect(request)) return;
  const auto found = pending_.try_emplace(known->second).first;
  auto& pending = found->second;
  pending.key = key;
  pending.until = clock_() + wait_max_of(request);
  pending.request = std::move(request);
  pending.bytes = std::max(bytes, message_cost_min);
  route(found);
}

void BulkRelay::route(Requests::iterator found) {
  auto& pending = found->second;
  const auto& asker = std::get<SiteName>(pending.key);
  if (!pending.hop) pending.hop = passages_.find(asker, std::get<RunKey>(pending.key));
  pending.share.reset();
  if (!pending.hop) {
    pending.share = unrouted_.take({.party = asker.value}, pending.bytes);
  } else if (may_go(pending.request, pending.hop->is_to_host)) {
    pending.share = requests_.take(pending.hop->route->holder, pending.bytes);
  }
  if (!pending.share) return forget(found);
  if (!pending.hop) return;
  queue(found->first, pending);
  const auto& to = pending.hop->to().site;
  flush(to, links_[to]);
}

void BulkRelay::queue(std::uint64_t number, Pending& pending) {
  if (!pending.hop || std::exchange(pending.is_queued, true)) return;
  auto& link = links_[pending.hop->to().site];
  link.window.release(number);
  auto& turns = chunk_asked_by(pending.request) != nullptr ? link.chunk_requests : link.other_requests;
  turns.line_of(pending.hop->route->holder).push_back(number);
}

// Returns false if the request must stay in its line.
bool BulkRelay::send_request(const SiteName& to, Link& link, std::uint64_t number) {
  const auto found = pending_.find(number);
  if (found == pending_.end()) return true;
  auto& pending = found->second;
  if (!pending.hop || clock_() > pending.until) {
    pending.is_queued = false;
    return true;
  }
  const auto& hop = *pending.hop;
  const bool needs_room = chunk_asked_by(pending.request) != nullptr && !leads_to_centre(hop);
  if (needs_room && !link.window.has_room_for(hop.to().run)) return false;
  auto passed = pending.request;
  *number_of(passed) = number;
  *run_of_request(passed) = hop.to().run;
  if (auto* call = std::get_if<ApiGet>(&passed))
    call->http = JobCalls(self_, *hop.route, *passages_.names()).request_for_origin(call->http);
  if (!sender_.send(to, std::move(passed))) return false;
  if (needs_room) link.window.note_asked(number, hop.to().run, clock_());
  if (auto* call = std::get_if<ApiGet>(&pending.request)) call->http = std::string(request_line_of(call->http));
  pending.until = clock_() + patience_with(pending.request);
  pending.is_queued = false;
  pending.is_sent = true;
  return true;
}

void BulkRelay::flush(const SiteName& to, Link& link) {
  const auto request = [&](std::uint64_t number) { return send_request(to, link, number); };
  bool is_full = false;  // each attempt copies its answer, so stop at the first that fails
  const auto answer = [&](const Answer& each) {
    if (clock_() > each.until) return true;
    is_full = is_full || !sender_.send(to, each.message);
    return !is_full;
  };
  send_in_turns(link.other_requests, request);
  send_in_turns(link.chunk_requests, request);
  send_in_turns(link.other_answers, answer);
  send_in_turns(link.chunks, answer);
}

void BulkRelay::on_answer(const SiteName& from, BulkMessage answer, std::size_t bytes) {
  const auto found = pending_.find(*number_of(answer));
  if (found == pending_.end()) return;
  auto& pending = found->second;
  const auto hop = pending.hop;
  if (!hop || !pending.is_sent || hop->to().site != from || !answers(answer, pending.request)) return;
  *number_of(answer) = *number_of(pending.request);
  translate(pending, *hop, answer);
  links_[from].window.release(found->first, bytes);
  // An empty answer only says that a call has arrived.
  if (const auto* call = std::get_if<ApiData>(&answer); call == nullptr || !call->http.empty()) forget(found);
  const auto& holder = hop->route->holder;
  auto& back = links_[hop->from().site];
  if (auto share = answers_.take(holder, std::max(bytes, message_cost_min))) {
    auto& turns = std::holds_alternative<ChunkData>(answer) ? back.chunks : back.other_answers;
    turns.line_of(holder).push_back({std::move(answer), std::move(share), clock_() + answer_kept_for});
  }
  flush(hop->from().site, back);
  flush(from, links_[from]);
}

void BulkRelay::translate(const Pending& pending, const Hop& hop, BulkMessage& answer) const {
  const auto names = passages_.names();
  hide_names(answer, HiddenNames(*names, hop.to().region));
  if (auto* workspace = std::get_if<WorkspaceData>(&answer)) workspace->run = hop.from().run;
  if (auto* call = std::get_if<ApiData>(&answer); call != nullptr && !call->http.empty())
    call->http =
        JobCalls(self_, *hop.route, *names).response_for_host(std::get<ApiGet>(pending.request).http, call->http);
}

void BulkRelay::forget(Requests::iterator found) {
  if (const auto& hop = found->second.hop) links_[hop->to().site].window.release(found->first);
  numbers_.erase(found->second.key);
  pending_.erase(found);
}

// A broken link loses what was on its way.
void BulkRelay::on_link(const SiteName& peer, bool up) {
  if (up) return flush(peer, links_[peer]);
  for (auto& [number, pending] : pending_) {
    if (pending.hop && pending.hop->to().site == peer && !has_effect(pending.request)) queue(number, pending);
  }
}

bool BulkRelay::tick() {
  const auto now = clock_();
  for (auto next = pending_.begin(); next != pending_.end();) {
    const auto each = next++;
    if (now > each->second.until) {
      forget(each);
    } else if (!each->second.hop) {
      route(each);
    }
  }
  bool has_answers = false;
  for (auto& [peer, link] : links_) {
    link.window.tick(now);
    flush(peer, link);
    has_answers = has_answers || !link.chunks.empty() || !link.other_answers.empty();
  }
  if (pending_.empty() && !has_answers) links_.clear();
  return !pending_.empty() || has_answers;
}

}  // namespace hansa::centre
