// Charges and bills, as sites sign them. Contract: docs/contributors/protocol/08-billing.md.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/energy.hpp"
#include "hansa/types/finance/payment.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/job.hpp"
#include "hansa/types/money.hpp"
#include "hansa/types/site.hpp"

namespace hansa {

enum class ListKind : std::uint8_t {
  shared,       // the host writes it, and both sites keep it
  host_only,    // only the host keeps it: runs at home, without money, or for an origin of an older release
  origin_only,  // the origin writes it from outcomes: runs without money, or at a host of an older release
  sealed,       // a backup: the peer `origin` keeps encrypted records of the site `host`
};

// The head of a numbered list of charges. Its hash is the list's id.
struct ChargeList {
  ListKind kind = ListKind::shared;
  SiteName host;
  SiteName origin;
  IdentityKey host_key;
  IdentityKey origin_key;
  StoreId store;  // the store of the site that writes the list
  std::string currency;
  WallTime opened;

  const IdentityKey& writer() const { return kind == ListKind::origin_only ? origin_key : host_key; }
  bool is_at_both_sites() const { return kind == ListKind::shared || kind == ListKind::sealed; }

  HANSA_FIELDS(kind, host, origin, host_key, origin_key, store, currency, opened)
  bool operator==(const ChargeList&) const = default;
};

// Why a run ended, as far as that decides which time is billed. `correction` and `sealed` mark entries that are no run.
enum class ChargeCause : std::uint8_t {
  exit,
  time_limit,
  memory,
  cancelled,
  lease_over,
  wrapper_killed,
  node_failure,
  preempted,
  cancelled_at_host,
  correction,
  sealed,
};

struct ChargeRef {
  ListId list;
  std::uint64_t number = 0;  // the first is 1

  HANSA_FIELDS(list, number)
  auto operator<=>(const ChargeRef&) const = default;
};

struct Charge {
  ChargeRef id;
  ContentHash previous;  // the hash of the previous charge's bytes
  WallTime written;      // never earlier than the previous charge; decides which bill includes it
  RunKey run;
  std::string job_name;
  std::string user;
  Agreement agreement;
  std::uint32_t nodes = 0;
  MicroUnits billed_units = 0;
  Duration billed_time{0};
  Amount amount;  // in a correction: the difference to the earlier amount
  ChargeCause cause = ChargeCause::exit;
  FinalState state = FinalState::completed;
  WallTime started;
  WallTime ended;
  Usage usage;  // as measured, with Slurm's job number
  ChargeRef corrects;
  std::string text;  // the reason for a correction
  Energy energy{};   // the host's estimate, for all the time that the run took

  bool is_of_a_run() const { return cause < ChargeCause::correction; }
  // Whether this line charges an organisation for a day of storage at its platform.
  bool is_for_storage() const { return run.job.number == 0 && agreement.terms.pool == "storage"; }
  Amount unit_price() const {
    return is_of_a_run() ? agreement.terms.mean_price(started, billed_time) : agreement.terms.price.amount;
  }
  bool says_the_same_as(const Charge& other) const {
    return run == other.run && (is_of_a_run() ? other.is_of_a_run() : amount == other.amount && text == other.text);
  }

  HANSA_FIELDS(id, previous, written, run, job_name, user, agreement, nodes, billed_units, billed_time, amount, cause,
               state, started, ended, usage, corrects, text, appended_group, energy)
  bool operator==(const Charge&) const = default;
};
using SignedCharge = Signed<Charge>;

// Why an origin booked less than a charge asks for.
enum class ChargeFault : std::uint8_t { none, beyond_terms, not_awarded, charged_twice };

// The part of a run's cost that a voucher pays.
struct Subsidy {
  std::string voucher;  // its id; empty: none
  std::int32_t year = 0;
  Amount amount;

  HANSA_FIELDS(voucher, year, amount)
  bool operator==(const Subsidy&) const = default;
};

// A run's cost on a platform: `bought` is paid to the host, and `sold` is paid by the organisation and its voucher.
struct Resale {
  Amount bought;
  Amount sold;
};

// A charge as one site keeps it.
struct ChargeRow {
  SignedCharge charge;
  ListKind kind = ListKind::shared;
  SiteName host;
  SiteName origin;
  Month month = 0;  // the month of the award; if unknown, or from release 0.3.0, that of Charge::written
  // The values that this site accepts. A host that lies may name another user, budget or amount in `charge`.
  std::string user;
  std::string budget;
  Money booked;  // in this site's currency where the list names none
  ChargeFault fault = ChargeFault::none;
  Month award_month = 0;  // the month that a refund is credited to
  // Running totals of the list up to this charge, so that making a bill needs to read only its last charge.
  Amount list_sum;
  Amount list_booked;
  Subsidy subsidy{};        // a voucher's part of paid(); the budget bears the rest
  Month late_month = 0;     // the month of the statement that shows it, if the statement of `month` was closed
  Shared<Terms> sold_on{};  // the platform's selling terms; unset if the payer pays the host's price
  Amount margin{};          // what the platform keeps

  Amount paid() const { return booked.amount + margin; }
  Resale resale() const { return {booked.amount, paid()}; }
  Month statement_month() const { return late_month != 0 ? late_month : month; }

  HANSA_FIELDS(charge, kind, host, origin, month, user, budget, booked, fault, award_month, list_sum, list_booked,
               appended_group, subsidy, appended_group, late_month, appended_group, sold_on, margin)
  bool operator==(const ChargeRow&) const = default;
};

// The signed content of a bill: a range of consecutive charges of one list. The site that writes the list makes it.
struct BillText {
  ChargeList list;
  Month month = 0;
  std::int32_t utc_offset_minutes = 0;
  WallTime from;
  WallTime until;  // exclusive
  WallTime closed;
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  ContentHash last_hash;
  Amount sum;
  std::string host_legal_name;
  std::string origin_legal_name;  // as the writer knows it; the origin states its name again when it signs
  std::string contract;
  PaymentTerms payment{};  // the host's terms of payment, if the host writes the bill
  std::string origin_tax_number{};

  HANSA_FIELDS(list, month, utc_offset_minutes, from, until, closed, first, last, last_hash, sum, host_legal_name,
               origin_legal_name, contract, appended_group, payment, origin_tax_number)
  bool operator==(const BillText&) const = default;
};

enum class BillActKind : std::uint8_t { signature, objection, payment };

// A signature, an objection or a payment that the host or the origin adds to a bill.
struct BillAct {
  ContentHash bill;  // the hash of the bill's text
  BillActKind kind = BillActKind::signature;
  bool by_host = false;
  WallTime at;
  std::string user;          // the operator; empty for an objection that the daemon made
  std::string text;          // the owner's legal name, the reason of an objection, or the reference of a payment
  std::uint64_t charge = 0;  // the number of the charge that is objected to; 0: several
  Amount amount;             // the amount that is objected to, or paid
  std::vector<ContentHash> objections;  // in the origin's signature: its objections, so that none can be left out
  std::string tax_number{};             // the tax number of the owner who signs

  HANSA_FIELDS(bill, kind, by_host, at, user, text, charge, amount, objections, appended_group, tax_number)
  bool operator==(const BillAct&) const = default;
};

struct Bill {
  Signed<BillText> text;
  std::vector<Signed<BillAct>> acts;  // sorted by time

  HANSA_FIELDS(text, acts)
  bool operator==(const Bill&) const = default;
};

}  // namespace hansa
