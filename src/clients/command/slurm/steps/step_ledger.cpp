#include "src/clients/command/slurm/steps/step_ledger.hpp"

#include <fcntl.h>

#include <algorithm>
#include <thread>

#include "src/api/job_options/formats.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/step_log.hpp"
#include "src/clients/command/text/output.hpp"

namespace hansa::client {

// Steps that are started inside another step lock a separate range of bytes, or they would wait for that step for ever.
static off_t first_byte_of_ledger() {
  const auto outer = parse_count(from_environment("SLURM_STEP_ID"));
  return outer ? (off_t{*outer} + 1) << 30 : 1;
}

StepLedger::StepLedger()
    : file_(::open(from_environment("HANSA_STEPS").c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600)),
      first_byte_(first_byte_of_ledger()) {}

std::uint32_t StepLedger::next_step() const {
  return write_all(file_.get(), ".") ? static_cast<std::uint32_t>(::lseek(file_.get(), 0, SEEK_CUR) - 1) : 0;
}

// If the file system does not support locks, this reports success, so that no step waits.
bool StepLedger::lock(int command, short type, off_t at, off_t bytes) const {
  struct flock range {
    .l_type = type, .l_whence = SEEK_SET, .l_start = at, .l_len = bytes
  };
  return ::fcntl(file_.get(), command, &range) == 0 || (errno != EAGAIN && errno != EACCES);
}

std::vector<std::uint32_t> StepLedger::gather(off_t first, std::uint32_t all, std::size_t wanted) const {
  std::vector<std::uint32_t> taken;
  for (std::uint32_t i = 0; taken.size() < wanted && taken.size() + all - i >= wanted; ++i) {
    if (lock(F_SETLK, F_WRLCK, first + i, 1)) taken.push_back(i);
  }
  return taken;
}

bool StepLedger::take_node(const StepPlan& plan, std::uint32_t index, StepNode& node) const {
  const auto bytes = off_t{plan.cores_of_job} + plan.gpus_of_job;
  const auto first = first_byte_ + index * bytes;
  node.index = index;
  node.gpus = gather(first + plan.cores_of_job, plan.gpus_of_job, plan.gpus);
  if (node.gpus.size() == plan.gpus && gather(first, plan.cores_of_job, node.cores).size() == node.cores) return true;
  lock(F_SETLK, F_UNLCK, first, bytes);
  return false;
}

// Takes all resources of the plan or none. The lock on byte 0 lets only one step try at a time.
bool StepLedger::take_now(StepPlan& plan) const {
  lock(F_SETLKW, F_WRLCK, 0, 1);
  auto node = plan.nodes.begin();
  for (const auto index : plan.allowed_nodes) {
    if (node != plan.nodes.end() && take_node(plan, index, *node)) ++node;
  }
  const bool has_all = node == plan.nodes.end();
  lock(F_SETLK, F_UNLCK, 0, has_all ? 1 : 0);
  return has_all;
}

bool StepLedger::take(StepPlan& plan, std::optional<std::chrono::seconds> patience, bool is_quiet) const {
  using std::chrono::milliseconds;
  constexpr milliseconds tell_after(10'000);
  const auto job = from_environment("SLURM_JOB_ID");
  bool has_told = false;
  for (milliseconds waited(0); !take_now(plan);) {
    if (patience && waited >= *patience) return false;
    if (!is_quiet && waited >= tell_after && !std::exchange(has_told, true))
      complain("Job " + job + " step creation temporarily disabled, retrying (Requested nodes are busy)");
    const auto pause = std::clamp(waited / 10, milliseconds(20), milliseconds(1'000));
    std::this_thread::sleep_for(pause);
    waited += pause;
  }
  if (has_told) complain("Step created for job " + job);
  return true;
}

void note_step(const RunStep& step) {
  if (const auto shared = from_environment("HANSA_STEPS"); !shared.empty()) log_step(step_log_beside(shared), step);
}

WallTime step_clock() {
  return WallTime{std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1)};
}

}  // namespace hansa::client
