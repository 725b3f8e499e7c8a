// ShownPrices: an organisation sees no price of a host, and a host no selling price.
//
// A job's API socket is open to both: to the organisation through the job's code, and to the host's operator. So calls
// through that socket get no prices at all.
#pragma once

#include <map>
#include <string>

#include "protocol/billing/records/context.hpp"
#include "protocol/billing/selling/selling.hpp"

namespace hansa::billing {

class ShownPrices {
 public:
  // The arguments that are passed by reference must outlive this object.
  ShownPrices(const Context& site, const Selling& selling) : site_(site), selling_(selling) {}

  // Remembers the caller until apply() sees the answer. Each call is answered once, possibly in a later step.
  void note(Ticket ticket, const Caller& caller);
  // Call it last in each step. It rewrites the prices in answers and messages.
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
