// NodeCards: what the wrappers have reported of the cards of their nodes. Any thread.
//
// A daemon beside Slurm or Kubernetes can't look at a node itself. It knows a card while a job has it, and remembers a
// fault for five minutes. Then the node gets a job again, whose wrapper checks the card before the start. A card on
// which jobs keep failing is reported until a job succeeds on it, and each new failure restarts those five minutes.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "hansa/types/card_state.hpp"
#include "hansa/types/ids.hpp"
#include "src/backends/shared/cards/card_streaks.hpp"
#include "src/node/accelerators/use_file.hpp"

namespace hansa {

class NodeCards {
 public:
  void hear_running(const RunKey& run, const UseReport& report);
  void hear_ended(const RunKey& run, const UseReport& report);
  void count(const RunKey& run, const std::string& user, const UseReport& report, const Outcome& outcome);

  std::vector<CardState> all() const;
  // For each node with a faulty card: the boot time until which jobs avoid it.
  std::map<std::string, std::int64_t> avoided_nodes() const;

 private:
  struct Fault {
    CardState card;
    std::int64_t until_us = 0;
  };

  struct Failed {
    CardState card;
    std::int64_t last_us = 0;  // boot time
    bool is_blamed = false;
  };

  void blame();

  mutable std::mutex mutex_;
  std::map<RunKey, std::vector<CardState>> running_;
  std::map<std::pair<std::string, std::string>, Fault> faults_;   // by node and id
  std::map<std::pair<std::string, std::string>, Failed> failed_;  // the cards on which a job has failed, by node and id
  CardStreaks streaks_;
};

CardState state_of(const Card& card, const std::string& pool, const std::string& node);

}  // namespace hansa
