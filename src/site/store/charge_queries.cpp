#include "src/site/store/charge_queries.hpp"

#include <map>
#include <tuple>

#include "hansa/types/centres.hpp"
#include "protocol/billing/records/codec.hpp"

namespace hansa {
namespace {

// The last two conditions rely on an organisation's users being named "org:ID:..." (platform_user.hpp).
constexpr const char* filtered_sums =
    " FROM charge_sums WHERE ?1 IN ('', user) AND ?2 IN ('', budget) AND ?3 IN ('', host) AND ?4 IN ('', origin)"
    " AND ?5 IN ('', pool) AND month >= ?6 AND (?7 = 0 OR month <= ?7)"
    " AND (?8 = '' OR instr(user, 'org:' || ?8 || ':') = 1) AND NOT (?9 AND user GLOB 'org:????????:*')";

template <class... More>
void query_filtered(sqlite::Statement& rows, const ChargeFilter& filter, const More&... more) {
  using sqlite::Text;
  rows.query(Text{filter.user}, Text{filter.budget}, Text{filter.host.value}, Text{filter.origin.value},
             Text{filter.pool}, std::int64_t{filter.first_month}, std::int64_t{filter.last_month},
             Text{filter.organisation}, std::int64_t{filter.without_organisations ? 1 : 0}, more...);
}

// Appends rows of (record, id) to the page. Returns false if a record can't be decoded.
bool read_charges(sqlite::Statement& rows, ChargePage& page) {
  while (rows.next()) {
    auto row = billing::from_bytes<ChargeRow>(rows.bytes(0));
    if (!row) return false;
    page.rows.push_back(std::move(*row));
    page.next = static_cast<std::uint64_t>(rows.integer(1));
  }
  return true;
}

std::string sql_of(const ChargeQuery& query) {
  auto sql = std::string("SELECT record, id FROM charges WHERE sums IN (SELECT id") + filtered_sums + ")";
  sql += " AND (?10 = 0 OR written >= ?10) AND (?11 = 0 OR written < ?11)";
  if (query.job) sql += " AND origin = ?12 AND job = ?13 AND ?14 IN (-1, task)";
  if (query.cursor != 0) sql += query.newest_first ? " AND id < ?15" : " AND id > ?15";
  return sql + (query.newest_first ? " ORDER BY id DESC" : " ORDER BY id") + " LIMIT ?16";
}

}  // namespace

std::vector<ChargeRow> ChargeQueries::range(const ChargeRef& first, std::size_t count) const {
  ChargePage page;
  readers_.select("SELECT record, id FROM charges WHERE list = ? AND number >= ? ORDER BY number LIMIT ?",
                  [&](sqlite::Statement& rows) {
                    rows.query(first.list, first.number, std::uint64_t{count});
                    return read_charges(rows, page);
                  });
  return std::move(page.rows);
}

std::vector<ChargeRow> ChargeQueries::of_job(const JobName& job) const {
  ChargePage page;
  readers_.select("SELECT record, id FROM charges WHERE origin = ? AND job = ? AND task = ? AND sums > 0 ORDER BY id",
                  [&](sqlite::Statement& rows) {
                    rows.query(sqlite::Text{job.site.value}, job.number, std::int64_t{job.task});
                    return read_charges(rows, page);
                  });
  return std::move(page.rows);
}

ChargePage ChargeQueries::find(const ChargeQuery& query) const {
  const auto job = query.job.value_or(JobName{});
  auto page = find_of_origin(query, job.site);
  if (!page.rows.empty() || !job.site.value.contains('-')) return page;
  // The charges of a job such as "gansu-3fa9c1-17" name the centre gansu as their origin.
  page = find_of_origin(query, {job.site.value.substr(0, job.site.value.rfind('-'))});
  std::erase_if(page.rows, [&](const ChargeRow& row) {
    return site_in_job_name(row.origin, row.charge.value.run.job.store) != job.site;
  });
  return page;
}

ChargePage ChargeQueries::find_of_origin(const ChargeQuery& query, const SiteName& origin) const {
  ChargePage page;
  const auto job = query.job.value_or(JobName{});
  readers_.select(sql_of(query), [&](sqlite::Statement& rows) {
    query_filtered(rows, query.filter, query.from.unix_ms, query.until.unix_ms, sqlite::Text{origin.value}, job.number,
                   std::int64_t{job.task}, query.cursor, std::uint64_t{query.limit});
    return read_charges(rows, page);
  });
  if (page.rows.size() < query.limit) page.next = 0;
  return page;
}

// Sums in C++, because SQL's sum() fails on overflow, whereas an Amount saturates.
std::vector<UsageSum> ChargeQueries::usage(const ChargeFilter& filter, const UsageGroups& groups) const {
  const std::string columns =
      "month, host, origin, user, budget, pool, currency, booked, runs, billed_seconds, billed_unit_hours, unit_hours, "
      "kwh, co2_kg, margin";
  std::map<std::tuple<Month, SiteName, SiteName, std::string, std::string, std::string, std::string, bool>, UsageSum>
      sums;
  readers_.select("SELECT " + columns + filtered_sums, [&](sqlite::Statement& rows) {
    const auto text = [&](bool grouped, int column) { return std::string(grouped ? rows.bytes(column) : ""); };
    for (query_filtered(rows, filter); rows.next();) {
      auto& sum =
          sums[{groups.month ? static_cast<Month>(rows.integer(0)) : 0, SiteName{text(groups.host, 1)},
                SiteName{text(groups.origin, 2)}, text(groups.user, 3), text(groups.budget, 4), text(groups.pool, 5),
                standard_currency(rows.bytes(6)), !groups.own_site.empty() && rows.bytes(2) != groups.own_site.value}];
      sum.booked.amount += Amount{rows.integer(7)};
      sum.runs += static_cast<std::uint64_t>(rows.integer(8));
      sum.billed_seconds += rows.real(9);
      sum.billed_unit_hours += rows.real(10);
      sum.unit_hours += rows.real(11);
      sum.kwh += rows.real(12);
      sum.co2_kg += rows.real(13);
      sum.margin += Amount{rows.integer(14)};
    }
    return true;
  });
  std::vector<UsageSum> all;
  for (auto& [key, sum] : sums) {
    std::tie(sum.month, sum.host, sum.origin, sum.user, sum.budget, sum.pool, sum.booked.currency, sum.is_income) = key;
    all.push_back(std::move(sum));
  }
  return all;
}

}  // namespace hansa
