// A program that a host runs on a guest's behalf, before that guest's job takes any units.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "hansa/types/guest_network.hpp"

namespace hansa {

struct GuestCommand {
  std::vector<std::string> words;        // the first is the program's absolute path
  std::vector<std::string> environment;  // "NAME=value"; it gets none of the host's
  std::string folder;             // its working directory, which is handed to its user so that it can write there
  std::string output;             // the file in that folder that gets its standard output
  std::function<bool()> goes_on;  // polled several times a second; false stops the program
  GuestNetwork network = GuestNetwork::none;
  std::vector<std::string> reachable{};  // as in GuestRights
};

}  // namespace hansa
