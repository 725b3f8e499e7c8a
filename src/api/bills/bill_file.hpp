// The check of a file that `hansa bill export` wrote: {"bill": …, "charges": […]}. It needs no daemon and no secret.
#pragma once

#include <functional>
#include <istream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "hansa/ports/signatures.hpp"
#include "hansa/types/billing_api.hpp"

namespace hansa::billing {

using TakeCharge = std::function<void(const SignedCharge&)>;

// Checks the signatures, the chain of charges, their sum, and that each readable field says what was signed. Holds one
// charge in memory at a time.
Result<Bill> read_bill(std::istream& file, const Signatures& crypto, const TakeCharge& take);
// Checks the file as read_bill() does, and returns the bill with all its charges.
Result<ImportBill> bill_to_import(std::istream& file);
// Says who signed the bill, when, and with which key. Anybody can make a key and write a site's name beside it, so the
// line says "not checked" unless the user has given that key.
std::string signature_line(const Bill& bill, bool of_host, bool is_key_given);
nlohmann::json signature_json(const Bill& bill, bool of_host, bool is_key_given);

struct BillVerdict {
  std::vector<std::string> lines;  // for people
  nlohmann::json facts;
};

// Checks the file as read_bill() does, and that the bill has a signature by each of the identity keys in `keys`.
Result<BillVerdict> verify_bill(std::istream& file, const std::vector<std::string>& keys);

}  // namespace hansa::billing
