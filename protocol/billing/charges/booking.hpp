// Booking: what an origin accepts of each charge, and takes from the budget.
//
// A charge is kept as it came. No more is booked than the terms of its award allow, and a run is booked once. Records
// that no other site has (budgets, entries, vouchers, one-sided charges) are *sealed*: they go encrypted to the
// holders, and return after a restore.
#pragma once

#include "protocol/billing/budgets/reservations.hpp"
#include "protocol/billing/charges/charge_lists.hpp"

namespace hansa::billing {

class Booking {
 public:
  // The arguments that are passed by reference must outlive this object.
  Booking(const Context& site, ChargeLists& lists, Budgets& budgets, Reservations& reservations)
      : site_(site), lists_(lists), budgets_(budgets), reservations_(reservations) {}

  Signature sign_award(const Reservation& reservation) const;
  // Sets money aside again for a run that a host reports as open, and that this site awarded before its restore.
  void reopen(const SiteName& host, const OpenRun& open, Effects& out);

  // Takes in the next charge of a list from the other site that keeps the list.
  void receive(Now now, const SignedCharge& charge, Effects& out);
  // Writes and books a charge of this site, for a guest or for its own user.
  void write(Now now, const ChargeList& list, const Charge& charge, Effects& out);
  // Writes a refund or a day's storage, for which an organisation pays `paid`.
  void write_sold(Now now, const ChargeList& list, const Charge& charge, const Shared<Terms>& sold_on, Amount paid,
                  Effects& out);
  // Backs the record up, encrypted, at the peers that hold this site's copies, and at `also` if that site supports it.
  void seal(Now now, const OwnRecord& record, Effects& out, const SiteName& also = {});
  // Appends a record that is sealed already to the list that `holder` keeps for this site.
  void write_sealed(Now now, const SiteName& holder, const std::string& sealed, Effects& out);
  // How many sealed records have returned from peers since this daemon started.
  std::uint64_t returned() const { return returned_; }
  // Set by PossibleHolders. It is called for each note that returns after a restore.
  std::function<void(const UnlinkedNote&, Effects&)> on_returned_note = [](auto&&...) {};
  // Set by Rentals. It is called for each sealed contract that returns after a restore.
  std::function<void(Now, const ConfirmedContract&, Effects&)> on_returned_contract = [](auto&&...) {};

  // --- booking_returned.cpp: records that the holders have returned, and that cannot be applied yet.
  void restore(const Documents& documents);
  // Drops restored voucher payments whose charges never came back. Call it once all peers have answered.
  void drop_parts(Effects& out);
  ExchangedChanges exchange(Now now, const ExchangeChanges& call, Effects& out);

  // --- booking_doubles.cpp: runs that this host has charged more than once because of restores (B25a).
  bool has_doubles(const IdentityKey& origin) const;
  // Cancels duplicate charges. Call it after the origin has sent back all lists, which may hold earlier cancellations.
  void withdraw_doubles(Now now, const IdentityKey& origin, Effects& out);

 private:
  static bool is_withdrawal(const Charge& line);
  void note_if_doubled(const Charge& returned, Effects& out);
  std::vector<Charge> withdrawals_due(const Charge& line) const;
  bool is_former_award(const AwardText& award) const;
  Subsidy subsidy_of_own(const ChargeRow& row) const;
  void write_own(Now now, const ChargeList& list, ChargeRow row, Effects& out);
  void write_row(Now now, const ChargeList& list, ChargeRow row, Effects& out);
  ChargeRow as_written(const ChargeList& list, const SignedCharge& charge) const;
  // Both write into `row` what this site accepts of the charge, and return the agreement that says who pays.
  Agreement validate_run(const ChargeList& list, ChargeRow& row, Effects& out);
  Agreement validate_correction(Now now, const ChargeList& list, ChargeRow& row) const;
  std::vector<SiteName> holders() const;
  Subsidy part_after_restore(const Subsidy& part) const;
  Subsidy beside_awaited_parts(const Subsidy& part) const;
  void recover(Now now, const Charge& sealed, Effects& out);
  void keep(const BookedPart& part, Effects& out);
  void keep(Now now, const OutsideChanges& changes, Effects& out);
  std::optional<BookedPart> take_part(ChargeRef charge, Effects& out);
  void settle_part(Now now, ChargeRow& row, Effects& out);
  // sell_run() and sell_correction() add the selling terms and the margin to a row whose booked amount is set.
  void sell_run(const Agreement& agreed, ChargeRow& row) const;
  void sell_correction(Now now, const std::vector<ChargeRow>& lines, ChargeRow& row) const;
  void keep(const Sale& sale, Effects& out);

  const Context& site_;
  ChargeLists& lists_;
  Budgets& budgets_;
  Reservations& reservations_;
  std::map<ChargeRef, BookedPart> parts_;
  std::set<std::string> changes_;
  std::uint64_t returned_ = 0;
  std::set<ChargeRef> doubles_;  // one line of each run that has several charges
};

Charge correction_of(const Charge& charge, Amount difference, const std::string& text);

}  // namespace hansa::billing
