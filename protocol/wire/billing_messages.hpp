// The messages that keep two sites' lists of charges equal. Contract: docs/contributors/protocol/08-billing.md.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/money.hpp"

namespace hansa {

// Summarises the sender's copy of one list of charges, so that the receiver can tell what the sender lacks.
struct ListHead {
  ListId list;
  std::uint64_t count = 0;
  ContentHash last;   // the hash of its last charge
  ContentHash bills;  // a hash over all its bills
  bool forked = false;

  HANSA_FIELDS(list, count, last, bills, forked)
  bool operator==(const ListHead&) const = default;
};

// A run that has no charge yet.
struct OpenRun {
  RunKey run;
  std::string user;
  Shared<Agreement> agreement;

  HANSA_FIELDS(run, user, agreement)
  bool operator==(const OpenRun&) const = default;
};

// The rentals between two sites (docs/contributors/protocol/10-rentals.md).
struct RentalNews {
  bool listed = false;
  std::vector<ContentHash> held{};               // the hash of each contract with its acts, ascending
  std::vector<Shared<std::string>> contracts{};  // some encoded contracts that the receiver lacks

  HANSA_FIELDS(listed, held, contracts)
  bool operator==(const RentalNews&) const = default;
};

// Carries a part of one list of charges. Each value (hansa/types/charges.hpp) stays in the encoding that is hashed.
struct Charges {
  static constexpr std::uint8_t tag = 64;
  Shared<std::string> list;
  std::vector<Shared<std::string>> charges;
  std::vector<Shared<std::string>> bills;

  HANSA_FIELDS(list, charges, bills)
  bool operator==(const Charges&) const = default;
};

// Tells in `heads` how much of each list the sender has. The receiver sends the missing charges, and its own heads.
struct AskCharges {
  static constexpr std::uint8_t tag = 65;
  std::vector<ListHead> heads;
  std::vector<RunKey> runs;  // given-up runs for which the sender still has money set aside
  StoreId restored;          // after a restore: the sender's new store; it asks for its uncharged runs
  Shared<RentalNews> rentals{};
  bool leaves = false;  // the sender leaves the federation, and asks for its last bills

  HANSA_FIELDS(heads, runs, restored, appended_group, rentals, leaves)
  bool operator==(const AskCharges&) const = default;
};

struct ChargesAck {
  static constexpr std::uint8_t tag = 66;
  std::vector<ListHead> heads;
  std::vector<RunKey> over;  // those of AskCharges::runs that will get no charge beyond `heads`
  StoreId restored;          // equals AskCharges::restored once `open` lists all uncharged runs
  std::vector<OpenRun> open;
  std::string legal_name;  // the name of the sender's owner
  Shared<RentalNews> rentals{};
  bool billed = false;  // the last bills are closed, as AskCharges::leaves asked
  std::string tax_number{};

  HANSA_FIELDS(heads, over, restored, open, legal_name, appended_group, rentals, billed, appended_group, tax_number)
  bool operator==(const ChargesAck&) const = default;
};

}  // namespace hansa
