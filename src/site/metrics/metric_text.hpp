// MetricText: formats figures that were counted elsewhere in Prometheus' text format. It uses the same library as the
// daemon's own metrics (metrics.hpp), so that both are escaped alike.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <map>
#include <memory>
#include <string>

namespace hansa {

// Call counter() or gauge() to begin a metric, then add its samples.
class MetricText {
 public:
  using Counts = std::map<std::string, std::uint64_t>;

  MetricText();
  ~MetricText();
  MetricText(const MetricText&) = delete;
  MetricText& operator=(const MetricText&) = delete;

  void counter(const std::string& name, const std::string& help);
  void gauge(const std::string& name, const std::string& help);
  void sample(std::uint64_t value);
  void sample(const std::string& label, const std::string& word, std::uint64_t value);
  void sample(const std::map<std::string, std::string>& labels, double value);
  // Adds one sample per key. The keys in `always` appear even with a count of 0, so that rate() has a start.
  void samples(const std::string& label, const Counts& counts, std::initializer_list<const char*> always = {});

  std::string text() const;

 private:
  struct Families;
  std::unique_ptr<Families> families_;
};

}  // namespace hansa
