#include "src/platform/services/answers.hpp"

#include <algorithm>
#include <cmath>
#include <ranges>

namespace hansa::serving {
namespace {

constexpr unsigned errors_until_avoided = 3;
constexpr unsigned requests_between_trials = 40;  // of a version
constexpr std::size_t routes_max = 256;           // further routes are not judged

// Null if the table is full.
template <class Table>
auto* entry_for_route(Table& table, const std::string& route, const typename Table::mapped_type& first) {
  const bool has_room = table.size() < routes_max || table.contains(route);
  return has_room ? &table.try_emplace(route, first).first->second : nullptr;
}

}  // namespace

void Answers::note(Instant now, const JobId& replica, const RequestKind& kind, bool has_failed) {
  note_for_replicas(now, replica, kind, has_failed);
  auto* record = entry_for_route(records_[replica.number], kind.route, {});
  if (record == nullptr) return;
  record->was_served = record->was_served || !has_failed;
  record->errors = has_failed ? record->errors + 1 : 0;
  record->last_answer = now;
}

void Answers::note_refusal(Instant now, const JobId& replica, const std::string& route) {
  if (auto* record = entry_for_route(records_[replica.number], route, {})) {
    ++record->refusals;
    record->last_answer = now;
  }
}

void Answers::note_for_replicas(Instant now, const JobId& replica, const RequestKind& kind, bool has_failed) {
  for (auto& [other, streaks] : streaks_) {
    const auto streak = streaks.find(kind.route);
    if (other == replica || streak == streaks.end() || !streak->second.keys.contains(kind.key)) continue;
    ++(has_failed ? streak->second.errors_elsewhere : streak->second.good_elsewhere);
  }
  if (!has_failed) {
    streaks_[replica].erase(kind.route);
  } else if (auto* streak = entry_for_route(streaks_[replica], kind.route, {.begun = now, .last_turn = now})) {
    ++streak->errors;
    streak->keys.insert(kind.key);
  }
}

void Answers::note_turn(Instant now, const JobId& replica, const std::string& route) {
  last_request_ = now;
  for (auto& [version, records] : records_) {
    if (const auto record = records.find(route); record != records.end())
      record->second.passed_over = version == replica.number ? 0 : record->second.passed_over + 1;
  }
  for (auto& [each, streaks] : streaks_) {
    const auto streak = streaks.find(route);
    if (streak == streaks.end()) continue;
    streak->second.passed_over = each == replica ? 0 : streak->second.passed_over + 1;
    if (each == replica) streak->second.last_turn = now;
  }
}

// The pause between trials grows with each error, in time and in requests, so that trials fail few of either.
bool Answers::is_avoided(Instant now, const JobId& replica, const std::string& route) const {
  if (const auto records = records_.find(replica.number);
      records != records_.end() && records->second.contains(route)) {
    const auto& record = records->second.at(route);
    if (record.passed_over < requests_between_trials && fails_route(replica.number, route, record)) return true;
  }
  const auto streaks = streaks_.find(replica);
  if (streaks == streaks_.end() || !streaks->second.contains(route)) return false;
  const auto& streak = streaks->second.at(route);
  const auto pause = std::min(streak.errors, 30U);
  return streak.errors >= errors_until_avoided &&
         (now < streak.last_turn + std::chrono::seconds(2 * pause) || streak.passed_over < pause);
}

// At the rate at which the others fail these clients, so many errors in a row would happen once in a billion times.
bool Answers::is_broken(Instant now, const JobId& replica) const {
  const auto streaks = streaks_.find(replica);
  return streaks != streaks_.end() && std::ranges::any_of(std::views::values(streaks->second), [&](const Streak& each) {
           const auto rate = (each.errors_elsewhere + 1.0) / (each.errors_elsewhere + each.good_elsewhere + 2.0);
           return now > each.begun + std::chrono::seconds(20) && each.good_elsewhere >= 5 &&
                  each.errors > errors_until_avoided && std::pow(rate, each.errors) < 1e-9;
         });
}

bool Answers::has_served(std::uint64_t version) const {
  const auto records = records_.find(version);
  return records != records_.end() && std::ranges::any_of(std::views::values(records->second), &Record::was_served);
}

const Answers::Record* Answers::older_record(std::uint64_t version, const std::string& route) const {
  for (const auto& [number, records] : std::views::reverse(records_)) {
    if (number < version && records.contains(route) && records.at(route).was_served) return &records.at(route);
  }
  return nullptr;
}

bool Answers::is_new_route(std::uint64_t version, const std::string& route) const {
  return std::none_of(records_.begin(), records_.lower_bound(version),
                      [&](const auto& older) { return older.second.contains(route); });
}

// Whether the version has only failed or refused a route that an older version still serves.
bool Answers::fails_route(std::uint64_t version, const std::string& route, const Record& record) const {
  const auto* older = older_record(version, route);
  return !record.was_served && older != nullptr && older->errors == 0 &&
         (record.errors >= errors_until_avoided || (record.refusals >= errors_until_avoided && !has_served(version)));
}

bool Answers::is_worse_than_older(std::uint64_t version, Instant since) const {
  const auto own = records_.find(version);
  return own != records_.end() && std::ranges::any_of(own->second, [&](const auto& each) {
           const auto& [route, record] = each;
           if (fails_route(version, route, record))
             return !has_served(version) ||
                    std::max(record.last_answer, older_record(version, route)->last_answer) >= since;
           return record.errors >= errors_until_avoided && record.last_answer >= since && !has_served(version) &&
                  is_new_route(version, route);
         });
}

bool Answers::has_yet_to_serve(std::uint64_t version, Instant since) const {
  const auto own = records_.find(version);
  return own != records_.end() && !has_served(version) && std::ranges::any_of(own->second, [&](const auto& each) {
           const auto& [route, record] = each;
           const auto* older = older_record(version, route);
           const bool may_be_served_before =
               older != nullptr ? older->errors == 0
                                : record.refusals >= errors_until_avoided && is_new_route(version, route);
           return may_be_served_before && record.last_answer >= since;
         });
}

}  // namespace hansa::serving
