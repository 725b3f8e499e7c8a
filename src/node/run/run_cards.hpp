// What a wrapper is told of its run's accelerators. It looks at the cards itself, since each node has its own.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/cards.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {

// Which specifications of the Container Device Interface describe a pool's accelerators.
struct CdiChoice {
  std::vector<std::string> folders = {};
  std::string kind = {};                // "nvidia.com/gpu"; empty: found by `words`
  std::vector<std::string> words = {};  // words of the vendor, one of which the kind contains
};

struct RunCards {
  std::string vendor = {};  // empty: the run has no accelerators
  std::string pool = {};
  std::vector<std::string> ids = {};  // of this machine's cards, by their numbers; empty: the node's own order counts
  std::vector<std::string> own_ids = {};  // of the run's cards, where the daemon chooses them
  std::string user = {};                  // for the daemon, which counts the failures on a card by their users
  std::string scontrol = {};              // the program that tells Slurm's choice, where Slurm's variables don't
  CdiChoice cdi = {};
  CudaVersion cuda = 0;         // by the operator's label; 0: the driver says it
  bool are_given = false;       // Kubernetes chose the cards: all visible ones are the run's
  bool are_checked = false;     // check the cards' health before the start and after a failure
  bool must_be_unused = false;  // refuse a card whose memory is in use, or that is divided (MIG)

  void add_to(FieldText& out) const;
  static RunCards from(const FieldText& in);
};

}  // namespace hansa
