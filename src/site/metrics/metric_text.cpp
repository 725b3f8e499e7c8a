#include "src/site/metrics/metric_text.hpp"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <utility>
#include <vector>

namespace hansa {

struct MetricText::Families {
  std::vector<prometheus::MetricFamily> list;

  void begin(const std::string& name, const std::string& help, prometheus::MetricType type) {
    list.push_back({.name = name, .help = help, .type = type, .metric = {}});
  }
  void add(std::vector<prometheus::ClientMetric::Label> labels, double value) {
    auto& family = list.back();
    auto& metric = family.metric.emplace_back();
    metric.label = std::move(labels);
    (family.type == prometheus::MetricType::Counter ? metric.counter.value : metric.gauge.value) = value;
  }
};

MetricText::MetricText() : families_(std::make_unique<Families>()) {}
MetricText::~MetricText() = default;

void MetricText::counter(const std::string& name, const std::string& help) {
  families_->begin(name, help, prometheus::MetricType::Counter);
}

void MetricText::gauge(const std::string& name, const std::string& help) {
  families_->begin(name, help, prometheus::MetricType::Gauge);
}

void MetricText::sample(std::uint64_t value) {
  families_->add({}, static_cast<double>(value));
}

void MetricText::sample(const std::string& label, const std::string& word, std::uint64_t value) {
  families_->add({{label, word}}, static_cast<double>(value));
}

void MetricText::sample(const std::map<std::string, std::string>& labels, double value) {
  std::vector<prometheus::ClientMetric::Label> list;
  list.reserve(labels.size());
  for (const auto& [label, word] : labels) list.push_back({label, word});
  families_->add(std::move(list), value);
}

void MetricText::samples(const std::string& label, const Counts& counts, std::initializer_list<const char*> always) {
  auto all = counts;
  for (const auto* word : always) all.try_emplace(word, 0);
  for (const auto& [word, value] : all) sample(label, word, value);
}

std::string MetricText::text() const {
  return prometheus::TextSerializer().Serialize(families_->list);
}

}  // namespace hansa
