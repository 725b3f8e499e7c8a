// What sites sign, what the journal holds, and what admits a site. The first byte says which.
#include <iterator>

#include "hansa/types/charges.hpp"
#include "protocol/billing/books/pricing.hpp"
#include "protocol/billing/records/codec.hpp"
#include "protocol/billing/records/contract.hpp"
#include "protocol/billing/records/records.hpp"
#include "protocol/wire/codec.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace hansa;

namespace {

template <class T>
void read(std::string_view bytes) {
  const auto value = decode<T>(bytes);
  if (!value) return;
  const auto again = decode<T>(encode(*value));
  fuzz::promise(again.ok() && *again == *value, "a value can be written and read again");
}

template <class T>
void read_billing(std::string_view bytes) {
  const auto value = billing::from_bytes<T>(bytes);
  if (!value) return;
  const auto again = billing::from_bytes<T>(billing::to_bytes(*value));
  fuzz::promise(again.ok() && billing::to_bytes(*again) == billing::to_bytes(*value),
                "a value can be written and read again");
  if constexpr (std::equality_comparable<T>) fuzz::promise(*again == *value, "it is the same value");
  if constexpr (std::is_same_v<T, Charge>) {
    const auto& terms = value->agreement.terms;
    fuzz::promise(billing::allowed_for(*value, terms) <= terms.most(), "no charge is allowed more than its terms");
  }
}

void read_amount(std::string_view text) {
  const auto amount = parse_amount(text);
  fuzz::promise(!amount || *parse_amount(format_amount(*amount)) == *amount, "an amount is written exactly");
}

void read_day(std::string_view text) {
  const auto day = billing::parse_day(std::string(text), {1}, 0);
  fuzz::promise(!day || day->unix_ms % billing::rental_day_ms == 0, "a day begins at midnight");
}

// Their places are in tests/fuzz/run and in the corpus: append only.
constexpr void (*readers[])(std::string_view) = {read<SiteRecord>,
                                                 read<CapacityDigest>,
                                                 read<JobPayload>,
                                                 read<Manifest>,
                                                 read<JobRecord>,
                                                 read<RunRecord>,
                                                 read<JobCopy>,
                                                 read<Charter>,
                                                 read<Statement>,
                                                 read<SignedStatement>,
                                                 read<Invitation>,
                                                 read<EnrolmentRequest>,
                                                 read<Enrolled>,
                                                 read<KeptAddress>,
                                                 read_billing<ChargeList>,
                                                 read_billing<Charge>,
                                                 read_billing<Bill>,
                                                 read_amount,
                                                 read_billing<RentalContract>,
                                                 read_billing<RentalOffer>,
                                                 read_billing<RentalAct>,
                                                 read_day,
                                                 read_billing<SellingPrices>,
                                                 read_billing<TopUpRequest>,
                                                 read_billing<billing::OwnRecord>};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  readers[data[0] % std::size(readers)](fuzz::text_of(data + 1, size - 1));
  return 0;
}
