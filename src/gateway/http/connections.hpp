// Whose connections are open, and whether there is room for another. Lives on the gateway's loop.
//
// A connection counts against its user's share. Over TCP the user is unknown until a token is shown, and a refusal
// could hit an operator. So a new TCP connection is always accepted. When too many are anonymous, the address with the
// most of them loses its oldest.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "src/base/os/shares.hpp"

namespace hansa::gateway {

class Connections {
 public:
  // A connection is counted for as long as its slot exists.
  class Slot {
   public:
    Slot(Connections& all, std::uint64_t weight) : all_(all), weight_(weight) {}
    Slot(const Slot&) = delete;
    Slot& operator=(const Slot&) = delete;
    ~Slot() { all_.remove_anonymous(*this); }

    // False when the holder's share is used up; nothing changes then.
    bool charge_to(const ShareHolder& holder);

    std::function<void()> close;  // set by the owner of the socket
    std::string peer;             // the client's address; empty at the Unix socket

   private:
    friend class Connections;
    Connections& all_;
    const std::uint64_t weight_;
    std::optional<std::string> address_;  // set while the connection's user is unknown
    ShareHolder holder_;
    Share share_;
  };

  // This object must outlive its slots.
  Connections(ShareLimits limits, std::size_t anonymous_max) : shares_(limits), anonymous_max_(anonymous_max) {}

  // Null when the holder's share is used up.
  std::shared_ptr<Slot> open(const ShareHolder& holder);
  // Once its user is known, the connection counts as `weight` connections against that user's share.
  std::shared_ptr<Slot> open_anonymous(const std::string& address, std::uint64_t weight);

 private:
  void remove_anonymous(Slot& slot);
  void evict();

  struct Anonymous {
    std::uint64_t number;  // in the order of arrival
    Slot* slot;
  };
  Shares shares_;
  const std::size_t anonymous_max_;
  std::map<std::string, std::list<Anonymous>> anonymous_;  // by address; no list is empty
  std::size_t anonymous_count_ = 0;
  std::uint64_t arrivals_ = 0;
};

using ConnectionSlot = std::shared_ptr<Connections::Slot>;

}  // namespace hansa::gateway
