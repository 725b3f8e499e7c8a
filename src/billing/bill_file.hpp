// The check of a file that `hansa bill export` wrote: {"bill": …, "charges": […]}. It needs no daemon and no secret.
#pragma once

#include <functional>
#include <istream>
#include <string>
#include <vector>

#include "hansa/ports/signatures.hpp"
#include "hansa/types/billing_api.hpp"

namespace hansa::billing {

using TakeCharge = std::function<void(const SignedCharge&)>;

// Checks the signatures, the chain of charges, their sum, and that each readable field says what was signed. Holds one
// charge in memory at a time.
Result<Bill> read_bill(std::istream& file, const Signatures& crypto, const TakeCharge& take);
// The same, with all its charges.
Result<ImportBill> bill_to_import(std::istream& file);
// Who signed it, when, and with which key.
std::string signature_line(const Bill& bill, bool of_host);

// The owner of each of `keys` must also have signed the bill. Gives lines for people.
Result<std::vector<std::string>> verify_bill(std::istream& file, const std::vector<std::string>& keys);

}  // namespace hansa::billing
