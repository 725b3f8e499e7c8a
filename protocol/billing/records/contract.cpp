#include "protocol/billing/records/contract.hpp"

#include <algorithm>
#include <array>
#include <tuple>

#include "hansa/types/platform_user.hpp"
#include "protocol/billing/records/voucher_rules.hpp"

namespace hansa::billing {
namespace {

// The most acts of one kind by one site. It is more than 1 because a restored site may repeat an act.
constexpr std::ptrdiff_t acts_alike_max = 4;

bool is_calendar_time(WallTime time) {
  return time.unix_ms > -rental_day_ms && time.unix_ms < 2'900'000 * rental_day_ms;
}

bool is_sound_offer(const RentalOffer& offer) {
  const auto& day = offer.day;
  const auto prefix = offer.host.value + "-r";
  const bool is_named = day.rental.starts_with(prefix) && day.rental.size() > prefix.size() &&
                        day.rental.size() < prefix.size() + 10 &&
                        day.rental.find_first_not_of("0123456789", prefix.size()) == std::string::npos;
  const bool has_terms = day.exists() && is_one_line(day.pool + day.model + day.price.currency) && day.units > 0 &&
                         day.price.amount >= Amount{} && day.time_limit == std::chrono::days(1) &&
                         day.hours.steps.empty();
  const bool has_days = offer.days > 0 && offer.days <= rental_days_max && is_calendar_time(offer.from) &&
                        is_calendar_time(offer.expires) && std::abs(std::int64_t{offer.utc_offset_minutes}) <= 1'440;
  return is_named && has_terms && has_days && !offer.nodes.empty() && offer.nodes.size() <= rental_nodes_max;
}

bool is_sound_act(const RentalOffer& offer, const RentalAct& act, const Signatures& crypto) {
  if (!is_calendar_time(act.at) || act.user.size() > line_bytes_max) return false;
  if (act.kind != RentalActKind::accept) return act.by_host || act.kind == RentalActKind::end;
  if (act.by_host || act.awards.size() != offer.days || act.budget.size() > 64) return false;
  for (std::uint32_t day = 0; day < offer.days; ++day) {
    if (!is_awarded_by(offer.renter_key, award_of_day(offer, act, day), crypto)) return false;
  }
  return true;
}

// Reports find an organisation's charges by user name, so its rented days are charged to a dummy member (id 0).
std::string user_of_days(const RentalAct& acceptance) {
  const auto organisation = organisation_of(acceptance.budget);
  return organisation.empty() ? acceptance.user : platform_user(organisation, std::string(person_id_size, '0'));
}

}  // namespace

WallTime start_of_day(const RentalOffer& offer, std::uint32_t day) {
  return {offer.from.unix_ms + day * rental_day_ms};
}

std::uint32_t days_begun(const RentalOffer& offer, WallTime now) {
  if (now < offer.from) return 0;
  const auto begun = (now.unix_ms - offer.from.unix_ms) / rental_day_ms + 1;
  return static_cast<std::uint32_t>(std::min<std::int64_t>(begun, offer.days));
}

std::optional<WallTime> parse_day(const std::string& text, WallTime now, std::int32_t utc_offset_minutes) {
  const auto offset_ms = std::int64_t{utc_offset_minutes} * 60'000;
  const auto midnight = [&](std::int64_t days) { return WallTime{days * rental_day_ms - offset_ms}; };
  const auto today = (now.unix_ms + offset_ms) / rental_day_ms;
  if (text == "today" || text == "tomorrow") return midnight(text == "today" ? today : today + 1);
  const auto fits = [](char typed, char form) { return form == '-' ? typed == '-' : typed >= '0' && typed <= '9'; };
  if (!std::ranges::equal(text, std::string_view("0000-00-00"), fits)) return std::nullopt;
  const auto date = std::chrono::year(std::stoi(text)) / std::stoi(text.substr(5)) / std::stoi(text.substr(8));
  if (!date.ok()) return std::nullopt;
  return midnight(std::chrono::sys_days(date).time_since_epoch().count());
}

std::string format_day(WallTime time, std::int32_t utc_offset_minutes) {
  return format_utc({time.unix_ms + std::int64_t{utc_offset_minutes} * 60'000}).substr(0, 10);
}

Amount price_of_days(const RentalOffer& offer, std::uint32_t days) {
  const auto each = offer.day.most();
  Amount sum;
  for (std::uint32_t day = 0; day < days; ++day) sum += each;
  return sum;
}

const RentalAct* act_of(const RentalContract& contract, RentalActKind kind, bool by_host) {
  for (const auto& act : contract.acts) {
    if (act.value.kind == kind && act.value.by_host == by_host) return &act.value;
  }
  return nullptr;
}

const Signed<RentalAct>* acceptance_of(const RentalContract& contract, const Signatures& crypto) {
  const auto* confirmation = act_of(contract, RentalActKind::confirm, true);
  for (const auto& act : contract.acts) {
    if (act.value.kind != RentalActKind::accept) continue;
    if (confirmation == nullptr || confirmation->confirmed == crypto.hash(act.bytes)) return &act;
  }
  return nullptr;
}

bool is_binding(const RentalContract& contract) {
  return act_of(contract, RentalActKind::confirm, true) && !act_of(contract, RentalActKind::withdraw, true);
}

std::uint32_t days_of(const RentalContract& contract) {
  auto days = contract.offer.value.days;
  for (const auto& act : contract.acts) {
    if (act.value.kind == RentalActKind::withdraw) return 0;
    if (act.value.kind == RentalActKind::close) days = std::min(days, act.value.days);
  }
  return days;
}

WallTime end_of(const RentalContract& contract) {
  return start_of_day(contract.offer.value, days_of(contract));
}

WallTime last_use_of(const RentalContract& contract, WallTime now) {
  const auto& offer = contract.offer.value;
  const bool is_ending = act_of(contract, RentalActKind::end, true) && act_of(contract, RentalActKind::end, false);
  return std::min(end_of(contract), start_of_day(offer, is_ending ? days_begun(offer, now) : offer.days));
}

RentalState state_of(const RentalContract& contract, WallTime now) {
  if (act_of(contract, RentalActKind::withdraw, true)) return RentalState::withdrawn;
  if (!is_binding(contract))
    return act_of(contract, RentalActKind::accept, false) ? RentalState::accepted : RentalState::offered;
  if (days_of(contract) == 0 || now >= end_of(contract)) return RentalState::ended;
  return now < contract.offer.value.from ? RentalState::confirmed : RentalState::active;
}

AwardText award_of_day(const RentalOffer& offer, const RentalAct& acceptance, std::uint32_t day) {
  auto task = acceptance.job;
  task.task = static_cast<std::int32_t>(day + 1);
  return {.run = {task, Epoch{0}},
          .host_key = offer.host_key,
          .user = user_of_days(acceptance),
          .agreement = {.terms = offer.day,
                        .budget = acceptance.budget,
                        .month = acceptance.month,
                        .signature = day < acceptance.awards.size() ? acceptance.awards[day] : Signature{}}};
}

bool is_authentic(const RentalContract& contract, const Signatures& crypto) {
  constexpr std::size_t part_bytes_max = 32'768, small_act_bytes_max = 1'024;
  const auto& offer = contract.offer;
  if (offer.bytes.size() > part_bytes_max || !is_sound_offer(offer.value)) return false;
  if (!crypto.verify(rental_offer_kind, offer.bytes, offer.signature, offer.value.host_key)) return false;
  const auto hash = crypto.hash(offer.bytes);
  RentalContract rebuilt;
  for (const auto& each : contract.acts) {
    const auto& act = each.value;
    const auto& key = act.by_host ? offer.value.host_key : offer.value.renter_key;
    if (each.bytes.size() > (act.kind == RentalActKind::accept ? part_bytes_max : small_act_bytes_max)) return false;
    if (act.offer != hash || !add_act(rebuilt, each)) return false;
    if (!crypto.verify(rental_act_kind, each.bytes, each.signature, key) || !is_sound_act(offer.value, act, crypto))
      return false;
  }
  return !act_of(rebuilt, RentalActKind::confirm, true) || acceptance_of(rebuilt, crypto) != nullptr;
}

bool add_act(RentalContract& contract, const Signed<RentalAct>& act) {
  auto& acts = contract.acts;
  const auto is_alike = [&](const auto& other) {
    return other.value.kind == act.value.kind && other.value.by_host == act.value.by_host;
  };
  const auto place = std::ranges::lower_bound(acts, act, [](const auto& a, const auto& b) {
    return std::tie(a.value.at, a.bytes) < std::tie(b.value.at, b.bytes);
  });
  if (place != acts.end() && place->bytes == act.bytes) return false;
  if (std::ranges::count_if(acts, is_alike) >= acts_alike_max) return false;
  acts.insert(place, act);
  return true;
}

std::string_view word_of(RentalState state) {
  constexpr std::array words{"preparing", "offered", "accepted", "confirmed", "active", "ended", "withdrawn"};
  return words.at(static_cast<std::size_t>(state));
}

std::string_view word_of(Withdrawal why) {
  constexpr std::array words{"", "by_host", "by_renter", "expired", "credit_limit", "nodes_taken", "renter_restored"};
  return words.at(static_cast<std::size_t>(why));
}

}  // namespace hansa::billing
