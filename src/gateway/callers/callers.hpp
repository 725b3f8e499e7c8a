// Who asks: the kernel's word for a Unix connection, a token for TCP.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "hansa/types/api.hpp"

namespace hansa::gateway {

// As in hansad.toml.
struct CallerRules {
  bool show_all_jobs = true;
  bool tokens_are_local_users = false;
};

// Names of users by their number, remembered, as looking one up may ask a directory across the network. One thread.
class Callers {
 public:
  // The user at the other end of a Unix socket; a number without a name is "uid-1234".
  Caller of_unix_socket(int fd);
  // Adds which kind of user the caller is, and whether it sees others' jobs.
  void complete(const CallerRules& rules, Caller& caller);

 private:
  const std::string& name_of(uid_t uid);
  bool is_local_name(const std::string& name);

  struct Lookup {
    bool is_local = true;
    std::chrono::steady_clock::time_point valid_until;
  };
  std::map<uid_t, std::string> names_;
  std::map<std::string, Lookup> token_users_;
};

// Whether the process and the user at the other end of a Unix socket pass the test; false for an empty one.
bool peer_is(const std::function<bool(pid_t, uid_t)>& test, int fd);

// Takes as long for a wrong token as for the right one.
bool same_token(std::string_view given, std::string_view right);
// Of "Bearer TOKEN", the scheme in any case; empty when it is something else.
std::string_view bearer_token(std::string_view authorization);

}  // namespace hansa::gateway
