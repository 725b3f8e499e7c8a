// Bans and invitations of sites, which the controller keeps, as sealed changes.
#pragma once

#include <optional>

#include "src/site/backup/peer_copies/records/changes.hpp"
#include "src/site/requests/ask_controller.hpp"

namespace hansa::sealed {

// The change that this call has made. An invitation ends when it is withdrawn, and also when it is used.
std::optional<Change> change_by(const TrustCall& call, const ApiReply& reply);

// For a ban or an invitation. Waits for the controller.
Status enforce_at(const AskController& controller, const Change& change);

}  // namespace hansa::sealed
