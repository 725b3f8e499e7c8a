// What a finance office wants on the first page of a bill or statement. The command and the page both print from it.
#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "hansa/types/charges.hpp"

namespace hansa::billing {

// In cents, as Chinese banks want it: 壹仟肆佰零玖元伍角.
std::string in_chinese_capitals(Amount amount);
// In cents. `rate` is in millionths.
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

// Without its charges. An owner's signature has the last word on its name and tax number.
Paper paper_of(const Bill& bill);
// The pools' cents and `rounding` add up to the total.
nlohmann::ordered_json paper_json(const Paper& paper);

}  // namespace hansa::billing
