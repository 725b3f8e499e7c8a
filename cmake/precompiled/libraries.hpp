// The headers that most sources read. Each source still includes what it uses.
// A guard by name: a precompiled header from the cache was made of this file in another checkout.
#ifndef HANSA_PRECOMPILED_LIBRARIES
#define HANSA_PRECOMPILED_LIBRARIES

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <chrono>
#include <cmath>
#include <condition_variable>
#include <deque>
#include <filesystem>
#include <fstream>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <thread>
#include <unordered_map>
#include <variant>
#include <vector>

#ifdef __clang__
// Never called. clang instantiates and compiles what they use once, with this header; g++ would do so in every unit.
namespace hansa::precompiled {

template <class Json>
std::string use_json(const std::string& text) {
  const auto read = Json::parse(text);
  auto written = Json::parse(std::string_view(text));
  written[text] = {{"a", read.value("a", 0)},
                   {"b", read.value("b", std::int64_t{})},
                   {"c", read.value("c", std::uint64_t{})},
                   {"d", read.value("d", 0.0)},
                   {"e", read.value("e", false)},
                   {"f", read.value("f", "")},
                   {"g", read.value("g", Json::array())}};
  for (const auto& [key, value] : read.items()) written[key].push_back(value);
  for (auto& value : written) value.erase(text);
  return read == written ? read.at(text).template get<std::string>() : written.dump();
}

template <class Container>
bool use_container(const typename Container::value_type& value) {
  Container one{value};
  Container other = one;
  other.insert(other.end(), value);
  other.erase(other.begin());
  one = other;
  other = Container(one.begin(), one.end());
  return one == other;
}

inline void use_all(const std::string& text) {
  std::vector<std::string> words{use_json<nlohmann::json>(text), use_json<nlohmann::ordered_json>(text)};
  words.push_back("a" + text + "b" + text.substr(1) + 'c');
  std::sort(words.begin(), words.end());
  std::map<std::string, std::string>{}[text] = (std::filesystem::path(text) / "a").string();
  use_container<std::vector<std::string>>(text);
  use_container<std::vector<std::string_view>>(text);
  use_container<std::vector<std::uint8_t>>(0);
  use_container<std::vector<std::uint32_t>>(0);
  use_container<std::vector<std::uint64_t>>(0);
  use_container<std::vector<std::pair<std::string, std::string>>>({});
  use_container<std::set<std::string>>(text);
  use_container<std::map<std::string, std::string>>({});
}

}  // namespace hansa::precompiled
#endif
#endif
