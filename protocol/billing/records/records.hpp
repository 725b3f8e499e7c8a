// What billing keeps beside the charges: documents of the journal, all loaded at the start.
#pragma once

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "hansa/invariant.hpp"
#include "hansa/types/billing_api.hpp"
#include "protocol/billing/records/codec.hpp"
#include "protocol/billing/records/day_month.hpp"
#include "protocol/billing/records/proof.hpp"
#include "protocol/effects.hpp"

namespace hansa::billing {

struct ListRecord {
  ChargeList list;
  std::uint64_t count = 0;
  ContentHash last;
  WallTime last_written;
  Amount sum;
  Amount booked;
  std::uint64_t acknowledged = 0;
  std::uint64_t unasked_bytes = 0;  // the size of the peer's lines that answer no award
  WallTime forked;                  // when a fork was noticed; unknown: there is none

  HANSA_FIELDS(list, count, last, last_written, sum, booked, acknowledged, unasked_bytes, forked)
};

struct BudgetMonth {
  Amount allowance;
  Amount charged;

  HANSA_FIELDS(allowance, charged)
};

// After a restore, charges may name a budget before its settings are back: it then has only its name.
struct BudgetRecord {
  Budget budget;
  Amount added;
  std::map<Month, BudgetMonth> months;
  Amount full;       // the balance after the last top-up
  Month warned = 0;  // the month in which its members were told that it is low

  bool exists() const { return budget.created.known(); }

  HANSA_FIELDS(budget, added, months, full, warned)
};

// An awarded run that has no charge yet. One without a host keeps money for the next run of a job that moves.
struct Reservation {
  RunKey run;
  SiteName host;
  IdentityKey host_key;
  StoreId host_store;
  std::string user;
  Agreement agreement;
  Amount amount;            // set aside; zero once written off
  Subsidy promised{};       // the part that a voucher has promised to pay
  Shared<Terms> sold_on{};  // the platform's selling terms; unset if the payer pays the host's price
  Month day_month = 0;      // for a rented day: the month in which it counts

  // The month in which budgets and vouchers count it. A rented day's agreement has the month of acceptance instead.
  Month month() const { return day_month != 0 ? day_month : agreement.month; }
  Agreement as_booked() const { return in_month(agreement, month()); }
  const Terms& payers_terms() const { return sold_on->exists() ? *sold_on : agreement.terms; }
  bool is_shared() const { return !agreement.signature.is_zero(); }
  void promise(Subsidy part) {
    amount -= part.amount;
    promised = std::move(part);
  }

  HANSA_FIELDS(run, host, host_key, host_store, user, agreement, amount, appended_group, promised, appended_group,
               sold_on, appended_group, day_month)
};

// What the descendants of a job were charged; under a --max-cost, the job itself too.
struct FamilyRecord {
  std::uint64_t family = 0;
  Amount charged;

  HANSA_FIELDS(family, charged)
};

// The currency of a job, its tasks and the descendants under its caps, where neither site nor budget names one.
struct JobCurrency {
  std::uint64_t job = 0;
  std::string currency;

  HANSA_FIELDS(job, currency)
};

// What this host must remember, beside a run's record, to charge the run.
struct RunMarks {
  RunKey run;
  IdentityKey origin_key;
  WallTime stopped;
  WallTime checkpoint;  // when it made its last complete checkpoint

  HANSA_FIELDS(run, origin_key, stopped, checkpoint)
};

struct RecoveryRecord {
  StoreId store;
  std::vector<SiteName> heard;
  bool complete = false;

  HANSA_FIELDS(store, heard, complete)
};

// What a voucher paid of a host's charge. That depended on the voucher's balance then, so a restore can't recompute it.
struct BookedPart {
  ChargeRef charge;
  Subsidy subsidy;
  Month late_month = 0;
  Shared<Terms> sold_on{};
  Amount margin{};

  HANSA_FIELDS(charge, subsidy, appended_group, late_month, appended_group, sold_on, margin)
};

// The selling terms of an organisation's run, or of all days of its rental.
struct Sale {
  RunKey run;
  Shared<Terms> terms;  // unset: the host's terms apply

  HANSA_FIELDS(run, terms)
};

struct StorageAccount {
  std::string organisation;
  std::int32_t day = 0;  // the last day that was counted, in days since 1970
  Amount owed{};         // what its budgets did not cover

  HANSA_FIELDS(organisation, day, owed)
};

// Changes that the journal does not hold, such as bans and passwords, as ExchangeChanges passes them in.
struct OutsideChanges {
  std::string bytes;

  HANSA_FIELDS(bytes)
};

// A host's backup of a confirmed rental contract, in case both the host and the renter lose their copies.
struct ConfirmedContract {
  std::string bytes;

  HANSA_FIELDS(bytes)
};

// The members that keep nothing which the holders lack, because this site has no link to them (possible_holders.hpp).
struct UnlinkedNote {
  WallTime written;  // grows with each note
  std::vector<SiteName> sites;

  HANSA_FIELDS(written, sites)
};

// A record that no other site has, so the holders keep an encrypted copy of it.
struct OwnRecord {
  std::variant<Budget, BudgetEntry, ChargeRow, BudgetMove, City, VoucherRecord, BookedPart, OutsideChanges,
               TopUpRequest, StatementClosing, SellingPrices, Sale, StorageAccount, ConfirmedContract, UnlinkedNote>
      content;

  HANSA_FIELDS(content)
};

using Documents = std::map<std::string, std::string>;

// The documents of one type.
template <class T>
struct Table {
  std::string_view prefix;

  void put(const std::string& key, const T& value, Effects& out) const {
    out.persist.emplace_back(PutDocument{std::string(prefix) + key, to_bytes(value)});
  }
  void drop(const std::string& key, Effects& out) const {
    out.persist.emplace_back(PutDocument{std::string(prefix) + key, {}});
  }
  std::vector<T> load(const Documents& documents) const {
    std::vector<T> values;
    for (auto at = documents.lower_bound(std::string(prefix)); at != documents.end() && at->first.starts_with(prefix);
         ++at) {
      auto value = from_bytes<T>(at->second);
      invariant(value.ok(), "the records of billing are readable", JobId{});
      values.push_back(std::move(*value));
    }
    return values;
  }
};

inline constexpr Table<ListRecord> list_table{"billing/list/"};
inline constexpr Table<BudgetRecord> budget_table{"billing/budget/"};
inline constexpr Table<BudgetEntry> entry_table{"billing/entry/"};
inline constexpr Table<BudgetMove> move_table{"billing/move/"};
inline constexpr Table<StatementClosing> closing_table{"billing/closing/"};
inline constexpr Table<JobCurrency> currency_table{"billing/currency/"};
inline constexpr Table<City> city_table{"billing/city/"};
inline constexpr Table<VoucherRecord> voucher_table{"billing/voucher/"};
inline constexpr Table<Reservation> reservation_table{"billing/reservation/"};
inline constexpr Table<FamilyRecord> family_table{"billing/family/"};
inline constexpr Table<FamilyRecord> cap_table{"billing/cap/"};
inline constexpr Table<RunMarks> marks_table{"billing/run/"};
inline constexpr Table<Bill> bill_table{"billing/bill/"};
inline constexpr Table<BookedPart> part_table{"billing/part/"};
inline constexpr Table<OutsideChanges> changes_table{"billing/changes/"};
inline constexpr Table<ChargeRef> double_table{"billing/double/"};
inline constexpr Table<UnlinkedNote> unlinked_table{"billing/unlinked"};
inline constexpr Table<RecoveryRecord> recovery_table{"billing/recovery"};

}  // namespace hansa::billing
