// Fence: which daemon is in charge of a folder of runs that several machines can reach.
//
// Problem: a restored site or a clone shares the folder and Slurm with a former daemon, which may be dead, stalled or
// well. Idea: RUNS/.owner holds one file. Its owner gave it a random name, and rewrites it every second. Another daemon
// takes over by renaming the file, once it has seen it unchanged for `silence`. Of two that try, one succeeds. The
// former owner then finds its file gone. No clocks of two machines are compared.
//
// A restart does not wait: an owner that stops says so, and on one machine its lock shows whether it lives.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "hansa/types/time.hpp"
#include "src/base/os/fd.hpp"

namespace hansa {

class Fence {
 public:
  static constexpr Duration beat = std::chrono::seconds(1);
  static constexpr Duration silence = std::chrono::seconds(20);

  enum class State : std::uint8_t {
    watching,  // another daemon owns the folder, but may be dead
    refused,   // another daemon owns the folder, and is alive
    held,
    unmade,  // .owner does not exist and can't be created, as on a full disk
    lost,    // another daemon has taken over; this state is final
  };

  // `boot` names this machine's running kernel.
  Fence(const std::string& runs_folder, std::string boot);
  ~Fence();
  Fence(const Fence&) = delete;
  Fence& operator=(const Fence&) = delete;

  // Call this every `beat`, and before each action on a run. It touches the disk at most once in a `beat`.
  State look(Instant now);

 private:
  State try_to_take(Instant now);
  State make();
  State hold();
  bool write(const std::string& boot);
  std::string owner() const;  // the path of the current owner's file; empty if there is none

  const std::string folder_;
  const std::string name_;
  const std::string boot_;
  State state_ = State::watching;
  std::optional<Instant> looked_;
  std::string seen_;  // the path and text of another owner's file, as last seen
  Instant seen_since_{};
  std::uint64_t beats_ = 0;
  Fd lock_;
};

}  // namespace hansa
