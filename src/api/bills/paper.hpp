// What a finance office wants on the first page of a bill or statement. The command and the web page both print it.
#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "hansa/types/charges.hpp"

namespace hansa::billing {

// The amount, rounded to cents, in the capital numerals that Chinese banks require: 壹仟肆佰零玖元伍角.
std::string in_chinese_capitals(Amount amount);
// The tax that `total` includes, rounded to cents. `rate` is in millionths.
Amount tax_within(Amount total, std::uint32_t rate);

struct PaperParty {
  std::string name;
  std::string tax_number;
};

struct PoolSum {
  std::uint64_t runs = 0;
  double billed_unit_hours = 0;
  Amount sum;
};

struct Paper {
  PaperParty provider;
  PaperParty customer;
  PaymentTerms payment;
  std::string currency;
  std::string due;
  std::map<std::string, PoolSum> pools{};

  void add(const Charge& charge, Amount amount);
};

// Returns the bill's first page without charges. A name or tax number that an owner gave when signing takes precedence.
Paper paper_of(const Bill& bill);
// Each pool's sum is rounded to cents. The field "rounding" holds the difference between those sums and the total.
nlohmann::ordered_json paper_json(const Paper& paper);

}  // namespace hansa::billing
