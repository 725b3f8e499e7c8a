#include "src/api/bills/claim_file.hpp"

#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "protocol/billing/records/codec.hpp"
#include "protocol/billing/records/proof.hpp"
#include "protocol/billing/records/voucher_rules.hpp"
#include "src/api/bills/json_billing.hpp"
#include "src/api/bills/json_vouchers.hpp"
#include "src/api/bills/signed_json.hpp"
#include "src/api/json/json_common.hpp"

namespace hansa::billing {
namespace {

constexpr std::string_view claim_kind = "hansa/claim/1:";

Error not_a_claim() {
  return refusal(tr("the file is not a whole claim: write one with hansa voucher claim VOUCHER"));
}

nlohmann::ordered_json claim_line_json(const Claim& claim, const ClaimLine& line, const Signatures& crypto) {
  const auto& charge = line.charge.value;
  const auto* bill = claim.bill_with(charge.id);
  nlohmann::ordered_json shown{{"run", file_name(charge.run)},
                               {"month", format_month(line.month)},
                               {"model", charge.agreement.terms.model},
                               {"cause", word_of(charge.cause)},
                               {"amount", format_amount(charge.amount)},
                               {"voucher_part", format_amount(line.part)},
                               {"bill", bill ? name_of(*bill, crypto) : ""},
                               {"number", charge.id.number},
                               {"signed", in_hex(to_bytes(line.charge))}};
  if (!line.margin.is_zero()) shown["margin"] = format_amount(line.margin);
  return shown;
}

nlohmann::ordered_json claim_head_json(const Claim& claim, const Signatures& crypto) {
  const auto sum = claim.sum(true) + claim.sum(false);
  return {{"voucher", id_of(claim.voucher, crypto)},       {"from", format_month(claim.first_month)},
          {"until", format_month(claim.last_month)},       {"currency", claim.voucher.value.cap.currency},
          {"total", format_amount(rounded_to_cents(sum))}, {"sum", format_amount(sum)},
          {"billed", format_amount(claim.sum(true))},      {"without_bill", format_amount(claim.sum(false))},
          {"waiting", format_amount(claim.waiting)}};
}

nlohmann::ordered_json unsigned_claim_json(const Claim& claim, const Signatures& crypto) {
  nlohmann::ordered_json file{{"claim", claim_head_json(claim, crypto)}, {"voucher", voucher_file(claim.voucher)}};
  for (const auto* part : {"bills", "lines"}) file[part] = nlohmann::ordered_json::array();
  for (const auto& [first, bill] : claim.bills) file["bills"].push_back(signed_bill_json(name_of(bill, crypto), bill));
  for (const auto& run : claim.runs) {
    for (const auto& line : run) file["lines"].push_back(claim_line_json(claim, line, crypto));
  }
  return file;
}

Status read_claimed_bills(const nlohmann::json& bills, const Signatures& crypto, Claim& claim) {
  for (const auto& shown : bills) {
    const auto bill = from_bytes<Bill>(signed_bytes_of(shown));
    if (!bill || !is_authentic(*bill, crypto)) return refusal(tr("the bill is not valid: a signature does not match"));
    claim.bills[{id_of(bill->text.value.list, crypto), bill->text.value.first}] = *bill;
  }
  return success();
}

Status read_claimed_lines(const nlohmann::json& lines, Claim& claim) {
  if (lines.size() > claim_lines_max) return not_a_claim();
  for (const auto& shown : lines) {
    auto charge = from_bytes<SignedCharge>(signed_bytes_of(shown));
    const auto part = parse_amount(shown.at("voucher_part").get<std::string>());
    const auto margin = parse_amount(shown.value("margin", "0"));
    const auto month = parse_month(shown.at("month").get<std::string>());
    if (!charge || !part || !margin || !month) return not_a_claim();
    if (claim.runs.empty() || charge->value.is_of_a_run()) claim.runs.emplace_back();
    claim.runs.back().push_back({std::move(*charge), *part, *margin, *month});
  }
  return success();
}

Result<Claim> read_claim_parts(const nlohmann::json& file, const Signatures& crypto) {
  const auto head = [&](const char* field) { return file.at("claim").at(field).get<std::string>(); };
  const auto first = parse_month(head("from"));
  const auto last = parse_month(head("until"));
  const auto waiting = parse_amount(head("waiting"));
  if (!first || !last || !waiting) return not_a_claim();
  const auto voucher = read_voucher_file(file.at("voucher"));
  if (!voucher || !is_authentic(*voucher, crypto)) return refusal(tr("its voucher is not as the city signed it"));
  Claim claim{.voucher = *voucher, .first_month = *first, .last_month = *last, .waiting = *waiting};
  if (auto read = read_claimed_bills(file.at("bills"), crypto, claim); !read) return read.error();
  if (auto read = read_claimed_lines(file.at("lines"), claim); !read) return read.error();
  return claim;
}

Status check_claim_file(nlohmann::json file, const Claim& claim, const Signatures& crypto) {
  Signature signature;
  if (!from_hex(file.at("signature").get<std::string>(), signature.bytes.data(), signature.bytes.size()))
    return not_a_claim();
  file.erase("signature");
  const auto as_signed = unsigned_claim_json(claim, crypto);
  if (const auto field = first_difference(file, as_signed))
    return refusal(tr("it was changed: '{}' does not follow from its signed lines", *field));
  if (crypto.verify(claim_kind, gateway::to_text(as_signed), signature, claim.voucher.value.origin_key))
    return success();
  return refusal(tr("it was changed after the platform signed it"));
}

}  // namespace

std::string claim_file(const Claim& claim, const Signatures& origin) {
  auto file = unsigned_claim_json(claim, origin);
  const auto signature = origin.sign(claim_kind, gateway::to_text(file));
  file["signature"] = to_hex(signature);
  return file.dump(1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

Result<Claim> read_claim_file(std::string bytes, const Signatures& crypto) {
  try {
    auto file = parse_signed_file(std::move(bytes));
    auto claim = read_claim_parts(file, crypto);
    if (auto valid = claim ? check_claim_file(std::move(file), *claim, crypto) : success(); !valid)
      return valid.error();
    return claim;
  } catch (const nlohmann::json::exception&) {
    return not_a_claim();
  }
}

}  // namespace hansa::billing
