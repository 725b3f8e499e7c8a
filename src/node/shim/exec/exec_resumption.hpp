// How the exec of a lasting stream gets a new connection after a break (docs/contributors/protocol/streams.md).
//
// It listens on a socket in the job's temporary folder. Each new connection arrives in a new exec, which passes it on
// through that socket and ends. Only one exec can make the socket, so a request that comes twice starts one command.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "src/base/os/fd.hpp"

namespace hansa {

class ExecResumption {
 public:
  struct Returned {
    Fd connection;
    std::uint64_t offset = 0;  // how much of the output the client has received
  };

  ExecResumption() = default;
  ExecResumption(const std::string& folder, const std::string& name) : path_(folder + "/.stream-" + name) {}

  // False, with errno set, if the socket exists or can't be made.
  bool listen();
  // Frees the name, also of an exec that was killed.
  void close();
  int listener() const { return listener_.get(); }
  bool is_listening() const { return listener_.valid(); }
  std::optional<Returned> accept() const;

  // A later exec calls this to hand its connection to the exec that runs the command. False if no exec listens.
  bool pass_on(int connection, std::uint64_t offset) const;

 private:
  std::string path_;
  Fd listener_;
};

}  // namespace hansa
