// Trust: owns and wires the state machines that decide who may connect with this site.
#pragma once

#include <memory>
#include <set>

#include "hansa/ports/ids.hpp"
#include "hansa/ports/signatures.hpp"
#include "protocol/controller/options.hpp"
#include "protocol/controller/trust/link_news.hpp"
#include "protocol/controller/trust/peer_directory.hpp"
#include "protocol/controller/trust/site_checks.hpp"
#include "protocol/controller/trust/trust_service.hpp"

namespace hansa {

struct Trust {
  // Without `admits_sites` there are only configured peers. The references must outlive this object.
  Trust(const ControllerOptions& options, const Signatures& signatures, bool admits_sites, Rng rng,
        const std::set<SiteName>& links, const Reputation& reputation, IdSource& ids, Membership& membership,
        TrustService::Site site)
      : admissions(admits_sites
                       ? std::make_unique<Admissions>(own_identity(options), options.admission, signatures, rng)
                       : nullptr),
        peers(options.site, options.transport_key, admissions.get(), membership),
        service(options.site, signatures.identity(), admissions.get(), peers, ids, reputation, std::move(site)),
        causes(options.site, options.admission.skew, admissions.get(), peers, service, links),
        news(options.site, causes),
        checks(options.site, admissions.get(), peers, links, membership) {}
  Trust(const Trust&) = delete;
  Trust& operator=(const Trust&) = delete;

  std::unique_ptr<Admissions> admissions;  // null unless `admits_sites`
  PeerDirectory peers;
  TrustService service;
  LinkCauses causes;
  LinkNews news;
  SiteChecks checks;

 private:
  static OwnIdentity own_identity(const ControllerOptions& options) {
    return {.site = options.site,
            .region = options.region,
            .transport = options.transport_key,
            .endpoints = options.endpoints,
            .bulk_endpoints = options.bulk_endpoints};
  }
};

}  // namespace hansa
