// A voucher (a city government's promise to pay part of a company's charges) as a signed file, and in the API.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "hansa/ports/signatures.hpp"
#include "hansa/types/billing_api.hpp"

namespace hansa::billing {

Signed<Voucher> sign_voucher(const Voucher& voucher, const Signatures& city);
// Do not change the file's fields: the files that cities have already signed would become invalid.
nlohmann::ordered_json voucher_file(const Signed<Voucher>& voucher);
// Checks that the readable fields say what the bytes say, but not the signature.
Result<Signed<Voucher>> read_voucher_file(const nlohmann::json& file);

nlohmann::ordered_json vouchers_json(const BillingReport& report);
nlohmann::ordered_json cities_json(const BillingReport& report);

}  // namespace hansa::billing
