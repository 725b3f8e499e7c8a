// What people type into a platform's forms, and the claims that a city reads.
#include "protocol/billing/books/references.hpp"
#include "src/api/bills/claim_file.hpp"
#include "src/gateway/http/visitor_address.hpp"
#include "src/gateway/money/routes_billing.hpp"
#include "src/platform/sign_in/mail_addresses.hpp"
#include "src/simulator/engine/fake_signatures.hpp"
#include "src/site/backup/peer_copies/records/changes.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace hansa;

static void read_as_reference(const std::string& text) {
  const auto first = text.substr(0, text.size() / 2), second = text.substr(text.size() / 2);
  fuzz::promise(billing::is_same_reference(first, second) == billing::is_same_reference(second, first),
                "the order of two references does not matter");
  std::string plain, pasted;
  if (!gateway::read_reference(text, plain).empty()) return;
  fuzz::promise(gateway::read_reference(" " + text + " ", pasted).empty() && billing::is_same_reference(plain, pasted),
                "a pasted reference counts once");
}

static void read_as_mail_address(const std::string& text) {
  const auto address = platform::mail_address(text);
  fuzz::promise(platform::mail_address(address) == address, "an address has one form");
  fuzz::promise(!address.starts_with('-') && address.find_first_of(" \r\n|/,") == address.npos,
                "a mailer takes it for one address");
}

static void read_as_forwarded(const std::string& text) {
  const std::vector<IpRange> proxies{parse_ip_range(text).value_or(IpRange())};
  const auto visitor = gateway::visitor_address("127.0.0.1", text, proxies);
  fuzz::promise(gateway::network_of(visitor) == visitor, "a visitor counts as a network");
  fuzz::promise(gateway::visitor_address("127.0.0.1", text + ",192.0.2.7", {}) == gateway::network_of("192.0.2.7"),
                "what a visitor sends does not hide what the proxy appends");
}

static void read_as_sealed_changes(const std::string& text) {
  if (const auto batch = sealed::read_batch(text))
    fuzz::promise(sealed::read_batch(sealed::to_bytes(*batch)).has_value(), "a batch can be written and read again");
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(fuzz::text_of(data, size));
  read_as_reference(text);
  read_as_mail_address(text);
  read_as_forwarded(text);
  read_as_sealed_changes(text);
  if (Amount amount; gateway::read_money(nlohmann::json::parse(text, nullptr, false), amount).empty())
    fuzz::promise(amount <= amount_max && *parse_amount(format_amount(amount)) == amount, "an amount is read exactly");
  fuzz::promise(currencies_match(text, standard_currency(text)), "a currency matches its standard name");
  (void)billing::read_claim_file(text, sim::FakeSignatures("city"));
  return 0;
}
