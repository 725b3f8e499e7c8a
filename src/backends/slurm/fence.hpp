// Fence: which daemon is in charge of a folder of runs that several machines can reach.
//
// Problem: a restored site or a clone shares the folder and Slurm with a former daemon, which may be dead, stalled or
// well. Idea: RUNS/.owner holds one file, whose name only its owner has drawn, and which that rewrites every second.
// Another daemon takes over by renaming it, once it has seen it unchanged for `silence`. Of two that try, one succeeds.
// The former owner then misses its file. No clocks of two machines are compared.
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
    watching,  // the owner may be dead
    refused,   // it lives
    held,
    unmade,  // no daemon has ever had it, and it can't be made, as on a full disk
    lost,    // for good
  };

  // `boot` names this machine's running kernel.
  Fence(const std::string& runs_folder, std::string boot);
  ~Fence();
  Fence(const Fence&) = delete;
  Fence& operator=(const Fence&) = delete;

  // Call it every `beat`, and before each act on a run. It touches the disk once a `beat` at most.
  State look(Instant now);

 private:
  State try_to_take(Instant now);
  State make();
  State hold();
  bool write(const std::string& boot);
  std::string owner() const;  // the path of its file

  const std::string folder_;
  const std::string name_;
  const std::string boot_;
  State state_ = State::watching;
  std::optional<Instant> looked_;
  std::string seen_;  // of another owner
  Instant seen_since_{};
  std::uint64_t beats_ = 0;
  Fd lock_;
};

}  // namespace hansa
