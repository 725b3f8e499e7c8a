#include "src/site/backup/peer_copies/sealed_changes.hpp"

#include <algorithm>
#include <utility>

#include "hansa/types/billing_api.hpp"

namespace hansa::sealed {

// Sends and fetches batches through the controller, one call at a time. Peers store every batch for ever, so sending is
// limited to a burst of 600 batches, and then one in 30 s.
class SealedChanges::Exchange final : public AdapterState {
 public:
  static constexpr Duration tick_every = std::chrono::seconds(2);

  explicit Exchange(const SealedChanges& site) : site_(site), parts_(site.parts_) {}

  void fetch() {
    fetches_ = true;
    pauses_ = false;
    go_on();
  }
  void go_on() {
    if (is_asking_ || pauses_) return;
    const bool fetches = std::exchange(fetches_, false);
    const auto batch = fetches || credit_ < batch_ticks ? Batch() : next_batch();
    if (batch.empty() && !fetches) return;
    is_asking_ = true;
    const auto hear = [&site = site_, batch](const ApiReply& reply) {
      site.adapter_.tell([batch, reply](Exchange& exchange) { exchange.answered(batch, reply); });
    };
    const ExchangeChanges call{batch.empty() ? "" : to_bytes(batch), std::exchange(applied_, {})};
    parts_.controller({.user = "hansad", .is_operator = true}, billing_call(call), hear);
  }
  bool tick() override {
    pauses_ = false;
    credit_ = std::min(credit_ + 1, credit_max);
    const bool is_in_doubt = site_.in_doubt_before().known();
    fetches_ = fetches_ || is_in_doubt;
    go_on();
    return credit_ < credit_max || is_in_doubt;
  }

 private:
  static constexpr int batch_ticks = 15, credit_max = 600 * batch_ticks;

  ChangeSource* source_of(const Batch& batch) const {
    return is_of_platform(batch.front().kind) ? parts_.platform : &parts_.revocations;
  }

  Batch next_batch() const {
    auto batch = parts_.revocations.next_batch();
    if (batch && batch->empty() && parts_.platform != nullptr) batch = parts_.platform->next_batch();
    return batch ? *batch : Batch();
  }

  void answered(const Batch& batch, const ApiReply& reply) {
    is_asking_ = false;
    const auto* answer = reply ? &std::get<BillingAnswer>(*reply).report->exchanged : nullptr;
    pauses_ = answer == nullptr || !(batch.empty() ? take(*answer) : answer->is_sealed && mark_sent(batch));
    fetches_ = fetches_ || !applied_.empty() || (pauses_ && batch.empty());
    go_on();
  }

  bool mark_sent(const Batch& batch) {
    credit_ -= batch_ticks;
    return source_of(batch)->mark_sent(batch).ok();
  }

  // Applies the batches that peers returned. One that needs a platform or a newer release stays in the journal.
  bool take(const ExchangedChanges& answer) {
    for (const auto& bytes : answer.returned) {
      const auto batch = read_batch(bytes).value_or(Batch());
      auto* source = batch.empty() ? nullptr : source_of(batch);
      if (source == nullptr) continue;
      if (!source->apply(batch)) return false;
      applied_.push_back(bytes);
    }
    if (applied_.empty() && !answer.awaits_more) site_.doubt_before({});
    return !answer.returned.empty() || !parts_.add_organisations || parts_.add_organisations(answer.organisations).ok();
  }

  const SealedChanges& site_;
  const Parts& parts_;
  std::vector<std::string> applied_;
  bool fetches_ = false;
  bool is_asking_ = false;
  bool pauses_ = false;  // after a failure, until the next tick
  int credit_ = credit_max;
};

SealedChanges::SealedChanges(Parts parts, AdapterHost& adapters)
    : parts_(std::move(parts)),
      adapter_(adapters, {.name = "sealed_changes",
                          .make_state = [this] { return std::make_unique<Exchange>(*this); },
                          .tick_every = Exchange::tick_every}) {}

void SealedChanges::enforce_bans() const {
  adapter_.tell([this](Exchange&) { parts_.revocations.enforce_bans(); });
}

void SealedChanges::send() const {
  adapter_.tell([](Exchange& exchange) { exchange.go_on(); });
}

void SealedChanges::fetch() const {
  adapter_.tell([](Exchange& exchange) { exchange.fetch(); });
}

void SealedChanges::doubt_before(WallTime time) const {
  const std::lock_guard lock(mutex_);
  in_doubt_before_ = time;
  doubt_changed_.notify_all();
}

WallTime SealedChanges::in_doubt_before() const {
  const std::lock_guard lock(mutex_);
  return in_doubt_before_;
}

void SealedChanges::wait_briefly() const {
  std::unique_lock lock(mutex_);
  doubt_changed_.wait_for(lock, std::chrono::milliseconds(500), [this] { return !in_doubt_before_.known(); });
}

}  // namespace hansa::sealed
