// ScopeQueue: has systemd put waiting wrappers into scopes, one after the other.
//
// It has its own thread, because systemd can take seconds to answer, for instance while it reloads, and other runs need
// the supervisor's thread. A wrapper that systemd refuses for ten seconds fails its start.
#pragma once

#include <memory>
#include <string>

#include "src/backends/process/systemd_scope.hpp"
#include "src/base/os/event_loop.hpp"

namespace hansa {

class ScopeQueue {
 public:
  explicit ScopeQueue(std::string manager);

  // `notify` is a copy of the descriptor on which the wrapper waits (process_handle.hpp). Wrappers that still wait when
  // the queue is destroyed exit, and the next daemon starts their runs.
  void add(ScopeOrder order, Fd notify);

 private:
  void attempt(const ScopeOrder& order, const std::shared_ptr<Fd>& notify, int number);

  const std::string manager_;
  EventLoop thread_{"systemd scopes"};  // declared last, because its thread uses the members above
};

}  // namespace hansa
