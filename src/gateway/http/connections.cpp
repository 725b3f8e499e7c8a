#include "src/gateway/http/connections.hpp"

#include "src/gateway/http/visitor_address.hpp"

#include <algorithm>

namespace hansa::gateway {

// The holder can change, because a proxy may send the requests of several users over one connection.
bool Connections::Slot::charge_to(const ShareHolder& holder) {
  if (share_ && holder == holder_) return true;
  auto share = all_.shares_.take(holder, weight_);
  if (!share) return false;
  share_ = std::move(share);
  holder_ = holder;
  all_.remove_anonymous(*this);
  return true;
}

ConnectionSlot Connections::open(const ShareHolder& holder) {
  auto slot = std::make_shared<Slot>(*this, 1);
  return slot->charge_to(holder) ? slot : nullptr;
}

ConnectionSlot Connections::open_anonymous(const std::string& address, std::uint64_t weight) {
  if (anonymous_count_ >= anonymous_max_ && !anonymous_.empty()) evict();
  auto slot = std::make_shared<Slot>(*this, weight);
  slot->peer = address;
  slot->address_ = network_of(address);
  anonymous_[*slot->address_].push_back({++arrivals_, slot.get()});
  ++anonymous_count_;
  return slot;
}

void Connections::remove_anonymous(Slot& slot) {
  if (!slot.address_) return;
  const auto own = anonymous_.find(*slot.address_);
  own->second.remove_if([&](const Anonymous& each) { return each.slot == &slot; });
  if (own->second.empty()) anonymous_.erase(own);
  slot.address_.reset();
  --anonymous_count_;
}

void Connections::evict() {
  const auto most = std::max_element(anonymous_.begin(), anonymous_.end(), [](const auto& a, const auto& b) {
    if (a.second.size() != b.second.size()) return a.second.size() < b.second.size();
    return a.second.front().number > b.second.front().number;
  });
  auto& oldest = *most->second.front().slot;
  remove_anonymous(oldest);
  if (const auto close = std::move(oldest.close)) close();  // this call may destroy the slot
}

}  // namespace hansa::gateway
