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

  // Returns such an address from one line of text, or "". A job may start its own server at localhost, so that name
  // counts only with a port at which a program listens already.
  std::string address_in(std::string_view line);

 private:
  bool names_this_machine(const std::string& word);

  std::set<std::string> names_;
  std::optional<std::set<std::string>> addresses_, ports_;  // read on first use: reading is slow on a busy machine
};

}  // namespace hansa::client
