// One accelerator of this site, as its operator sees it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/reason.hpp"
#include "hansa/types/run_use.hpp"

namespace hansa {

struct CardState {
  std::string pool;
  std::string node;
  std::uint32_t number = 0;  // as the vendor's tool lists it
  std::string id;
  std::string product;
  std::uint64_t memory_total_mib = 0;
  CardSample use;
  bool has_job = false;
  Reason fault;                              // why it takes no jobs; empty: it takes them
  std::vector<RunKey> runs{};                // the runs that are using it
  std::optional<std::size_t> node_number{};  // the node's number in its pool, where nodes are parts of one machine

  bool operator==(const CardState&) const = default;
};

}  // namespace hansa
