// Port: the charges in the journal. They are read by query and never loaded as a whole.
//
// May be called from any thread, and sees everything that was committed. A journal that can't be read gives fewer rows
// and stops the site at its next commit.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "hansa/types/charges.hpp"

namespace hansa {

// Lookups by key, which are quick enough for the controller's thread.
class ChargeLookup {
 public:
  virtual ~ChargeLookup() = default;

  // Up to `count` charges of one list, in order.
  virtual std::vector<ChargeRow> range(const ChargeRef& first, std::size_t count) const = 0;
  // The job's charges in the order of their arrival, from every store that its origin has had.
  virtual std::vector<ChargeRow> of_job(const JobName& job) const = 0;
};

// Empty fields don't filter.
struct ChargeFilter {
  std::string user;
  std::string budget;
  SiteName host;
  SiteName origin;
  std::string pool;
  Month first_month = 0;
  Month last_month = 0;
  std::string organisation{};  // an organisation's id; set `origin` too
  bool without_organisations = false;
};

struct ChargeQuery {
  ChargeFilter filter;
  std::optional<JobName> job;  // without a task: all tasks
  WallTime from;               // the earliest Charge::written
  WallTime until;              // exclusive
  bool newest_first = false;
  std::uint64_t cursor = 0;  // ChargePage::next of the page before
  std::size_t limit = 1000;
};

struct ChargePage {
  std::vector<ChargeRow> rows;
  std::uint64_t next = 0;  // 0: this page is the last
};

// The fields by which usage is grouped. Different currencies are never added up.
struct UsageGroups {
  bool month = false;
  bool host = false;
  bool origin = false;
  bool user = false;
  bool budget = false;
  bool pool = false;
  SiteName own_site{};  // if set, what other origins pay is summed separately, as income
};

// The usage of one group. Fields that the query does not group by are empty.
struct UsageSum {
  Month month = 0;
  SiteName host;
  SiteName origin;
  std::string user;
  std::string budget;
  std::string pool;
  Money booked;
  std::uint64_t runs = 0;
  double billed_seconds = 0;
  double billed_unit_hours = 0;
  double unit_hours = 0;  // as measured
  double kwh = 0;         // summed over the runs that have an energy estimate
  double co2_kg = 0;
  bool is_income = false;
  Amount margin{};  // what organisations pay on top of `booked`
};

// Queries for users' reports. They may read the whole table, so never call them on the controller's thread.
class ChargeReader : public ChargeLookup {
 public:
  virtual ChargePage find(const ChargeQuery& query) const = 0;
  virtual std::vector<UsageSum> usage(const ChargeFilter& filter, const UsageGroups& groups) const = 0;
};

}  // namespace hansa
