// Quotes: who would take a job, when and at what price; nothing is submitted or reserved.
#pragma once

#include <map>

#include "hansa/types/api.hpp"
#include "protocol/controller/placement/eligibility.hpp"
#include "protocol/controller/placement/home_offers.hpp"
#include "protocol/effects.hpp"
#include "protocol/market/market.hpp"

namespace hansa {

struct Billing;

class Quotes {
 public:
  // The arguments that are passed by reference must outlive this object.
  Quotes(Market& market, HomeOffers& home, Billing& billing, const Eligibility& eligibility)
      : market_(market), home_(home), billing_(billing), eligibility_(eligibility) {}

  void ask(Now now, Ticket ticket, const Shared<JobRequest>& request, Effects& out);
  // Answers the quotes that the market has finished.
  void hear_market(Now now, Effects& out);

 private:
  Market& market_;
  HomeOffers& home_;
  Billing& billing_;
  const Eligibility& eligibility_;
  std::map<QuoteId, std::pair<Ticket, Shared<JobRequest>>> asked_;
};

}  // namespace hansa
