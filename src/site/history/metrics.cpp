#include "src/site/history/metrics.hpp"

#include "src/site/metrics/metric_text.hpp"

namespace hansa::history {
namespace {

struct Gauge {
  const char* name;
  const char* help;
  double Figures::*value;
  double Figures::*needs;  // a series is left out of this gauge unless this figure is above 0
  double factor = 1;
};

constexpr Gauge gauges[] = {
    {"hansa_federation_units", "Accelerators or cores of each site that is seen alive.", &Figures::units,
     &Figures::units},
    {"hansa_federation_units_used", "Units that jobs have.", &Figures::used, &Figures::known_units},
    {"hansa_federation_units_unavailable", "Units without a job that are down, faulty, drained, reserved or rented.",
     &Figures::unavailable, &Figures::known_units},
    {"hansa_federation_flops", "The speed of all units, as their site declares it.", &Figures::tflops, &Figures::tflops,
     1e12},
    {"hansa_federation_flops_used", "The speed of the units that jobs have.", &Figures::used_tflops,
     &Figures::known_units, 1e12},
};

std::map<std::string, std::string> labels_of(const Series& series) {
  return {{"site", series.site}, {"region", series.region}, {"model", series.model}};
}

void put_demand(const Sample& sample, MetricText& out) {
  MetricText::Counts shortages;
  out.gauge("hansa_federation_units_waiting", "Units for which the jobs that were submitted at a site wait.");
  for (const auto& [series, figures] : sample) {
    if (series.model.empty() || series.is_of_other_region()) continue;
    shortages[series.model] += figures.shortage > 0 ? 1 : 0;
    if (!series.site.empty() && sample.at({series.site, series.region, "", series.currency}).tells_waiting > 0)
      out.sample(labels_of(series), figures.waiting);
  }
  out.gauge("hansa_federation_model_short", "1 while more units of a model are waited for than are idle.");
  out.samples("model", shortages);
}

}  // namespace

std::string capacity_metrics(const Sample& sample) {
  MetricText out;
  for (const auto& gauge : gauges) {
    out.gauge(gauge.name, gauge.help);
    for (const auto& [series, figures] : sample) {
      if (figures.*gauge.needs > 0 && !series.is_of_other_region())
        out.sample(labels_of(series), figures.*gauge.value * gauge.factor);
    }
  }
  put_demand(sample, out);
  return out.text();
}

std::string money_metrics(const Sample& sample, const SpentAt& spent_by_region) {
  MetricText out;
  out.gauge("hansa_federation_list_price", "The list price of a unit for an hour.");
  for (const auto& [series, figures] : sample) {
    auto labels = labels_of(series);
    labels["currency"] = series.currency;
    if (figures.list_price > 0 && !series.is_of_other_region()) out.sample(labels, figures.list_price / figures.units);
  }
  const auto put = [&](const char* name, const char* help, double Spent::*value) {
    out.gauge(name, help);
    for (const auto& [series, spent] : spent_by_region)
      out.sample({{"region", series.region}, {"model", series.model}, {"currency", series.currency}}, spent.*value);
  };
  put("hansa_spending_cost", "All that this site's jobs were charged, less refunds.", &Spent::cost);
  put("hansa_spending_unit_hours", "The unit-hours of all charges of this site's jobs.", &Spent::unit_hours);
  return out.text();
}

}  // namespace hansa::history
