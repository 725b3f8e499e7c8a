// CopyViews: jobs of other origins, as far as this site was told of them.
//
// The origin alone decides about its jobs. While it is absent, a site that keeps a copy of the record answers instead,
// and says that it is a copy, whose, and how old.
#pragma once

#include <string>

#include "hansa/types/api.hpp"
#include "protocol/controller/api/job_views.hpp"
#include "protocol/copies/custodian.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

class CopyViews {
 public:
  // The arguments that are passed by reference must outlive this object.
  CopyViews(SiteName self, const Host& host, const Membership& membership, const Custodian& custodian,
            const JobViews& views)
      : self_(std::move(self)), host_(host), membership_(membership), custodian_(custodian), views_(views) {}

  JobView view(Now now, const JobCopy& copy) const;

 private:
  Reason outlook_of(const JobCopy& copy) const;
  Reason outlook_of_adopted(const JobCopy& copy) const;

  SiteName self_;
  const Host& host_;
  const Membership& membership_;
  const Custodian& custodian_;
  const JobViews& views_;
};

}  // namespace hansa
