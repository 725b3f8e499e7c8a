#include "src/api/job_needs/callback_address.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "hansa/types/letter_case.hpp"
#include "src/api/job_options/shell_words.hpp"

namespace hansa::client {
namespace {

bool is_loopback_name(std::string_view word) {
  return is_among(word, " localhost 127.0.0.1 ");
}

bool is_private_address(const std::string& word) {
  unsigned char bytes[4];
  if (::inet_pton(AF_INET, word.c_str(), bytes) != 1) return false;
  return bytes[0] == 10 || (bytes[0] == 172 && bytes[1] >> 4 == 1) || (bytes[0] == 192 && bytes[1] == 168);
}

// Whether the line uses `word` as a host, as in a URL or after ssh. "1.2.3.4" alone could also be a version number.
bool is_used_as_address(const std::string& word, std::string_view line, const std::vector<std::string>& words) {
  const auto has = [&](const std::string& part) { return line.find(part) != line.npos; };
  const auto colon = line.find(word + ":");
  const auto after = colon == line.npos ? "" : line.substr(colon + word.size() + 1, 1);
  if (has("//" + word) || has("@" + word) || after.find_first_of("0123456789/~") == 0) return true;
  return std::ranges::any_of(words, [&](const std::string& other) {
    const auto parts = split_at_any(in_lower_case(other), "-_.");
    return other != word && std::ranges::any_of(parts, [](const std::string& part) {
             return is_among(part, " ssh scp rsync nc curl wget tcp host server addr address connect connection ");
           });
  });
}

std::set<std::string> names_of_this_machine() {
  char text[256] = {};
  ::gethostname(text, sizeof text - 1);
  const std::string name = text;
  return {name, name.substr(0, name.find('.'))};
}

std::set<std::string> addresses_of_interfaces() {
  char text[INET_ADDRSTRLEN] = {};
  std::set<std::string> found;
  ifaddrs* interfaces = nullptr;
  if (::getifaddrs(&interfaces) != 0) return found;
  for (const auto* each = interfaces; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || each->ifa_addr->sa_family != AF_INET) continue;
    found.insert(::inet_ntop(AF_INET, &reinterpret_cast<sockaddr_in*>(each->ifa_addr)->sin_addr, text, sizeof text));
  }
  ::freeifaddrs(interfaces);
  return found;
}

std::set<std::string> listening_ports() {
  std::set<std::string> ports;
  for (const auto* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream lines(table);
    for (std::string line; std::getline(lines, line);) {
      const auto fields = split_at_any(line, " :");  // number, address, port, peer, its port, state
      if (fields.size() > 5 && fields[5] == "0A") ports.insert(std::to_string(std::stoul(fields[2], nullptr, 16)));
    }
  }
  return ports;
}

}  // namespace

CallbackFinder::CallbackFinder() : names_(names_of_this_machine()) {}

bool CallbackFinder::names_this_machine(const std::string& word) {
  if (in_addr address{}; ::inet_pton(AF_INET, word.c_str(), &address) != 1) return names_.contains(word);
  if (!addresses_) addresses_ = addresses_of_interfaces();
  return addresses_->contains(word);
}

std::string CallbackFinder::address_in(std::string_view line) {
  constexpr std::size_t line_bytes_max = 2'048;
  line = line.substr(0, line_bytes_max);
  const auto words = split_at_any(line, " \t\r\n\"'=:,;/@?()[]{}");
  for (const auto& word : std::set(words.begin(), words.end())) {
    const bool is_own = names_this_machine(word) || names_.contains(word.substr(0, word.find('.')));
    if (!is_loopback_name(word) && (is_own || is_private_address(word)) && is_used_as_address(word, line, words))
      return word;
    if (!is_loopback_name(word) && !names_this_machine(word)) continue;
    if (!ports_) ports_ = listening_ports();
    for (const auto& port : words) {
      if (ports_->contains(port)) return std::string(word).append(":").append(port);
    }
  }
  return {};
}

}  // namespace hansa::client
