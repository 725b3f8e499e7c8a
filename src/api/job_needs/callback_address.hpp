// Addresses by which a job would call the machine where it was submitted, or the private network of that machine.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace hansa::client {

class CallbackFinder {
 public:
  CallbackFinder();

  // In one line of text; empty: none. A job may start a server of its own at localhost, so that name counts only with
  // a port at which a program listens already.
  std::string address_in(std::string_view line);

 private:
  bool names_this_machine(const std::string& word);

  std::set<std::string> names_;
  std::optional<std::set<std::string>> addresses_, ports_;  // read when first needed: that is slow on a busy machine
};

}  // namespace hansa::client
