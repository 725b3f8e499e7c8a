#include "src/site/history/report.hpp"

#include <algorithm>

namespace hansa::history {
namespace {

bool is_asked_for(const Series& series, const Question& question) {
  const bool model_fits = question.model.empty() || series.model.empty() ||
                          names_model(question.model, {.name = series.model, .model = series.model});
  if (series.site.empty()) return model_fits;
  return model_fits && (question.site.empty() || series.site == question.site) &&
         (question.region.empty() || within_region(series.region, question.region));
}

class ReportMaker {
 public:
  ReportMaker(const std::vector<Series>& series, const Question& question, Report& report)
      : series_(series), region_(question.region), report_(report), is_in_period_(series.size()) {
    for (const auto& each : series) {
      const bool is_asked = is_asked_for(each, question);
      is_wanted_.push_back(is_asked && !each.is_of_other_region());
      is_wanted_elsewhere_.push_back(is_asked && each.is_of_other_region());
    }
  }

  void add_step(std::int64_t start_s, const Sums& step) {
    for (const auto& [place, sums] : step) {
      is_in_period_[place] = true;
      if (is_wanted_elsewhere_[place]) elsewhere_[series_[place]].add(sums);
    }
    auto sites = sites_in(step);
    if (sites.empty()) return;
    auto& point = report_.points[start_s];
    point.sites = sites.size();
    for (const auto& [place, sums] : step) {
      if (!is_wanted_[place]) continue;
      const auto& series = series_[place];
      whole_[place].add(sums);
      point.knows_waiting |= sums.tells_waiting > 0;
      if (!series.model.empty())
        point.models[series.model].add(sums, series.site.empty() ? 1 : per_second(sites[series.site]));
    }
  }

  // Call it after add_step(), which counted the federation's shortages. A chosen region's own take their place. Those
  // that release 0.5.0 recorded never come here, and so remain the federation's.
  void add_shortage(std::int64_t start_s, const Series& series, const Shortage& shortage) {
    const auto found = report_.points.find(start_s);
    if (found == report_.points.end() || !found->second.models.contains(series.model)) return;
    auto& point = found->second;
    const bool is_chosen = series.region == region_ && series.site.empty() == region_.empty();
    if (is_chosen) point.peak_missing[series.model] = shortage.peak;
    if (!region_.empty() && (is_chosen || series.site.empty()))
      point.models[series.model].shortage += is_chosen ? shortage.seconds : -shortage.seconds;
  }

  void add_choices() {
    for (std::size_t place = 0; place < series_.size(); ++place) {
      const auto& series = series_[place];
      if (!is_in_period_[place] || series.is_of_other_region() || series.model.empty()) continue;
      report_.region_choices.insert_range(regions_containing(series.region));
      report_.model_choices.insert(series.model);
    }
  }

  void add_rows() {
    auto sites = sites_in(whole_);
    for (const auto& [place, sums] : whole_) {
      const auto& series = series_[place];
      if (series.site.empty() || series.model.empty()) continue;
      const auto& site = sites[series.site];
      add_to(report_.sites[{series.site, series.region, series.model}], series, sums, site);
      add_to(report_.regions[{.region = series.region, .model = series.model}], series, sums, site);
      add_to(report_.models[{.model = series.model}], series, sums, site);
      if (series.model != cores_model) add_to(report_.total, series, sums, site);
    }
    for (const auto& [start_s, point] : report_.points) add_shortages(point);
    for (const auto& [series, sums] : elsewhere_) {
      const auto region = elsewhere_.find({series.site, series.region});
      if (series.model.empty() || region == elsewhere_.end()) continue;
      add_to(report_.other_regions[{.region = series.region, .model = series.model}], series, sums, region->second);
    }
  }

  SpentAt use_at_list_prices() const {
    SpentAt spent;
    for (const auto& [place, sums] : whole_) {
      if (sums.used > 0)
        spent[series_[place]].add({sums.used / hour_s * sums.list_price / sums.units, sums.used / hour_s});
    }
    return spent;
  }

  // Appends the period's series, because by_region() takes a site's region from its last series, and sites can move.
  std::vector<Series> series_with_those_of_period_last() const {
    auto all = series_;
    for (const auto& [place, sums] : whole_) all.push_back(series_[place]);
    return all;
  }

 private:
  static double per_second(const Figures& site) { return site.seen > 0 ? 1 / site.seen : 0; }

  std::map<std::string_view, Figures> sites_in(const Sums& step) const {
    std::map<std::string_view, Figures> sites;
    for (const auto& [place, sums] : step) {
      if (is_wanted_[place] && sums.seen > 0) sites[series_[place].site].add(sums);
    }
    return sites;
  }

  static void add_to(Row& row, const Series& series, const Figures& sums, const Figures& site) {
    row.sums.add(sums);
    row.means.add(sums, per_second(site));
    row.seen_s[series.site] = site.seen;
    row.knows_waiting |= site.tells_waiting > 0;
    if (sums.list_price > 0) row.currencies.insert(series.currency);
  }

  // Shortages come from all sites' demand, because a site's jobs may wait for a model that the site does not have.
  void add_shortages(const Point& point) {
    report_.total.knows_waiting |= point.knows_waiting;
    for (auto& [series, row] : report_.models) {
      row.knows_waiting |= point.knows_waiting;
      if (point.models.contains(series.model)) row.sums.shortage += point.models.at(series.model).shortage;
      if (const auto peak = point.peak_missing.find(series.model); peak != point.peak_missing.end())
        row.peak_missing = std::max(row.peak_missing, peak->second);
    }
  }

  const std::vector<Series>& series_;
  const std::string& region_;
  Report& report_;
  std::vector<bool> is_in_period_, is_wanted_, is_wanted_elsewhere_;
  Sums whole_;
  std::map<Series, Figures> elsewhere_;  // the sums of other regions
};

}  // namespace

SpentAt by_region(const SpentAt& spent, const std::vector<Series>& known, const Question& question) {
  std::map<std::string, std::string> regions;
  std::set<std::string_view> other_regions;
  for (const auto& series : known) {
    if (series.is_of_other_region()) other_regions.insert(series.region);
    if (!series.region.empty()) regions[series.site] = series.region;
  }
  SpentAt sums;
  for (const auto& [at, sum] : spent) {
    const auto& region = !at.region.empty() && other_regions.contains(at.region) ? at.region : regions[at.site];
    if (is_asked_for({at.site, region, at.model}, question))
      sums[{.region = region, .model = at.model, .currency = at.currency}].add(sum);
  }
  return sums;
}

Result<Report> make_report(HistoryStore& store, const Period& period, const Question& question, const SpentAt& spent) {
  Report report{.period = period, .is_simulated = store.is_simulated(), .hides_spending = !question.sees_spending};
  ReportMaker maker(store.series(), question, report);
  if (auto read = store.read(period, std::bind_front(&ReportMaker::add_step, &maker)); !read) return read.error();
  if (auto read = store.read_shortages(period, std::bind_front(&ReportMaker::add_shortage, &maker)); !read)
    return read.error();
  maker.add_rows();
  maker.add_choices();
  if (question.sees_spending)
    report.spending = by_region(store.is_simulated() ? maker.use_at_list_prices() : spent,
                                maker.series_with_those_of_period_last(), question);
  return report;
}

Result<Report> make_compared_report(HistoryStore& store, const Period& period, WallTime now, const Question& question,
                                    const std::function<SpentAt(const Period&)>& spent_in) {
  const auto report_of = [&](const Period& each) {
    return make_report(store, each, question, question.sees_spending ? spent_in(each) : SpentAt{});
  };
  auto report = report_of(period);
  if (!report) return report;
  auto previous = report_of(period_before(period, now));
  if (!previous) return previous;
  if (!previous->models.empty()) report->previous = std::make_shared<const Report>(std::move(*previous));
  return report;
}

}  // namespace hansa::history
