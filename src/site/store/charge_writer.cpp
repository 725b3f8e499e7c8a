#include "src/site/store/charge_writer.hpp"

#include "hansa/types/charges.hpp"
#include "protocol/billing/books/late_lines.hpp"
#include "protocol/billing/records/codec.hpp"

namespace hansa {

int ChargeWriter::prepare(sqlite::Database& database) {
  const std::pair<sqlite::Statement*, std::string_view> statements[] = {
      {&put_, "INSERT INTO charges VALUES (NULL,?,?,?,?,?,?,?,?)"},
      {&find_sums_,
       "SELECT id, booked, margin FROM charge_sums WHERE (month, host, origin, user, budget, pool, currency) = "
       "(?,?,?,?,?,?,?)"},
      {&new_sums_, "INSERT INTO charge_sums VALUES (NULL,?,?,?,?,?,?,?,0,0,0,0,0,0,0,0) RETURNING id, booked, margin"},
      {&add_,
       "UPDATE charge_sums SET booked = ?, margin = ?, runs = runs + ?, billed_seconds = billed_seconds + ?, "
       "billed_unit_hours = billed_unit_hours + ?, unit_hours = unit_hours + ?, kwh = kwh + ?, co2_kg = co2_kg + ? "
       "WHERE id = ?"},
  };
  for (const auto& [statement, sql] : statements)
    if (const int code = database.prepare(sql, *statement)) return code;
  return 0;
}

// A sealed row is an encrypted copy of a site's records, not a charge. It joins no sums, so reports never find it.
int ChargeWriter::write(const ChargeRow& row) {
  const auto& charge = row.charge.value;
  std::int64_t sums = 0;
  if (const int code = row.kind == ListKind::sealed ? 0 : add_to_sums(row, sums)) return code;
  return put_.run(charge.id.list, charge.id.number, sqlite::Text{row.origin.value}, charge.run.job.number,
                  std::int64_t{charge.run.job.task}, sums, billing::filed_at(row).unix_ms,
                  std::string_view(billing::to_bytes(row)));
}

int ChargeWriter::add_to_sums(const ChargeRow& row, std::int64_t& sums) {
  using sqlite::Text;
  const auto& charge = row.charge.value;
  auto booked = row.booked.amount;
  auto margin = row.margin;
  for (auto* rows : {&find_sums_, &new_sums_}) {
    rows->query(std::int64_t{row.month}, Text{row.host.value}, Text{row.origin.value}, Text{row.user}, Text{row.budget},
                Text{charge.agreement.terms.pool}, Text{row.booked.currency});
    while (rows->next()) {
      sums = rows->integer(0);
      booked += Amount{rows->integer(1)};
      margin += Amount{rows->integer(2)};
    }
    if (rows->code() != 0) return rows->code();
    if (sums != 0) break;
  }
  if (!charge.is_of_a_run() || charge.is_for_storage() || row.fault != ChargeFault::none)
    return add_.run(booked.millionths, margin.millionths, std::int64_t{0}, 0.0, 0.0, 0.0, 0.0, 0.0, sums);
  const auto time = seconds(charge.billed_time);
  const auto units = static_cast<double>(charge.billed_units) / 1e6;
  const auto energy = charge.energy.sane();
  return add_.run(booked.millionths, margin.millionths, std::int64_t{1}, time, units * time / 3600,
                  charge.usage.unit_hours, energy.kwh, energy.co2_kg, sums);
}

}  // namespace hansa
