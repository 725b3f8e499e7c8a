// LinkNews: tells the operator of the causes in LinkCauses: in the log when one changes, in the status while it lasts.
//
// A link fails for a moment at every restart and every join. So a failure is told once it has lasted, unless it is a
// cut or a silence. The log and the status always show the same causes.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "hansa/types/api.hpp"
#include "protocol/controller/trust/link_causes.hpp"

namespace hansa {

class LinkNews {
 public:
  static constexpr Duration patience = std::chrono::seconds(2);

  // `causes` must outlive this object.
  LinkNews(SiteName self, LinkCauses& causes) : self_(std::move(self)), causes_(causes) {}

  // It needs no timer of its own, since the membership's probes wake the controller in every period.
  void tick(Now now, Effects& out);
  // Adds the causes to a status, and takes out the general advice that they make wrong.
  void explain(Now now, std::vector<SiteProblem>& problems, Effects& out);

 private:
  struct Outage {
    Instant since;
    Reason told;                        // empty until the outage has lasted
    std::map<std::string, int> logged;  // how often each cause was, in this outage
  };

  void look(Now now, Effects& out);
  void tell(Now now, const SiteName& site, Reason why, Effects& out);
  void add_problem(Now now, const SiteName& site, const Outage& outage, std::vector<SiteProblem>& problems) const;

  SiteName self_;
  LinkCauses& causes_;
  std::map<SiteName, Outage> outages_;  // under this site's name: the cause that lies with it
  std::optional<Instant> looked_at_;
};

}  // namespace hansa
