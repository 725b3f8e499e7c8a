#include "src/gateway/callers/callers.hpp"

#include <pwd.h>
#include <strings.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "src/platform/tokens/tokens.hpp"

namespace hansa::gateway {

const std::string& Callers::name_of(uid_t uid) {
  constexpr std::size_t names_max = 65'536;
  if (const auto known = names_.find(uid); known != names_.end()) return known->second;
  if (names_.size() >= names_max) names_.clear();
  std::array<char, 16'384> buffer{};
  passwd entry{};
  passwd* found = nullptr;
  getpwuid_r(uid, &entry, buffer.data(), buffer.size(), &found);
  return names_[uid] = found ? found->pw_name : "uid-" + std::to_string(uid);
}

Caller Callers::of_unix_socket(int fd) {
  ucred peer{};
  socklen_t size = sizeof peer;
  if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) return {.user = "unknown"};
  const auto& name = name_of(peer.uid);
  const bool has_account = name != "uid-" + std::to_string(peer.uid);
  return {.user = name, .is_operator = peer.uid == 0 || peer.uid == geteuid(), .account = has_account ? name : ""};
}

// A directory that fails may know the name. The site's own token and numbers without an account have names too.
bool Callers::is_local_name(const std::string& name) {
  if (name == "operator" || name.starts_with("uid-")) return true;
  const auto now = std::chrono::steady_clock::now();
  auto& known = token_users_[name];
  if (now < known.valid_until) return known.is_local;
  std::array<char, 16'384> buffer{};
  passwd entry{};
  passwd* found = nullptr;
  const int error = getpwnam_r(name.c_str(), &entry, buffer.data(), buffer.size(), &found);
  const bool has_failed = error != 0 && error != ENOENT;
  const bool is_first = known.valid_until == std::chrono::steady_clock::time_point();
  known = {has_failed ? is_first || known.is_local : found != nullptr, now + std::chrono::minutes(1)};
  return known.is_local;
}

void Callers::complete(const CallerRules& rules, Caller& caller) {
  caller.sees_others = rules.show_all_jobs;
  const bool lacks_account = !caller.token.empty() && caller.token != site_token_id && caller.account != caller.user;
  if (rules.tokens_are_local_users) {
    caller.kind = UserKind::by_name;
  } else if (lacks_account || caller.kind == UserKind::token) {
    caller.kind = is_local_name(caller.user) ? UserKind::namesake : UserKind::token;
  }
}

bool peer_is(const std::function<bool(pid_t, uid_t)>& test, int fd) {
  ucred peer{};
  socklen_t size = sizeof peer;
  return test && getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && test(peer.pid, peer.uid);
}

bool same_token(std::string_view given, std::string_view right) {
  unsigned char difference = given.size() == right.size() ? 0 : 1;
  for (std::size_t i = 0; i < given.size(); ++i) {
    difference |= static_cast<unsigned char>(given[i] ^ right[i % right.size()]);
  }
  return difference == 0;
}

std::string_view bearer_token(std::string_view authorization) {
  constexpr std::string_view scheme = "bearer ";
  if (authorization.size() <= scheme.size()) return {};
  if (strncasecmp(authorization.data(), scheme.data(), scheme.size()) != 0) return {};
  return authorization.substr(scheme.size());
}

}  // namespace hansa::gateway
