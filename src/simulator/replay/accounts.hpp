// Who earned, paid, emitted and waited: the charges and waits of replays, summed by site, by wish and by user.
#pragma once

#include "src/simulator/replay/figures.hpp"

namespace hansa::replay {

// The accounts of one mode, as means over its repeats. A figure that the trace has no data for is null.
Json accounts_of(const Trace& trace, const std::vector<Replayed>& runs, Mode mode);

// Returns titled tables of the accounts `shown`. Unless those are the isolated mode's, adds columns from `isolated`.
std::vector<std::pair<std::string, client::Table>> tables_of_accounts(const Json& shown, const Json& isolated,
                                                                      std::size_t users_max);

}  // namespace hansa::replay
