// Agent: a pod's side of messages.hpp. Each purpose has a thread, which dials again until its work is done.
#pragma once

#include <sys/eventfd.h>

#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "src/base/os/find_program.hpp"
#include "src/files/file_history.hpp"
#include "src/node/channel/channel.hpp"
#include "src/node/pod_link/messages.hpp"
#include "src/node/pod_link/pod_layout.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa::kubernetes {

class Agent {
 public:
  [[noreturn]] void run();

 private:
  // agent.cpp
  void keep_in_touch();
  void exchange(Channel& channel);
  void obey(const Orders& orders);
  void await_termination();
  void start_job();
  void await_end();
  void carry_to_exec() const;
  void tell_init(char word) const;
  std::optional<Channel> dial(Purpose purpose) const;
  // Dials the daemon and runs `work` on the channel, again and again until `work` returns true.
  void persist(Purpose purpose, const std::function<bool(Channel&)>& work) const;
  void change(const std::function<void(Report&)>& edit);
  void wait_until(const std::function<bool()>& is_so);
  bool has_ended_within(std::chrono::milliseconds time);

  // agent_files.cpp
  bool pull_inputs(Channel& channel);
  bool pull_into_claim(Channel& channel);
  bool send_logs(Channel& channel);
  void keep_checkpoints();
  void mirror_workspace();
  bool send_workspace(std::string& sent_stamp) const;
  struct CheckpointStamp {
    std::string with_logs, without_logs;
  };
  CheckpointStamp stamp_of_checkpoint() const;
  void look_for_logs(std::chrono::steady_clock::time_point now);
  void report_restless_file(std::chrono::steady_clock::duration unrest);
  bool send_checkpoint(Channel& channel, const CheckpointStamp& stamp) const;
  void confirm_checkpoint(std::int64_t round) const;
  // The time from which changed files count as this pod's own. 0 in the first pod, which owns all of the job's files.
  std::int64_t own_since() const;
  bool send_results(Channel& channel) const;
  void serve_calls(const Fd& listener);

  const std::string name_ = from_environment("HANSA_POD_NAME");
  const std::string secret_ = from_environment("HANSA_POD_SECRET");
  const bool is_first_ = from_environment("HANSA_POD_INDEX") == "0";
  const std::string instance_ = random_name();
  const Fd control_ = open_folder(in_pod::control);
  const Fd report_changed_{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};

  // The members below are set before the pod reports that it is ready.
  Fd init_;
  RunSpec spec_;
  std::set<std::string> mount_points_;
  std::string checkpoint_;  // the checkpoint folder; empty if the job has none
  CheckpointStamp first_stamp_;
  std::int64_t laid_out_at_ = 0;

  // Only keep_checkpoints() changes these two.
  staging::FileHistory checkpoint_history_;
  std::chrono::steady_clock::time_point next_look_for_logs_;

  std::mutex mutex_;  // guards the members below
  std::condition_variable changed_;
  Report report_;
  Orders orders_;
};

}  // namespace hansa::kubernetes
