#include "src/base/os/fair_queue.hpp"

#include <algorithm>
#include <utility>

namespace hansa {
namespace {

struct AllQueues {
  std::mutex mutex;
  std::vector<const FairQueue*> queues;
};

AllQueues& all_queues() {
  static AllQueues all;
  return all;
}

}  // namespace

FairQueue::FairQueue(const SharingRule& rule) : rule_(rule) {
  const std::lock_guard lock(all_queues().mutex);
  all_queues().queues.push_back(this);
}

FairQueue::~FairQueue() {
  const std::lock_guard lock(all_queues().mutex);
  std::erase(all_queues().queues, this);
}

bool FairQueue::push(const ShareHolder& holder, Start start) {
  const std::lock_guard lock(mutex_);
  auto& waiting = waiting_.try_emplace(party_key(holder), Waiting{.since = QueueClock::now()}).first->second;
  if (waiting.tasks >= rule_.waiting_per_party_max) return false;
  ++waiting.tasks;
  turns_.line_of(holder).push_back(std::move(start));
  return true;
}

std::function<void()> FairQueue::take_next() {
  std::function<void()> next;
  const std::lock_guard lock(mutex_);
  turns_.next([&](const ShareHolder& holder, Turns<Start>::Line& line) {
    auto share = running_.take(holder);
    if (!share) return false;
    next = [start = std::move(line.front()), share = std::move(share)]() mutable { start(std::move(share)); };
    line.pop_front();
    const auto waiting = waiting_.find(party_key(holder));
    waiting->second.since = QueueClock::now();
    if (--waiting->second.tasks == 0) waiting_.erase(waiting);
    return true;
  });
  return next;
}

void FairQueue::start_what_fits() {
  while (const auto next = take_next()) next();
}

// The work is destroyed outside the lock, because its destructors may queue other work.
void FairQueue::clear() {
  Turns<Start> dropped;
  const std::lock_guard lock(mutex_);
  std::swap(dropped, turns_);
  waiting_.clear();
}

std::optional<StalledQueue> FairQueue::stall(QueueClock::time_point now) const {
  constexpr auto patience = std::chrono::minutes(2);
  const std::lock_guard lock(mutex_);
  const auto longest = std::ranges::min_element(waiting_, {}, [](const auto& each) { return each.second.since; });
  if (longest == waiting_.end() || now - longest->second.since < patience) return std::nullopt;
  return StalledQueue{.name = rule_.name,
                      .waiting = {.party = std::get<1>(longest->first), .site = std::get<0>(longest->first)},
                      .tasks = longest->second.tasks,
                      .waited = now - longest->second.since,
                      .holds_most = running_.largest_party()};
}

std::vector<StalledQueue> stalled_queues(QueueClock::time_point now) {
  std::vector<StalledQueue> found;
  const std::lock_guard lock(all_queues().mutex);
  for (const auto* queue : all_queues().queues) {
    if (auto stalled = queue->stall(now)) found.push_back(std::move(*stalled));
  }
  return found;
}

}  // namespace hansa
