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

// Length-prefixed messages on a socket. If the other side is silent for `patience`, it counts as gone.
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

// A child process whose standard input is a socket. The destructor kills it.
class HelperProcess {
 public:
  // `share` is held until the process is reaped, which a hanging file system can delay for ever.
  HelperProcess(const std::string& program, std::vector<std::string> words, Share share = {});
  HelperProcess(const HelperProcess&) = delete;
  HelperProcess& operator=(const HelperProcess&) = delete;
  ~HelperProcess();

  int socket() const { return socket_.get(); }
  // Closes the process's input. Returns whether it then exits with 0 within `patience`.
  bool finish(std::chrono::seconds patience);

 private:
  Share share_;
  Fd socket_;
  pid_t pid_ = 0;
};

}  // namespace hansa
