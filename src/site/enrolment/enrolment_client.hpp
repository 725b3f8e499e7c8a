// The new site's side of enrolment: sends the request to a sponsor's enrolment server, and returns the answer.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "hansa/types/trust.hpp"
#include "src/base/os/proxy.hpp"

namespace hansa::enrolment {

// Asked several times a second during a wait for the network. If it returns true, the wait ends as after a timeout.
using GivesUp = std::function<bool()>;

// Blocks, for some seconds at most. The endpoints of the invitation are tried in order.
Result<Enrolled> request_enrolment(const InvitationLine& line, const SignedEnrolment& request,
                                   const Proxies& proxies = {}, const GivesUp& gives_up = {});

// Whether anybody takes a connection there, within so many milliseconds; else why not.
Status can_connect(const std::string& endpoint, int within_ms, const Proxies& proxies = {},
                   const GivesUp& gives_up = {});

}  // namespace hansa::enrolment
