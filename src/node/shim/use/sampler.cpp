#include "src/node/shim/use/sampler.hpp"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <fstream>
#include <set>
#include <utility>

#include "src/base/os/find_program.hpp"
#include "src/base/os/machine_name.hpp"
#include "src/node/accelerators/card_reader.hpp"
#include "src/node/accelerators/use_file.hpp"
#include "src/node/shim/exec/exec_server.hpp"
#include "src/node/shim/use/disk_meter.hpp"
#include "src/node/shim/use/use_recorder.hpp"

namespace hansa {
namespace {

constexpr std::int64_t second_us = 1'000'000;

class Sampler {
 public:
  Sampler(int line, int control_folder, const RunSpec& spec, const RunMarks& marks, Cards cards)
      : line_(line),
        control_(control_folder),
        spec_(spec),
        marks_(marks),
        report_{.pool = spec.cards.pool, .cards = std::move(cards)} {
    report_.node = from_environment("SLURMD_NODENAME");
    if (report_.node.empty()) report_.node = machine_name();
    if (spec.cards.vendor == "NVIDIA") report_.cuda = cuda_of_driver(nvidia_driver_version(this_machine()));
  }

  void run() {
    while (true) {
      pollfd wait{.fd = line_, .events = POLLIN};
      const auto pause_us = std::max<std::int64_t>(0, next_us_ - boottime_us());
      if (::poll(&wait, 1, started_us_ == 0 ? -1 : static_cast<int>(pause_us / 1'000)) == 0) {
        sample();
      } else if (SamplerOrder order; ::recv(line_, &order, sizeof order, 0) != sizeof order) {
        return;
      } else if (order.question != 0) {
        answer(order.question);
      } else {
        sampled_us_ = started_us_ = order.job_started_us;
        next_us_ = started_us_ + std::min(2 * second_us, sample_period_us(spec_));
      }
    }
  }

 private:
  bool is_wanted() const {
    pollfd wait{.fd = line_, .events = 0};
    return ::poll(&wait, 1, 0) == 0;
  }

  // Used memory and MIG are faults only before the job starts. Later, the job's own processes may fill the card.
  void read_cards() {
    if (report_.cards.empty()) return;
    reader_.read(report_.cards);
    const bool must_be_unused = spec_.cards.must_be_unused && started_us_ == 0;
    for (auto& card : report_.cards) {
      if (card.is_broken()) continue;
      if (must_be_unused && card.fault == CardFault::none && card.is_filled()) card.fault = CardFault::filled;
      if (!must_be_unused) card.fault = CardFault::none;
    }
  }

  void answer(std::uint8_t question) {
    read_cards();
    write_report();
    tell_faults(question);
  }

  void tell_faults(std::uint8_t question) {
    std::string faults;
    for (const auto& card : report_.cards) faults += static_cast<char>(card.fault);
    if (std::exchange(told_faults_, faults) == faults && question == 0) return;
    const auto bytes = static_cast<char>(question) + faults;
    ::send(line_, bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  }

  // Slurm starts the tasks of a step itself, so they are not below the wrapper.
  std::set<pid_t> processes() const {
    const auto below = processes_below(marks_);
    std::set<pid_t> pids(below.begin(), below.end());
    if (spec_.pulse_us > 0 && !spec_.isolation.own_steps &&
        ::access(spec_.variable("HANSA_STEPS").c_str(), F_OK) == 0) {
      for (const auto pid : processes_of(marks_)) pids.insert(pid);
    }
    pids.erase(::getpid());
    pids.erase(marks_.wrapper.pid);
    return pids;
  }

  // The memory of execs is not counted: each connection to a server has one, and they share nearly all their pages.
  static bool is_exec(pid_t pid) {
    std::string name;
    std::ifstream("/proc/" + std::to_string(pid) + "/comm") >> name;
    return name == exec_process_name;
  }

  // A process's time includes that of the children that it has reaped. The wrapper reaps the orphans.
  void sample() {
    const auto now_us = boottime_us();
    auto ticks = process_facts(marks_.wrapper.pid).value_or(ProcessFacts{}).cpu_ticks;
    std::int64_t pages = 0;
    for (const auto pid : processes()) {
      std::int64_t size = 0, resident = 0;
      std::ifstream("/proc/" + std::to_string(pid) + "/statm") >> size >> resident;
      if (!is_exec(pid)) pages += resident;
      ticks += process_facts(pid).value_or(ProcessFacts{}).cpu_ticks;
    }
    const auto used_us =
        static_cast<std::int64_t>(ticks - std::min(ticks, ticks_)) * second_us / ::sysconf(_SC_CLK_TCK);
    UseSample sample{
        .at_s = static_cast<std::uint32_t>((now_us - started_us_ + second_us / 2) / second_us),
        .cpu_percent = static_cast<std::int32_t>(100 * used_us / std::max<std::int64_t>(1, now_us - sampled_us_)),
        .memory_mib = static_cast<std::int32_t>(pages * ::getpagesize() >> 20),
        .cards = {}};
    ticks_ = ticks;
    sampled_us_ = now_us;
    read_cards();
    tell_faults(0);
    for (const auto& card : report_.cards) sample.cards.push_back(card.use);
    recorder_.add(sample);
    write_report();
    next_us_ = boottime_us() + std::min(std::max((now_us - started_us_) / 4, 2 * second_us), sample_period_us(spec_));
  }

  void write_report() {
    report_.use = recorder_.use();
    if (spec_.launch.idle_s && started_us_ != 0) {
      disk_.read(report_.use);
      if (const auto mib = spec_.limits.memory_share_mib; mib > 0)
        report_.use.memory_share_mib = static_cast<std::int32_t>(mib);
    }
    if (is_wanted()) write_file_at(control_, use_file, report_.to_text(), 0600);
  }

  const int line_;
  const int control_;
  const RunSpec& spec_;
  const RunMarks& marks_;
  UseReport report_;
  CardReader reader_{vendor_of(spec_.cards.vendor), this_machine(), [this] { return is_wanted(); }};
  UseRecorder recorder_;
  DiskMeter disk_{spec_};
  std::string told_faults_;
  std::int64_t started_us_ = 0, sampled_us_ = 0, next_us_ = 0;
  std::uint64_t ticks_ = process_facts(marks_.wrapper.pid).value_or(ProcessFacts{}).cpu_ticks;
};

}  // namespace

void run_sampler(int line, int control_folder, const RunSpec& spec, const RunMarks& marks, Cards cards) {
  Sampler(line, control_folder, spec, marks, std::move(cards)).run();
}

std::int64_t sample_period_us(const RunSpec& spec) {
  const std::int64_t idle_s = spec.launch.idle_s.value_or(0);
  return idle_s == 0 ? 30 * second_us : std::clamp(idle_s * second_us / 10, second_us, 30 * second_us);
}

}  // namespace hansa
