#include "src/api/bills/paper.hpp"

#include <nlohmann/json.hpp>

#include "protocol/billing/finance/due_date.hpp"
#include "protocol/billing/records/proof.hpp"

namespace hansa::billing {
namespace {

constexpr std::int64_t millionths_in_cent = one_million / 100;

// One 零 stands for any run of zeros between two digits.
std::string whole_in_capitals(std::int64_t number) {
  constexpr const char* digits[] = {"零", "壹", "贰", "叁", "肆", "伍", "陆", "柒", "捌", "玖"};
  constexpr std::pair<std::int64_t, const char*> places[] = {
      {100'000'000, "亿"}, {10'000, "万"}, {1'000, "仟"}, {100, "佰"}, {10, "拾"}};
  for (const auto& [size, word] : places) {
    if (number < size) continue;
    const auto rest = number % size;
    return whole_in_capitals(number / size) + word +
           (rest == 0 ? "" : (rest < size / 10 ? "零" : "") + whole_in_capitals(rest));
  }
  return digits[number];
}

// Empty for a unit of credit such as PFLOPS-h, which is not money. Currency codes have at most three letters.
std::string money_in_capitals(Amount total, const std::string& currency) {
  if (currency.size() > 3) return "";
  const auto name = currency == "CNY" || currency == "RMB" ? "人民币" : currency.empty() ? "" : currency + " ";
  return name + in_chinese_capitals(total);
}

PaperParty party_of(const BillAct* signature, PaperParty written, const SiteName& site) {
  if (signature != nullptr && !signature->text.empty()) written.name = signature->text;
  if (signature != nullptr && !signature->tax_number.empty()) written.tax_number = signature->tax_number;
  if (written.name.empty()) written.name = site.value;
  return written;
}

nlohmann::ordered_json party_json(const PaperParty& party) {
  return {{"name", party.name}, {"tax_number", party.tax_number}};
}

}  // namespace

std::string in_chinese_capitals(Amount amount) {
  const auto cents = rounded_to_cents(amount).millionths / millionths_in_cent;
  const auto yuan = std::abs(cents) / 100, jiao = std::abs(cents) / 10 % 10, fen = std::abs(cents) % 10;
  std::string text = cents < 0 ? "负" : "";
  if (jiao == 0 && fen == 0) return text + whole_in_capitals(yuan) + "元整";
  if (yuan > 0) text += whole_in_capitals(yuan) + (jiao == 0 || yuan % 10 == 0 ? "元零" : "元");
  if (jiao > 0) text += whole_in_capitals(jiao) + "角";
  return fen > 0 ? text + whole_in_capitals(fen) + "分" : text;
}

Amount tax_within(Amount total, std::uint32_t rate) {
  const auto part = std::min<std::int64_t>(rate, one_million), whole = one_million + part;
  return rounded_to_cents({total.millionths / whole * part + total.millionths % whole * part / whole});
}

void Paper::add(const Charge& charge, Amount amount) {
  const auto& terms = charge.agreement.terms;
  auto& pool = pools[terms.pool + (terms.model.empty() || terms.model == terms.pool ? "" : " · " + terms.model)];
  pool.sum += amount;
  if (charge.is_for_storage()) return;
  pool.runs += charge.is_of_a_run() ? 1 : 0;
  pool.billed_unit_hours += static_cast<double>(charge.billed_units) / one_million * seconds(charge.billed_time) / 3600;
}

Paper paper_of(const Bill& bill) {
  const auto& text = bill.text.value;
  return {
      .provider = party_of(signature_of(bill, true), {text.host_legal_name, text.payment.tax_number}, text.list.host),
      .customer =
          party_of(signature_of(bill, false), {text.origin_legal_name, text.origin_tax_number}, text.list.origin),
      .payment = text.payment,
      .currency = text.list.currency,
      .due = DueDate(text).text()};
}

nlohmann::ordered_json paper_json(const Paper& paper) {
  Amount sum, of_pools;
  auto pools = nlohmann::ordered_json::array();
  for (const auto& [name, pool] : paper.pools) {
    sum += pool.sum;
    of_pools += rounded_to_cents(pool.sum);
    pools.push_back({{"name", name},
                     {"runs", pool.runs},
                     {"billed_unit_hours", pool.billed_unit_hours},
                     {"sum", format_amount(pool.sum)},
                     {"total", format_amount(rounded_to_cents(pool.sum))}});
  }
  const auto total = rounded_to_cents(sum);
  nlohmann::ordered_json shown{{"provider", party_json(paper.provider)},
                               {"customer", party_json(paper.customer)},
                               {"bank", paper.payment.bank},
                               {"bank_account", paper.payment.bank_account},
                               {"due", paper.due},
                               {"currency", paper.currency},
                               {"pools", std::move(pools)},
                               {"rounding", format_amount(total - of_pools)},
                               {"total", format_amount(total)},
                               {"total_in_capitals", money_in_capitals(total, paper.currency)}};
  if (const auto rate = paper.payment.tax_rate) {
    const auto tax = tax_within(total, *rate);
    shown.update({{"tax_percent", *rate / 10'000.0}, {"tax", format_amount(tax)}, {"net", format_amount(total - tax)}});
  }
  return shown;
}

}  // namespace hansa::billing
