#include "src/gateway/apps/app_origins.hpp"

#include <sodium.h>

#include <sstream>

#include "hansa/types/letter_case.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/base/text/base64.hpp"
#include "src/gateway/callers/callers.hpp"

namespace hansa::gateway {
namespace {

constexpr std::size_t app_label_size = 32;
constexpr std::size_t cookie_nonce_bytes = crypto_secretbox_NONCEBYTES;
constexpr std::size_t cookie_head_bytes = cookie_nonce_bytes + crypto_secretbox_MACBYTES;

unsigned char* cookie_bytes(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

}  // namespace

AppOrigins::AppOrigins(const std::string& domain, const std::string& secret)
    : suffix_("." + in_lower_case(domain.substr(0, domain.find(':')))),
      port_(domain.substr(suffix_.size() - 1)),
      key_(content_hash("apps " + (secret.empty() ? random_token() : secret))) {}

// Browsers accept an app's cookie only over TLS or from localhost. For any other domain, assume that a proxy adds TLS.
void AppOrigins::listens_at(std::uint16_t port, bool with_tls) {
  if (suffix_.size() == 1) return;
  const bool is_plain = !with_tls && suffix_.ends_with(".localhost");
  scheme_ = is_plain ? "http://" : "https://";
  if (port_.empty() && (with_tls || is_plain)) port_ = ":" + std::to_string(port);
}

std::string AppOrigins::label_of(const RunKey& run, const std::string& port) const {
  return to_hex(content_hash(to_hex(key_) + file_name(run) + " " + port)).substr(0, app_label_size);
}

std::string AppOrigins::label_in(std::string_view host) const {
  if (!are_served()) return {};
  const auto name = in_lower_case(std::string(host.substr(0, host.find(':'))));
  const bool is_of_job =
      name.find_first_not_of("0123456789abcdef") == app_label_size && name.substr(app_label_size) == suffix_;
  return is_of_job ? name.substr(0, app_label_size) : "";
}

std::string AppOrigins::make_ticket(const std::string& label, const AppGrant& grant, Time now) {
  const std::lock_guard lock(mutex_);
  std::erase_if(tickets_, [&](const auto& each) { return each.second.until < now; });
  const auto& ticket = tickets_[label] = {random_token(), seal(grant), now + std::chrono::seconds(30)};
  return scheme_ + label + suffix_ + port_ + std::string(app_ticket_path) + ticket.secret;
}

std::optional<std::string> AppOrigins::use_ticket(const std::string& label, std::string_view ticket, Time now) {
  const std::lock_guard lock(mutex_);
  const auto found = tickets_.find(label);
  if (found == tickets_.end() || found->second.until < now || !same_token(ticket, found->second.secret))
    return std::nullopt;
  return tickets_.extract(found).mapped().cookie;
}

std::string AppOrigins::seal(const AppGrant& grant) const {
  auto plain = grant.job + "\n" + grant.port + "\n" + grant.authorization;
  std::string sealed(cookie_head_bytes + plain.size(), '\0');
  auto* nonce = cookie_bytes(sealed);
  fill_random(nonce, cookie_nonce_bytes);
  ::crypto_secretbox_easy(nonce + cookie_nonce_bytes, cookie_bytes(plain), plain.size(), nonce, key_.bytes.data());
  return to_base64(sealed, Base64::url);
}

std::optional<AppGrant> AppOrigins::open_cookie(std::string_view value) const {
  auto sealed = value.empty() ? "" : from_base64(value, Base64::url).value_or("");
  if (sealed.size() <= cookie_head_bytes) return std::nullopt;
  std::string plain(sealed.size() - cookie_head_bytes, '\0');
  const auto* nonce = cookie_bytes(sealed);
  if (::crypto_secretbox_open_easy(cookie_bytes(plain), nonce + cookie_nonce_bytes, sealed.size() - cookie_nonce_bytes,
                                   nonce, key_.bytes.data()) != 0)
    return std::nullopt;
  AppGrant grant;
  std::istringstream lines(plain);
  for (auto* field : {&grant.job, &grant.port, &grant.authorization}) std::getline(lines, *field);
  return grant;
}

}  // namespace hansa::gateway
