// What a rental's contract says, and whether it is signed as it must be. Rules:
// docs/contributors/protocol/10-rentals.md.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "hansa/types/lending/rental.hpp"
#include "protocol/billing/records/proof.hpp"

namespace hansa::billing {

inline constexpr std::string_view rental_offer_kind = "hansa/rental-offer/1:";
inline constexpr std::string_view rental_act_kind = "hansa/rental-act/1:";
inline constexpr std::uint32_t rental_days_max = 366;
inline constexpr std::uint32_t rental_nodes_max = 4'096;
inline constexpr std::int64_t rental_day_ms = 86'400'000;

// Days count from 0.
WallTime start_of_day(const RentalOffer& offer, std::uint32_t day);
std::uint32_t days_begun(const RentalOffer& offer, WallTime now);
// The midnight at which "2027-03-01", "today" or "tomorrow" begins.
std::optional<WallTime> parse_day(const std::string& text, WallTime now, std::int32_t utc_offset_minutes);
std::string format_day(WallTime time, std::int32_t utc_offset_minutes);
Amount price_of_days(const RentalOffer& offer, std::uint32_t days);

// The first act of this kind by the host or by the renter; null if that site has made none.
const RentalAct* act_of(const RentalContract& contract, RentalActKind kind, bool by_host);
// The acceptance that the host confirmed. Before a confirmation, the first acceptance.
const Signed<RentalAct>* acceptance_of(const RentalContract& contract, const Signatures& crypto);
// Whether the contract is confirmed, and not withdrawn.
bool is_binding(const RentalContract& contract);
// How many days the rental lasts: fewer than were offered after an early end, and 0 once it is withdrawn.
std::uint32_t days_of(const RentalContract& contract);
WallTime end_of(const RentalContract& contract);
// Returns the time by which new runs must end: the rental's end, or the end of today if both sites signed an early end.
WallTime last_use_of(const RentalContract& contract, WallTime now);
RentalState state_of(const RentalContract& contract, WallTime now);
// The award under which a day is billed. It includes the day's signature if the acceptance has it already.
AwardText award_of_day(const RentalOffer& offer, const RentalAct& acceptance, std::uint32_t day);

bool is_authentic(const RentalContract& contract, const Signatures& crypto);
// Returns false if the contract has this act already, or too many of its kind.
bool add_act(RentalContract& contract, const Signed<RentalAct>& act);

std::string_view word_of(RentalState state);
std::string_view word_of(Withdrawal why);

}  // namespace hansa::billing
