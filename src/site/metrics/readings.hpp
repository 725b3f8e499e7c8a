// Readings: metrics that somebody else keeps, read by a function when they are asked for.
#pragma once

#include <prometheus/collectable.h>
#include <prometheus/metric_family.h>

#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <vector>

namespace hansa {

struct Reading {
  std::string name, help;
  prometheus::MetricType type = prometheus::MetricType::Gauge;
  std::map<std::string, std::string> labels;
  std::function<double()> read;
  // In place of `read`: a sample for each value of one more label.
  std::string label{};
  std::function<std::map<std::string, double>()> read_each{};
};

class Readings : public prometheus::Collectable {
 public:
  void add(Reading reading);
  // Those of one name are one family.
  std::vector<prometheus::MetricFamily> Collect() const override;

 private:
  mutable std::mutex mutex_;
  std::vector<Reading> readings_;
};

}  // namespace hansa
