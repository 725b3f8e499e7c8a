// RoomForUpdate: on full machines, ends one replica of an older version at a time, so that a new one can start.
#pragma once

#include <optional>

#include "hansa/types/time.hpp"

namespace hansa::serving {

struct Service;

class RoomForUpdate {
 public:
  // Retires a replica if one of the newest version waits for machines. It never takes the last that is ready.
  void tick(Instant now, Service& service);
  // Whether the older versions have given up a place, and must not fill it again.
  bool is_given() const { return given_.has_value(); }
  // Whether the update can't go on, because that would take the last ready replica.
  bool is_lacking() const { return is_lacking_; }

 private:
  void follow(Instant now, const Service& service);

  std::optional<Instant> given_;
  std::size_t ready_before_ = 0;  // of the newest version, when the place was given
  Instant next_try_{};
  bool is_lacking_ = false;
};

}  // namespace hansa::serving
