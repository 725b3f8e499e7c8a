// ShownPrices: an organisation sees no price of a host, and a host no selling price.
//
// A job's socket serves both: its code is the organisation's, and its host's operator can use it too. So it gets
// neither.
#pragma once

#include <map>
#include <string>

#include "protocol/billing/records/context.hpp"
#include "protocol/billing/selling/selling.hpp"

namespace hansa::billing {

class ShownPrices {
 public:
  // Both outlive it.
  ShownPrices(const Context& site, const Selling& selling) : site_(site), selling_(selling) {}

  // Each call is answered once, possibly in a later step.
  void note(Ticket ticket, const Caller& caller);
  // Last in each step: rewrites answers and messages.
  void apply(Effects& out);

 private:
  struct Viewer {
    std::string organisation;  // empty: the public
    bool is_job = false;
  };

  void show_selling_prices(const std::string& organisation, SiteView& site) const;

  const Context& site_;
  const Selling& selling_;
  std::map<Ticket, Viewer> viewers_;
};

}  // namespace hansa::billing
