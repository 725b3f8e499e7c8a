// Profile: what each node of a pool has free over the time to come.
//
// It counts node by node: eight free accelerators on eight nodes are no free node, so a sum would promise too early.
#pragma once

#include <cstdint>
#include <vector>

#include "hansa/types/resources.hpp"
#include "hansa/types/time.hpp"
#include "src/scheduling/planner/node_groups.hpp"

namespace hansa {

struct Booking {
  Instant start = end_of_time;  // end_of_time: it never fits
  Duration length{0};
  NodeResources per_node;
  std::vector<std::uint32_t> nodes;
};

class Profile {
 public:
  // Starts from the ledger's commitments, without bookings.
  Profile(const PoolLedger& ledger, Instant now);
  // Starts again from a later state of the same pool. All bookings are dropped.
  void update(const PoolLedger& ledger, Instant now);

  // The earliest time, from `from` on, at which enough nodes have room for the shape for `length`, within the quota.
  Booking earliest(const Shape& shape, Duration length, Instant from) const {
    return earliest(booked_, shape, length, from);
  }
  // Like earliest(), as if only these bookings had been made.
  Booking earliest_beside(const std::vector<const Booking*>& bookings, const Shape& shape, Duration length,
                          Instant from) const;
  void reserve(const Booking& booking) { reserve(booked_, booking); }

 private:
  // The free resources after bookings. A node with a booking is tracked by itself, and no longer with its group.
  struct Booked {
    QuotaProfile quota;
    std::map<std::uint32_t, FreeSteps> nodes{};
    std::vector<std::uint32_t> of_group{};  // for each group, how many of its nodes are in `nodes`
  };
  // Nodes that have room at the same time: those of a group, or one booked node.
  struct Gap {
    FreeStep start;
    const FreeSteps* steps = nullptr;
    const NodeGroups::Group* group = nullptr;
    std::uint32_t node = 0;
    std::uint32_t count = 1;
  };

  Booking earliest(const Booked& booked, const Shape& shape, Duration length, Instant from) const;
  Booking earliest_on_nodes(const Booked& booked, const Shape& shape, Duration length, Instant from) const;
  std::vector<Gap> unsearched_gaps(const Booked& booked) const;
  static FreeStep last_needed(std::vector<Gap>& gaps, std::uint32_t nodes);
  static std::vector<std::uint32_t> nodes_up_to(const FreeStep& last, const std::vector<Gap>& gaps,
                                                const Booked& booked, std::uint32_t count);
  void reserve(Booked& booked, const Booking& booking) const;

  NodeGroups groups_;
  Instant now_;
  Booked unbooked_;
  Booked booked_;
};

}  // namespace hansa
