// Controller: postpones work while the journal may be an outdated copy (JournalMarks).
#include "protocol/centre/centre.hpp"
#include "protocol/controller/controller.hpp"

namespace hansa {

// Postpones a message about jobs or money, and returns true if so. Excess messages are dropped: peers resend them.
bool Controller::postpone(const SiteName& from, const Message& message) {
  constexpr std::size_t postponed_messages_max = 10'000;
  const auto tag = std::visit([](const auto& content) { return content.tag; }, message);
  const bool moves_work = tag >= CallForBids::tag && tag <= PassagesTold::tag;
  const bool moves_money = tag >= Charges::tag && tag <= ChargesAck::tag;
  if (!moves_work && !moves_money) return false;
  if (++postponed_messages_ > postponed_messages_max) return true;
  postponed_.emplace_back([this, from, message, store = stores_.of(from)](Now now, Effects& out) {
    if (stores_.of(from) == store) deliver(now, from, message, out);
  });
  return true;
}

void Controller::await_marks(Now now, Effects& out) {
  if (!condition_.ready || !trust_.peers.is_configured()) return;
  std::vector<SiteName> peers;
  for (const auto& peer : trust_.peers.known()) {
    if (peer.site != options_.site && options_.copier.holders > 0) peers.push_back(peer.site);
  }
  marks_.await(now, peers);
  if (marks_.is_in_doubt()) return;
  rentals_.follow(now, out);
  for (const auto& event : std::exchange(postponed_, {})) event(now, out);
}

void Controller::mark_journal(Now now, Effects& out) {
  const bool has_work = origin_.active_count() + queue_.started() + planner_.queue_length() > 0 ||
                        (centre_ && !centre_->transit().open_runs().empty());
  marks_.mark(now, copies_.holders(), has_work, out);
}

}  // namespace hansa
