#include "src/clients/command/jobs/job_use.hpp"

#include <cmath>

#include "hansa/types/translation.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

std::string percent_text(double percent) {
  return std::to_string(std::lround(percent)) + " %";
}

std::string figure_text(const nlohmann::json& summary, const nlohmann::json& latest, const char* field,
                        std::string (*text)(double)) {
  const auto figures = object_of(summary, field);
  if (figures.empty()) return tr("not measured");
  const auto overall = tr("mean {}, peak {}", text(number_of(figures, "mean")), text(number_of(figures, "peak")));
  return number_of(latest, field, -1) < 0 ? overall : tr("{} now, {}", text(number_of(latest, field)), overall);
}

}  // namespace

nlohmann::json use_of_job(Daemon& daemon, const nlohmann::json& job) {
  const auto summary = object_of(object_of(job, "outcome"), "use");
  if (!summary.empty()) return {{"summary", summary}, {"latest", nullptr}, {"samples", nlohmann::json::array()}};
  if (text_of(job, "state") != "RUNNING" || !object_of(job, "array_counts").empty()) return {};
  const auto use = read_json(daemon, "/v1/jobs/" + escape(text_of(job, "id")) + "/use");
  return use && !object_of(*use, "summary").empty() ? *use : nlohmann::json();
}

std::vector<std::pair<std::string, std::string>> use_lines(const nlohmann::json& use) {
  if (use.empty()) return {};
  const auto summary = object_of(use, "summary"), latest = object_of(use, "latest");
  const auto bytes_text = [](double bytes) { return format_bytes(bytes); };
  std::vector<std::pair<std::string, std::string>> lines{
      {tr("cpu load"), figure_text(summary, latest, "cpu_percent", percent_text)},
      {tr("memory"), figure_text(summary, latest, "memory_bytes", bytes_text)}};
  const auto cards = list_of(summary, "accelerators"), cards_now = list_of(latest, "accelerators");
  for (std::size_t i = 0; i < cards.size(); ++i) {
    const auto now = i < cards_now.size() ? cards_now[i] : nlohmann::json();
    const auto total = number_of(cards[i], "memory_total_bytes");
    const auto memory = figure_text(cards[i], now, "memory_bytes", bytes_text);
    lines.emplace_back(tr("gpu {} load", std::to_string(i)), figure_text(cards[i], now, "load_percent", percent_text));
    lines.emplace_back(tr("gpu {} memory", std::to_string(i)),
                       total > 0 ? tr("{}, of {}", memory, format_bytes(total)) : memory);
  }
  return lines;
}

}  // namespace hansa::client
