// Which devices of this machine belong to which pool.
//
// Problem: a pool counts its accelerators from 0 on each of its nodes, but the process backend runs all nodes of all
// pools on one machine, so two jobs could be shown the same device. Idea: every accelerator of every node is a device
// of its own. The devices of one vendor are numbered through in the order of the pools, as the vendor's tools list
// them, unless the configuration names those of a pool. No device belongs to two pools.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "hansa/types/resources.hpp"
#include "hansa/types/result.hpp"
#include "src/backends/shared/environment/accelerators.hpp"

namespace hansa {

class MachineDevices {
 public:
  // `named` is backend.devices, with entries such as "a100=2-3,6". Other pools get the next free numbers.
  static Result<MachineDevices> assign(const std::vector<Pool>& pools, const std::vector<std::string>& named);
  // Returns the first mistake in `named`. It assigns nothing to the pools that are not named.
  static Status check(const std::vector<Pool>& pools, const std::vector<std::string>& named);

  // Translates the allocation's accelerators from each node's numbers to the machine's.
  Allocation on_machine(Allocation allocation) const;
  // The machine's numbers for the pool's devices, node by node. The pool must have accelerators.
  const std::vector<std::uint32_t>& numbers_of(const std::string& pool) const { return pools_.at(pool).numbers; }

 private:
  struct PoolDevices {
    std::uint32_t per_node = 0;
    std::vector<std::uint32_t> numbers;
  };
  Status take_named(const std::vector<Pool>& pools, const std::vector<std::string>& named);
  Status take(const Pool& pool, std::vector<std::uint32_t> numbers);
  std::vector<std::uint32_t> next_free(const Pool& pool) const;

  std::map<std::string, PoolDevices> pools_;
  // The pool of each device, by vendor and number. Each vendor numbers its own devices from 0.
  std::map<const AcceleratorVendor*, std::map<std::uint32_t, std::string>> owners_;
};

}  // namespace hansa
