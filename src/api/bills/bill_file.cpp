#include "src/api/bills/bill_file.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <stdexcept>

#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "protocol/billing/records/codec.hpp"
#include "protocol/billing/records/proof.hpp"
#include "src/api/bills/json_billing.hpp"
#include "src/api/bills/signed_json.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/base/keys/sodium_signatures.hpp"

namespace hansa::billing {
namespace {

using nlohmann::json;

// Thrown from the JSON parser's callback, which has no other way to stop the parser.
struct InvalidBill : std::runtime_error {
  using std::runtime_error::runtime_error;
};

InvalidBill not_a_bill() {
  return InvalidBill(tr("the file is not a whole bill: write one with hansa bill export BILL"));
}

template <class T>
Signed<T> signed_part_of(const json& shown) {
  auto bytes = signed_bytes_of(shown);
  auto value = from_bytes<T>(bytes);
  if (!value) throw not_a_bill();
  return {std::move(*value), std::move(bytes), {}};
}

void expect_as_signed(const json& shown, const nlohmann::ordered_json& as_signed, const std::string& what) {
  if (const auto field = first_difference(shown, as_signed))
    throw InvalidBill(tr("the bill is not valid: '{}' of {} differs from what was signed", *field, what));
}

class BillReader {
 public:
  BillReader(const Signatures& crypto, const TakeCharge& take) : crypto_(crypto), take_(take) {}

  Bill read(std::istream& file) {
    const auto hear = [this](int depth, json::parse_event_t event, json& value) { return keeps(depth, event, value); };
    const bool is_utf16 = file.peek() >= 0xFE;  // Windows PowerShell redirects output as UTF-16
    const auto rest = is_utf16 ? json::parse(text_of_file(wide_text(file)), hear) : json::parse(file, hear);
    if (!check_ || rest.size() != 2 || !rest.at("charges").is_array()) throw not_a_bill();
    for (const auto& charge : rest.at("charges")) take_charge(charge);  // those that came before the bill in the file
    if (!check_->is_complete())
      throw InvalidBill(tr("the bill is not valid: its charges do not give its hash and its sum"));
    return bill_;
  }

 private:
  static std::string wide_text(std::istream& file) {
    constexpr std::size_t bytes_max = std::size_t{64} << 20;
    std::string bytes;
    for (char byte = 0; bytes.size() <= bytes_max && file.get(byte);) bytes += byte;
    if (bytes.size() > bytes_max) throw InvalidBill(tr("the file is UTF-16 and larger than 64 MiB: save it as UTF-8"));
    return bytes;
  }

  bool keeps(int depth, json::parse_event_t event, const json& value) {
    using Event = json::parse_event_t;
    constexpr int depth_max = 4;
    constexpr std::size_t values_max = 1'000'000;  // the most JSON values in the bill, or in one charge
    if (depth > depth_max || ++values_ > values_max) throw not_a_bill();
    if (event == Event::object_start) names_.emplace_back();
    // Refuse a field that appears twice: a person might read the value that was not checked.
    if (event == Event::key && !names_.back().insert(value.get<std::string>()).second) throw not_a_bill();
    if (event == Event::key && depth == 1) part_ = value.get<std::string>();
    if (event != Event::object_end) return true;
    names_.pop_back();
    if (depth == 1 && part_ == "bill") take_bill(value);
    if (depth != 2 || part_ != "charges" || !check_) return true;
    take_charge(value);
    return false;
  }

  void take_bill(const json& shown) {
    bill_ = signed_part_of<Bill>(shown).value;
    if (!is_authentic(bill_, crypto_)) throw InvalidBill(tr("the bill is not valid: a signature does not match"));
    expect_as_signed(shown, signed_bill_json(name_of(bill_, crypto_), bill_), tr("the bill"));
    check_.emplace(bill_.text.value, crypto_);
  }

  void take_charge(const json& shown) {
    if (!check_) throw not_a_bill();
    const auto charge = signed_part_of<Charge>(shown);
    const auto what = tr("charge {}", std::to_string(charge.value.id.number));
    if (!check_->add(charge))
      throw InvalidBill(tr("the bill is not valid: {} does not follow the charge before it", what));
    expect_as_signed(shown, signed_charge_json(charge, bill_.text.value.list), what);
    take_(charge);
    values_ = 0;
  }

  const Signatures& crypto_;
  const TakeCharge& take_;
  std::string part_;
  std::vector<std::set<std::string>> names_;  // the field names seen so far in each open JSON object
  std::size_t values_ = 0;
  Bill bill_;
  std::optional<BillCheck> check_;
};

// Requires a signature by the key `text`. That the bill names the key proves nothing: anybody can write a bill.
Status check_signer(const Bill& bill, const std::string& text) {
  const auto key = parse_key<IdentityKey>(text);
  if (!key) return usage_error("--key: " + key.error().text);
  const auto& list = bill.text.value.list;
  const bool is_host = *key == list.host_key;
  if (!is_host && *key != list.origin_key)
    return refusal(tr("the bill is not valid for the key {}: its host and its origin have other keys", key_text(*key)));
  if (signature_of(bill, is_host) != nullptr) return success();
  return refusal(tr("the owner of {} has not signed this bill: export it again after hansa bill sign there",
                    (is_host ? list.host : list.origin).value));
}

bool is_among_keys(const IdentityKey& key, const std::vector<std::string>& keys) {
  return std::ranges::any_of(keys, [&](const std::string& text) {
    const auto given = parse_key<IdentityKey>(text);
    return given && *given == key;
  });
}

BillVerdict verdict_of(const Bill& bill, const Signatures& crypto, const std::vector<std::string>& keys) {
  const auto& text = bill.text.value;
  const auto total = rounded_to_cents(text.sum);
  const auto objected = sum_of(bill, BillActKind::objection), paid = sum_of(bill, BillActKind::payment);
  const auto money = [&](Amount amount) { return format_money({amount, text.list.currency}); };
  BillVerdict verdict;
  verdict.lines.push_back(tr("the bill {} is valid: charges {} to {}, total {}, objected to {}, paid {}",
                             name_of(bill, crypto), std::to_string(text.first), std::to_string(text.last), money(total),
                             money(objected), money(paid)));
  verdict.facts = {{"valid", true},
                   {"bill", name_of(bill, crypto)},
                   {"currency", text.list.currency},
                   {"total", format_amount(total)},
                   {"objected", format_amount(objected)},
                   {"paid", format_amount(paid)},
                   {"bank_account", text.payment.bank_account}};
  for (const bool of_host : {true, false}) {
    const bool is_key_given = is_among_keys(of_host ? text.list.host_key : text.list.origin_key, keys);
    verdict.lines.push_back(signature_line(bill, of_host, is_key_given));
    verdict.facts["signatures"].push_back(signature_json(bill, of_host, is_key_given));
  }
  return verdict;
}

}  // namespace

std::string signature_line(const Bill& bill, bool of_host, bool is_key_given) {
  const auto& list = bill.text.value.list;
  const auto& site = (of_host ? list.host : list.origin).value;
  const auto* act = signature_of(bill, of_host);
  if (act == nullptr) return tr("{} has not signed it", site);
  const auto line = tr("{} signed it at {} with the key {}", act->text.empty() ? site : site + " (" + act->text + ")",
                       format_utc_seconds(act->at), key_text(of_host ? list.host_key : list.origin_key));
  return is_key_given
             ? line
             : tr("the signature of {} was not checked, because you did not give its key; the file says that {}", site,
                  line);
}

json signature_json(const Bill& bill, bool of_host, bool is_key_given) {
  const auto& list = bill.text.value.list;
  const auto* act = signature_of(bill, of_host);
  return {{"site", (of_host ? list.host : list.origin).value},
          {"role", of_host ? "host" : "origin"},
          {"key", key_text(of_host ? list.host_key : list.origin_key)},
          {"signed_at", act != nullptr ? json(format_utc(act->at)) : json()},
          {"checked", act != nullptr && is_key_given}};
}

Result<Bill> read_bill(std::istream& file, const Signatures& crypto, const TakeCharge& take) {
  try {
    return BillReader(crypto, take).read(file);
  } catch (const InvalidBill& invalid) {
    return refusal(std::string(invalid.what()));
  } catch (const json::exception&) {
    return refusal(std::string(not_a_bill().what()));
  }
}

Result<ImportBill> bill_to_import(std::istream& file) {
  const SodiumSignatures crypto(generate_keys());  // a throwaway key: this object only verifies
  std::vector<SignedCharge> charges;
  auto bill = read_bill(file, crypto, [&](const SignedCharge& charge) { charges.push_back(charge); });
  if (!bill) return bill.error();
  return ImportBill{std::move(*bill), std::move(charges)};
}

Result<BillVerdict> verify_bill(std::istream& file, const std::vector<std::string>& keys) {
  const SodiumSignatures crypto(generate_keys());  // a throwaway key: this object only verifies
  const auto bill = read_bill(file, crypto, [](const SignedCharge&) {});
  if (!bill) return bill.error();
  for (const auto& key : keys) {
    if (auto has_signed = check_signer(*bill, key); !has_signed) return has_signed.error();
  }
  auto verdict = verdict_of(*bill, crypto, keys);
  auto& lines = verdict.lines;
  if (const auto& payment = bill->text.value.payment; !payment.bank_account.empty())
    lines.push_back(tr("it names the bank account {}", payment.bank_account));
  if (keys.empty())
    lines.push_back(tr("these keys come from the file: to know who signed, give each site's key with --key"));
  return verdict;
}

}  // namespace hansa::billing
