// Converts bans and ended invitations of sites into changes that peers keep, and applies the changes that return.
#pragma once

#include <optional>

#include "src/site/backup/peer_copies/records/changes.hpp"
#include "src/site/requests/ask_controller.hpp"

namespace hansa::sealed {

// The change that this call made, if any. An invitation ends when it is withdrawn, and also when it is used.
std::optional<Change> change_by(const TrustCall& call, const ApiReply& reply);

// Has the controller apply a ban or withdraw an invitation, and waits up to 10 s for its answer.
Status enforce_at(const AskController& controller, const Change& change);

}  // namespace hansa::sealed
