#include "protocol/billing/records/codec.hpp"

#include "protocol/billing/records/records.hpp"
#include "protocol/billing/records/rental_records.hpp"
#include "protocol/wire/decoder.hpp"
#include "protocol/wire/encoder.hpp"

namespace hansa::billing {

template <class T>
std::string to_bytes(const T& value) {
  wire::Encoder encoder(512);
  encoder.put(value);
  return std::move(encoder).take();
}

template <class T>
Result<T> from_bytes(std::string_view bytes) {
  return wire::decode_value<T>(bytes, wire::peer_bounds, "a record of billing");
}

#define HANSA_BILLING_CODEC(...)                     \
  template std::string to_bytes(const __VA_ARGS__&); \
  template Result<__VA_ARGS__> from_bytes(std::string_view)

HANSA_BILLING_CODEC(ChargeList);
HANSA_BILLING_CODEC(Charge);
HANSA_BILLING_CODEC(SignedCharge);
HANSA_BILLING_CODEC(ChargeRow);
HANSA_BILLING_CODEC(ChargeRef);
HANSA_BILLING_CODEC(BillText);
HANSA_BILLING_CODEC(BillAct);
HANSA_BILLING_CODEC(Bill);
HANSA_BILLING_CODEC(BidCount);
HANSA_BILLING_CODEC(TopUpRequest);
HANSA_BILLING_CODEC(ListRecord);
HANSA_BILLING_CODEC(BudgetRecord);
HANSA_BILLING_CODEC(BudgetEntry);
HANSA_BILLING_CODEC(BudgetMove);
HANSA_BILLING_CODEC(StatementClosing);
HANSA_BILLING_CODEC(JobCurrency);
HANSA_BILLING_CODEC(City);
HANSA_BILLING_CODEC(Voucher);
HANSA_BILLING_CODEC(Signed<Voucher>);
HANSA_BILLING_CODEC(VoucherRecord);
HANSA_BILLING_CODEC(RentalOffer);
HANSA_BILLING_CODEC(RentalAct);
HANSA_BILLING_CODEC(RentalContract);
HANSA_BILLING_CODEC(Rental);
HANSA_BILLING_CODEC(RentalTally);
HANSA_BILLING_CODEC(Reservation);
HANSA_BILLING_CODEC(FamilyRecord);
HANSA_BILLING_CODEC(RunMarks);
HANSA_BILLING_CODEC(RecoveryRecord);
HANSA_BILLING_CODEC(AwardText);
HANSA_BILLING_CODEC(BookedPart);
HANSA_BILLING_CODEC(OutsideChanges);
HANSA_BILLING_CODEC(UnlinkedNote);
HANSA_BILLING_CODEC(OwnRecord);
HANSA_BILLING_CODEC(SellingPrices);
HANSA_BILLING_CODEC(Sale);
HANSA_BILLING_CODEC(StorageAccount);

}  // namespace hansa::billing
