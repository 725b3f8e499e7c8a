#include "hansa/types/host_list.hpp"

#include <algorithm>

#include "hansa/types/utf8.hpp"
#include "messages/values.hpp"
#include "src/base/text/split.hpp"

namespace hansa {
namespace {

constexpr std::size_t hosts_max = 100'000;
constexpr std::size_t host_bytes_max = 255;
constexpr std::size_t expanded_bytes_max = 6u << 20;
constexpr std::string_view decimal_digits = "0123456789";

bool is_host_number(std::string_view text) {
  return !text.empty() && text.size() < 10 && text.find_first_not_of(decimal_digits) == std::string_view::npos;
}

std::string with_zeros(unsigned long number, std::size_t width) {
  const auto text = std::to_string(number);
  return std::string(width - std::min(width, text.size()), '0') + text;
}

// `bytes_left` bounds time and memory: in "a[1-9]b[1-9]", the second range is read again for each number of the first.
bool expand_host(std::string done, std::string_view rest, std::vector<std::string>& hosts, std::size_t& bytes_left) {
  if (done.size() + rest.size() > bytes_left) return false;
  bytes_left -= done.size() + rest.size();
  const auto open = rest.find('[');
  const auto close = rest.find(']');
  done += rest.substr(0, open);
  if (done.size() > host_bytes_max || hosts.size() >= hosts_max) return false;
  if (open == std::string_view::npos) return hosts.push_back(done), close == std::string_view::npos;
  if (close == std::string_view::npos || close < open) return false;
  const auto ranges = split(rest.substr(open + 1, close - open - 1), ',');
  for (const auto& range : ranges) {
    const auto first = range.substr(0, range.find('-'));
    const auto last = range.substr(range.find('-') + 1);
    if (!is_host_number(first) || !is_host_number(last) || std::stoul(first) > std::stoul(last)) return false;
    for (auto number = std::stoul(first); number <= std::stoul(last); ++number) {
      if (!expand_host(done + with_zeros(number, first.size()), rest.substr(close + 1), hosts, bytes_left))
        return false;
    }
  }
  return !ranges.empty();
}

}  // namespace

Result<std::vector<std::string>> expand_host_list(std::string_view list) {
  std::string words(list);
  bool in_brackets = false;
  for (auto& c : words) {
    in_brackets = c == '[' || (in_brackets && c != ']');
    if (c == '\n' || (c == ',' && !in_brackets)) c = ' ';
  }
  std::vector<std::string> hosts;
  auto bytes_left = expanded_bytes_max;
  for (const auto& word : split(words, ' ')) {
    if (!expand_host("", word, hosts, bytes_left))
      return usage_error({ReasonCode::host_list_invalid, {{"text", cut_to_bytes(word, 80)}}});
  }
  return hosts;
}

std::string compact_host_list(const std::vector<std::string>& hosts) {
  const auto stem = [&](std::size_t i) { return hosts[i].substr(0, hosts[i].find_last_not_of(decimal_digits) + 1); };
  const auto number = [&](std::size_t i) { return hosts[i].substr(stem(i).size()); };
  const auto is_alike = [&](std::size_t i) {
    return i > 0 && i < hosts.size() && stem(i) == stem(i - 1) && is_host_number(number(i)) &&
           is_host_number(number(i - 1));
  };
  const auto is_next = [&](std::size_t i) {
    return is_alike(i) && number(i) == with_zeros(std::stoul(number(i - 1)) + 1, number(i - 1).size());
  };
  std::string list;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (is_next(i) && is_next(i + 1)) continue;
    if (i > 0) list += is_next(i) ? '-' : ',';
    if (!is_alike(i)) list += stem(i) + (is_alike(i + 1) ? "[" : "");
    list += number(i) + (is_alike(i) && !is_alike(i + 1) ? "]" : "");
  }
  return list;
}

}  // namespace hansa
