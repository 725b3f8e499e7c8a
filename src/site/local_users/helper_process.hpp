// A program that the daemon starts and talks to from one of its worker threads.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "src/base/os/shares.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {

// Messages on a socket, each behind its length. A side that is silent for `patience` counts as gone.
struct Channel {
  int socket = -1;
  const std::atomic<bool>* stopping = nullptr;
  std::chrono::seconds patience = std::chrono::minutes(10);

  bool send(const FieldText& message) const;
  std::optional<FieldText> receive() const;
  bool send_bytes(std::string_view bytes) const;
  bool receive_bytes(char* into, std::size_t size) const;
  bool wait_for(short event) const;
};

// Its standard input is a socket. It is killed when this goes.
class HelperProcess {
 public:
  // `share` stays taken until the process is gone, which a file system that hangs can put off without end.
  HelperProcess(const std::string& program, std::vector<std::string> words, Share share = {});
  HelperProcess(const HelperProcess&) = delete;
  HelperProcess& operator=(const HelperProcess&) = delete;
  ~HelperProcess();

  int socket() const { return socket_.get(); }
  // Ends its input. Whether it then exits with 0 in time.
  bool finish(std::chrono::seconds patience);

 private:
  Share share_;
  Fd socket_;
  pid_t pid_ = 0;
};

}  // namespace hansa
