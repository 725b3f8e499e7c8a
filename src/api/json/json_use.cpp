#include "src/api/json/json_use.hpp"

#include "src/api/json/json_common.hpp"

namespace hansa::gateway {
namespace {

constexpr std::int64_t bytes_per_mib = 1 << 20;

nlohmann::ordered_json measured_json(std::int32_t figure, std::int64_t unit = 1) {
  return figure < 0 ? nlohmann::ordered_json() : nlohmann::ordered_json(figure * unit);
}

nlohmann::ordered_json mean_and_peak_json(const MeanAndPeak& figures, std::int64_t unit = 1) {
  if (figures.mean < 0) return {};
  return {{"mean", measured_json(figures.mean, unit)},
          {"peak", measured_json(std::max(figures.mean, figures.peak), unit)}};
}

nlohmann::ordered_json card_sample_json(const CardSample& card) {
  return {{"load_percent", measured_json(card.load_percent)},
          {"memory_bytes", measured_json(card.memory_mib, bytes_per_mib)}};
}

nlohmann::ordered_json use_sample_json(const UseSample& sample) {
  auto cards = nlohmann::ordered_json::array();
  for (const auto& card : sample.cards) cards.push_back(card_sample_json(card));
  return {{"at_s", sample.at_s},
          {"cpu_percent", measured_json(sample.cpu_percent)},
          {"memory_bytes", measured_json(sample.memory_mib, bytes_per_mib)},
          {"accelerators", cards}};
}

}  // namespace

nlohmann::ordered_json use_summary_json(const UseSummary& summary) {
  if (!summary.exists()) return {};
  auto cards = nlohmann::ordered_json::array();
  for (const auto& card : summary.cards) {
    cards.push_back({{"product", card.product},
                     {"memory_total_bytes", card.memory_total_mib * bytes_per_mib},
                     {"load_percent", mean_and_peak_json(card.load_percent)},
                     {"memory_bytes", mean_and_peak_json(card.memory_mib, bytes_per_mib)}});
  }
  return {{"cpu_percent", mean_and_peak_json(summary.cpu_percent)},
          {"memory_bytes", mean_and_peak_json(summary.memory_mib, bytes_per_mib)},
          {"accelerators", cards}};
}

nlohmann::ordered_json use_json(const RunUse& use) {
  auto samples = nlohmann::ordered_json::array();
  for (const auto& sample : use.samples) samples.push_back(use_sample_json(sample));
  nlohmann::ordered_json shown{{"summary", use_summary_json(use.summary)},
                               {"latest", use.samples.empty() ? nlohmann::ordered_json() : use_sample_json(use.latest)},
                               {"samples", samples}};
  for (const auto& [name, mib] :
       {std::pair("disk_bytes", use.disk_mib), std::pair("disk_limit_bytes", use.disk_limit_mib),
        std::pair("memory_share_bytes", use.memory_share_mib)}) {
    if (mib >= 0) shown[name] = measured_json(mib, bytes_per_mib);
  }
  return shown;
}

nlohmann::ordered_json card_json(const CardState& card) {
  nlohmann::ordered_json out{{"pool", card.pool},       {"node", card.node},
                             {"number", card.number},   {"id", card.id},
                             {"product", card.product}, {"memory_total_bytes", card.memory_total_mib << 20},
                             {"has_job", card.has_job}, {"fault", card.fault.empty() ? "" : to_text(card.fault)}};
  if (!card.fault.empty())
    out["fault_reason"] = {
        {"text", to_text(card.fault)}, {"code", to_word(card.fault.code)}, {"values", reason_values_json(card.fault)}};
  out.update(card_sample_json(card.use));
  return out;
}

}  // namespace hansa::gateway
