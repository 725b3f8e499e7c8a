#include "src/site/history/report_text.hpp"

#include <cmath>
#include <nlohmann/json.hpp>

#include "src/api/json/csv.hpp"
#include "src/api/json/json_common.hpp"

namespace hansa::history {
namespace {

using Json = nlohmann::ordered_json;

Json figure(double value, bool is_known = true) {
  return is_known ? Json(std::round(value * 1e6) / 1e6) : Json();
}

double ratio(double part, double whole) {
  return whole > 0 ? part / whole : 0;
}

bool knows_use(const Figures& figures) {
  return figures.known_units > 0 || figures.units == 0;
}

// Jobs that accept any model, or want one that no site has, count at the mean speed of all accelerators.
double waiting_tflops(const Report& report, const std::string& model, const Figures& means) {
  const auto found = report.models.find({.model = model});
  const bool is_there = found != report.models.end() && (found->second.sums.units > 0 || model == cores_model);
  const auto& supply = is_there ? found->second.sums : report.total.sums;
  return means.waiting * ratio(supply.tflops, supply.units);
}

Json means_json(const Figures& means, double waiting_speed, bool knows_waiting) {
  const bool knows_speed = means.tflops > 0 || means.units == 0;
  return {{"units", figure(means.units)},
          {"used", figure(means.used, knows_use(means))},
          {"unavailable", figure(means.unavailable, knows_use(means))},
          {"unknown", figure(means.units - means.known_units)},
          {"waiting", figure(means.waiting, knows_waiting)},
          {"pflops", figure(means.tflops / 1'000, knows_speed)},
          {"used_pflops", figure(means.used_tflops / 1'000, knows_speed && knows_use(means))},
          {"waiting_pflops", figure(waiting_speed / 1'000, knows_waiting && (waiting_speed > 0 || means.waiting == 0))},
          {"short_hours", nullptr},
          {"peak_missing", nullptr}};
}

// A shortage without a peak was recorded by release 0.5.0.
void add_shortage(Json& shown, double seconds, double peak, bool is_known) {
  shown["short_hours"] = figure(seconds / hour_s, is_known);
  shown["peak_missing"] = figure(peak, is_known && (peak > 0 || seconds == 0));
}

Json row_json(const Report& report, const Series& series, const Row& row, double waiting_speed) {
  const auto& sums = row.sums;
  double seen_s = 0;
  for (const auto& [site, seconds] : row.seen_s) seen_s += seconds / static_cast<double>(row.seen_s.size());
  const bool has_price = row.currencies.size() == 1;
  Json shown{{"site", series.site}, {"region", series.region}, {"model", series.model}};
  shown.update(means_json(row.means, waiting_speed, row.knows_waiting));
  shown.update(Json{
      {"unit_hours", figure(sums.units / hour_s)},
      {"used_unit_hours", figure(sums.used / hour_s, knows_use(sums))},
      {"unavailable_unit_hours", figure(sums.unavailable / hour_s, knows_use(sums))},
      {"waiting_unit_hours", figure(sums.waiting / hour_s, row.knows_waiting)},
      {"utilisation", figure(ratio(sums.used, sums.known_units), sums.known_units > 0)},
      {"seen", figure(std::min(1.0, ratio(seen_s, static_cast<double>(report.period.until_s - report.period.from_s))))},
      {"list_price", figure(ratio(sums.list_price, sums.units), has_price)},
      {"currency", has_price ? *row.currencies.begin() : ""}});
  return shown;
}

// An empty `model` means all accelerators.
Json points_json(const Report& report, const std::string& model) {
  auto points = Json::array();
  for (const auto& [start_s, point] : report.points) {
    Figures sum;
    double waiting_speed = 0;
    for (const auto& [name, means] : point.models) {
      if (model.empty() ? name == cores_model : name != model) continue;
      sum.add(means);
      waiting_speed += waiting_tflops(report, name, means);
    }
    if (sum.units == 0 && sum.waiting == 0) continue;
    auto& shown = points.emplace_back(means_json(sum, waiting_speed, point.knows_waiting));
    const double peak = point.peak_missing.contains(model) ? point.peak_missing.at(model) : 0;
    add_shortage(shown, sum.shortage, peak, !model.empty() && point.knows_waiting);
    shown["at_ms"] = start_s * 1'000;
    shown["sites"] = point.sites;
  }
  return points;
}

Json rows_json(const Report& report, const std::map<Series, Row>& rows) {
  auto shown = Json::array();
  for (const auto& [series, row] : rows)
    shown.push_back(row_json(report, series, row, waiting_tflops(report, series.model, row.means)));
  return shown;
}

Json models_json(const Report& report) {
  auto models = rows_json(report, report.models);
  for (std::size_t i = 0; const auto& [series, row] : report.models)
    add_shortage(models[i++], row.sums.shortage, row.peak_missing, row.knows_waiting);
  return models;
}

Json total_json(const Report& report) {
  double waiting_speed = 0;
  for (const auto& [series, row] : report.models) {
    if (series.model != cores_model) waiting_speed += waiting_tflops(report, series.model, row.means);
  }
  auto total = row_json(report, {}, report.total, waiting_speed);
  if (report.points.empty()) {  // nothing was recorded
    for (const auto* unknown :
         {"used", "unavailable", "pflops", "used_pflops", "used_unit_hours", "unavailable_unit_hours"})
      total[unknown] = nullptr;
  }
  return total;
}

void add_spending(const Report& report, Json& shown) {
  double hours = 0, west_hours = 0;
  shown["spending"] = Json::array();
  for (const auto& [series, spent] : report.spending) {
    const bool is_west = ("/" + series.region + "/").contains("/west/");
    shown["spending"].push_back({{"region", series.region},
                                 {"model", series.model},
                                 {"is_west", is_west},
                                 {"currency", series.currency},
                                 {"cost", figure(spent.cost)},
                                 {"unit_hours", figure(spent.unit_hours)}});
    if (series.model == cores_model) continue;
    hours += spent.unit_hours;
    west_hours += is_west ? spent.unit_hours : 0;
  }
  shown["spending_hidden"] = report.hides_spending;
  shown["west_share"] = figure(ratio(west_hours, hours), hours > 0);
}

Json sums_json(const Report& report) {
  Json shown{{"from_ms", report.period.from_s * 1'000},
             {"until_ms", report.period.until_s * 1'000},
             {"step_s", report.period.step_s},
             {"utc_offset_minutes", report.period.utc_offset_minutes},
             {"simulated", report.is_simulated}};
  add_spending(report, shown);
  shown["regions"] = rows_json(report, report.regions);
  shown["sites"] = rows_json(report, report.sites);
  shown["total"] = total_json(report);
  shown["models"] = models_json(report);
  if (!report.other_regions.empty()) shown["other_regions"] = rows_json(report, report.other_regions);
  return shown;
}

// `before` is null for a row that the period before lacks.
void add_previous_figures(Json& row, const Json& before) {
  for (const auto* field : {"units", "pflops", "utilisation", "waiting", "short_hours", "peak_missing", "seen"})
    row[std::string("previous_") + field] = before.is_null() ? Json() : before.at(field);
}

void add_previous_rows(Json& rows, const Json& rows_before) {
  const auto key_of = [](const Json& row) {
    return Series{row.value("site", ""), row.value("region", ""), row.value("model", "")};
  };
  std::map<Series, Json> before;
  for (const auto& row : rows_before) before[key_of(row)] = row;
  for (auto& row : rows) add_previous_figures(row, before[key_of(row)]);
}

void add_previous(const Report& previous, Json& shown) {
  const auto before = sums_json(previous);
  add_previous_figures(shown["total"], before.at("total"));
  for (const auto* list : {"models", "regions", "sites"}) add_previous_rows(shown[list], before.at(list));
  std::map<std::string, double> costs;
  for (const auto& [series, spent] : previous.spending) costs[series.currency] += spent.cost;
  shown["previous_from_ms"] = before.at("from_ms");
  shown["previous_until_ms"] = before.at("until_ms");
  shown["previous_costs"] = Json::object();
  for (const auto& [currency, cost] : costs) shown["previous_costs"][currency] = figure(cost);
}

Json json_of(const Report& report) {
  auto shown = sums_json(report);
  shown["total"]["points"] = points_json(report, "");
  for (auto& model : shown["models"]) model["points"] = points_json(report, model["model"].get<std::string>());
  return shown;
}

constexpr std::array csv_columns{"site",
                                 "region",
                                 "model",
                                 "units",
                                 "used",
                                 "unavailable",
                                 "unknown",
                                 "waiting",
                                 "pflops",
                                 "used_pflops",
                                 "waiting_pflops",
                                 "unit_hours",
                                 "used_unit_hours",
                                 "unavailable_unit_hours",
                                 "waiting_unit_hours",
                                 "utilisation",
                                 "short_hours",
                                 "seen",
                                 "list_price",
                                 "cost",
                                 "currency"};

std::string csv_row(const Report& report, const char* kind, const Json& row) {
  const auto& period = report.period;
  const auto local_time = [&](std::int64_t at_s) {  // in a form that spreadsheets read as a date
    return format_utc_seconds({(at_s + period.utc_offset_minutes * 60L) * 1'000}).substr(0, 16).replace(10, 1, " ");
  };
  const auto from_s = row.value("at_ms", period.from_s * 1'000) / 1'000;
  const auto until_s = row.contains("at_ms") ? std::min(from_s + period.step_s, period.until_s) : period.until_s;
  std::vector<std::string> fields{kind, report.is_simulated ? "simulated" : "measured", local_time(from_s),
                                  local_time(until_s)};
  for (const auto* column : csv_columns) {
    const auto value = row.value(column, Json());
    fields.push_back(value.is_string() ? csv_field(value.get<std::string>()) : value.is_null() ? "" : value.dump());
  }
  return csv_line(fields);
}

// The columns are released, so new figures are new kinds of rows. This one has the missing units in `units`.
std::string csv_peak_row(const Report& report, const Json& model) {
  const auto& peak = model.at("peak_missing");
  if (!peak.is_number() || peak == 0) return "";
  for (const auto& point : model.at("points")) {
    if (point.at("peak_missing") == peak)
      return csv_row(report, "peak_missing",
                     {{"model", model.at("model")}, {"units", peak}, {"at_ms", point.at("at_ms")}});
  }
  return "";
}

std::string csv_previous_rows(const Report& previous) {
  const auto shown = sums_json(previous);
  auto text = csv_row(previous, "previous_total", shown.at("total"));
  for (const auto& [kind, list] : {std::pair("previous_model", "models"),
                                   {"previous_region", "regions"},
                                   {"previous_site", "sites"},
                                   {"previous_spending", "spending"}}) {
    for (const auto& row : shown.at(list)) text += csv_row(previous, kind, row);
  }
  return text;
}

}  // namespace

std::string report_json(const Report& report) {
  auto shown = json_of(report);
  shown["region_choices"] = report.region_choices;
  shown["model_choices"] = report.model_choices;
  shown["region_titles"] = report.region_titles;
  if (report.previous) add_previous(*report.previous, shown);
  return gateway::to_text(shown);
}

std::string report_csv(const Report& report) {
  auto shown = json_of(report);
  std::vector<std::string> head{"kind", "source", "from", "until"};
  head.insert(head.end(), csv_columns.begin(), csv_columns.end());
  auto text = csv_line(head) + csv_row(report, "total", shown["total"]);
  for (const auto& [kind, list] : {std::pair("model", "models"),
                                   {"region", "regions"},
                                   {"site", "sites"},
                                   {"other_region", "other_regions"},
                                   {"spending", "spending"}}) {
    for (const auto& row : shown[list]) text += csv_row(report, kind, row);
  }
  for (auto& model : shown["models"]) {
    for (auto& point : model["points"]) {
      point["model"] = model["model"];
      text += csv_row(report, "step", point);
    }
  }
  for (const auto& model : shown["models"]) text += csv_peak_row(report, model);
  return report.previous ? text + csv_previous_rows(*report.previous) : text;
}

}  // namespace hansa::history
