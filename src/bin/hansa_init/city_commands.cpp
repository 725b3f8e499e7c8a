#include "src/bin/hansa_init/city_commands.hpp"

#include <ctime>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "hansa/types/platform_user.hpp"
#include "protocol/billing/records/voucher_rules.hpp"
#include "src/api/bills/claim_file.hpp"
#include "src/api/bills/json_billing.hpp"
#include "src/api/bills/json_vouchers.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/base/keys/sodium_signatures.hpp"
#include "src/clients/command/billing/voucher_verb.hpp"
#include "src/clients/command/shared/named_file.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/text/text_width.hpp"

namespace hansa {
namespace {

using client::Args;

std::string given(const Args& args, const char* option) {
  return args.last(option).value_or("");
}

Result<IdentityKey> public_key_in(const char* option, const std::string& text) {
  if (auto key = parse_key<IdentityKey>(text)) return key;
  return usage_error(tr("--{} must be a public key of 64 hexadecimal digits", option));
}

Status show_city_key(const std::string& path) {
  const bool is_new = !std::filesystem::exists(path);
  if (auto made = is_new ? make_city_key(path) : success(); !made) return made;
  const auto keys = load_city_key(path);
  if (!keys) return keys.error();
  client::print(key_text(keys->identity) + "\n");
  client::report_json({{"key", key_text(keys->identity)}, {"is_new", is_new}});
  if (is_new) client::complain(tr("keep {} secret, and give this public key to the platform's operator", path));
  return success();
}

Status read_voucher_amounts(const Args& args, Voucher& voucher) {
  constexpr std::int64_t hundredth = one_million / 100;
  const auto is_sound = [](const Result<Amount>& read) {
    return read && *read > Amount{} && *read == rounded_to_cents(*read);
  };
  auto typed = given(args, "percent");
  if (typed.ends_with('%')) typed.pop_back();
  const auto percent = parse_amount(typed);
  if (!is_sound(percent) || percent->millionths / hundredth > billing::basis_points_max)
    return usage_error(tr("--percent must be from 0.01 to 100, with at most 2 decimals"));
  const auto cap = parse_amount(given(args, "cap"));
  if (!is_sound(cap))
    return usage_error(tr("--cap must be an amount above 0 such as 1200.50, without commas or a currency"));
  voucher.basis_points = static_cast<std::uint32_t>(percent->millionths / hundredth);
  voucher.cap = {*cap, standard_currency(given(args, "currency"))};
  return success();
}

Month local_month() {
  const auto now = std::time(nullptr);
  std::tm local{};
  localtime_r(&now, &local);
  return (local.tm_year + 1900) * 12 + local.tm_mon;
}

Status read_voucher_months(const Args& args, Voucher& voucher) {
  const auto first = billing::parse_month(args.last("from").value_or(format_month(local_month())));
  const auto december = std::to_string(billing::year_of(first.value_or(0))) + "-12";
  const auto last = billing::parse_month(args.last("until").value_or(december));
  if (!first || !last || *last < *first)
    return usage_error(tr("--from and --until must be months such as 2026-03, the earlier one first"));
  voucher.first_month = *first;
  voucher.last_month = *last;
  return success();
}

Result<Voucher> read_voucher(const Args& args, const IdentityKey& city) {
  const auto origin = public_key_in("origin", given(args, "origin"));
  if (!origin) return origin.error();
  Voucher voucher{.city_key = city,
                  .city = given(args, "city"),
                  .reference = given(args, "reference"),
                  .origin_key = *origin,
                  .organisation = given(args, "org"),
                  .billed_only = args.has("billed-only"),
                  .covers_margin = args.has("covers-margin")};
  const auto& id = voucher.organisation;
  if (id.size() != organisation_id_size || id.find_first_not_of("0123456789abcdef") != std::string::npos)
    return usage_error(tr("--org must be an id such as 3fa91c07: the organisation finds it with hansa org show"));
  for (const auto& [name, value] : args.given) {
    if (name == "models") voucher.models.push_back(value);
  }
  for (const auto read : {read_voucher_amounts, read_voucher_months}) {
    if (auto done = read(args, voucher); !done) return done.error();
  }
  return voucher;
}

Status print_new_voucher(const Args& args) {
  const auto path = given(args, "key");
  if (!std::filesystem::exists(path))
    return not_found(tr("there is no key {}: hansa voucher key FILE makes one", path));
  const auto keys = load_city_key(path);
  const auto voucher = keys ? read_voucher(args, keys->identity) : keys.error();
  if (!voucher) return voucher.error();
  const SodiumSignatures city(*keys);
  const auto made = billing::sign_voucher(*voucher, city);
  if (!billing::is_authentic(made, city))
    return usage_error(tr("a voucher has at most 64 models, and each text is one line of at most 256 bytes of UTF-8"));
  client::print(billing::voucher_file(made).dump(2) + "\n");
  client::complain(tr("the voucher {} pays {}% up to {} a year, from {} to {}", billing::id_of(made, city),
                      billing::format_percent(*voucher), format_money(voucher->cap), format_month(voucher->first_month),
                      format_month(voucher->last_month)));
  return success();
}

Result<std::set<IdentityKey>> host_keys(const Args& args) {
  std::set<IdentityKey> keys;
  for (const auto& [name, value] : args.given) {
    if (name != "host") continue;
    const auto key = public_key_in("host", value);
    if (!key) return key.error();
    keys.insert(*key);
  }
  return keys;
}

Status check_files(const Args& args, const Signatures& crypto, billing::ClaimCheck& check) {
  for (const auto& path : std::span(args.words).subspan(1)) {
    auto bytes = client::read_named_file(path, billing::claim_bytes_max);
    if (!bytes) return bytes.error();
    const auto claim = billing::read_claim_file(std::move(*bytes), crypto);
    if (auto valid = claim ? check.add(*claim) : claim.error(); !valid)
      return refusal(tr("the claim {} is not valid: {}", path, valid.error().text));
  }
  for (const auto& [name, path] : args.given) {
    if (name != "bill") continue;
    std::ifstream file(path, std::ios::binary);
    if (!file || std::filesystem::is_directory(path))
      return not_found(tr("can't read {}: name a file that hansa bill export wrote", path));
    if (auto agrees = check.compare_with(file); !agrees) return refusal(path + ": " + agrees.error().text);
  }
  return success();
}

Status verify_claims(const Args& args) {
  const auto city = public_key_in("city", given(args, "city"));
  const auto hosts = host_keys(args);
  if (!city || !hosts) return city ? hosts.error() : city.error();
  const SodiumSignatures crypto(generate_keys());  // throwaway keys: this object only verifies
  billing::ClaimCheck check(*city, *hosts, crypto);
  if (auto valid = check_files(args, crypto, check); !valid) return valid;
  for (const auto& line : check.verdict()) client::print(client::harmless(line) + "\n");
  client::report_json({{"valid", true}, {"claims", check.claims()}});
  client::complain(tr("the cap and double claims are checked only among the files given: name all claims of the year"));
  return success();
}

}  // namespace

// The hansa client has already checked the number of words and the subcommand.
Status run_city_command(std::span<const std::string> arguments) {
  const auto args = client::parse_args(client::voucher_options, arguments, client::Words::anywhere);
  if (!args) return args.error();
  const auto& word = args->words.at(0);
  if (word == "key") return show_city_key(args->words.at(1));
  return word == "sign" ? print_new_voucher(*args) : verify_claims(*args);
}

}  // namespace hansa
