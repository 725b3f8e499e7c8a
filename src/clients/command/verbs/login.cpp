// login and logout: at the site's identity provider (RFC 8628), by a link, or with a password or token.
#include <algorithm>
#include <cstdio>
#include <thread>

#include "src/base/os/find_program.hpp"
#include "src/base/os/machine_name.hpp"
#include "src/clients/command/http/logins.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/clients/command/verbs/typed_password.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {
namespace login {

using Answer = Result<nlohmann::json>;
using Body = nlohmann::ordered_json;

Answer ask(const DaemonAddress& site, const char* target, const Body& body = nullptr, const char* method = "POST") {
  const auto reply = Daemon(site).ask(body.is_null() ? Ask{.target = target} : Ask{method, target, &body});
  if (!reply) return reply.error();
  return parse_answer(reply->body.empty() ? "{}" : reply->body);
}

DaemonAddress with_token(DaemonAddress site, std::string token) {
  site.token = std::move(token);
  return site;
}

// The name of this sign-in in the person's list of sign-ins.
std::string device() {
  return "hansa login, " + harmless(machine_name());
}

// Polls until the person has signed in at the identity provider. If the site is unreachable meanwhile, polling goes on.
Answer await_consent(const DaemonAddress& site, const nlohmann::json& begun) {
  const Body body{{"device_code", text_of(begun, "device_code")}, {"device", device()}};
  using Seconds = std::chrono::duration<double>;
  Seconds interval(std::clamp(number_of(begun, "interval_s"), 1.0, 60.0));
  const auto until = std::chrono::steady_clock::now() + Seconds(std::min(number_of(begun, "expires_s"), 1'800.0));
  while (std::chrono::steady_clock::now() < until) {
    std::this_thread::sleep_for(interval);
    auto answer = ask(site, "/v1/sign-in/device/finish", body);
    const auto fails_as = [&](ErrorKind kind) { return !answer && answer.error().kind == kind; };
    const bool is_outage = fails_as(ErrorKind::unreachable) || fails_as(ErrorKind::overloaded);
    if (answer ? answer->contains("token") : !is_outage) return answer;
    if (is_outage) complain(answer.error().text);
    if (is_outage || flag_of(*answer, "slow_down")) interval += Seconds(5);
  }
  return refusal(tr("the code has expired: run hansa login again"));
}

Answer by_provider(const DaemonAddress& site) {
  auto begun = ask(site, "/v1/sign-in/device", Body::object());
  if (!begun) return begun;
  complain(tr("open {} in a browser, and confirm the code {}", harmless(text_of(*begun, "url")),
              harmless(text_of(*begun, "user_code"))));
  return await_consent(site, *begun);
}

Answer by_invitation(const DaemonAddress& site, const std::string& secret, const std::string& name) {
  auto link = ask(site, "/v1/sign-in/link/preview", {{"secret", secret}});
  if (!link) return link;
  if (!flag_of(*link, "needs_provider"))
    return ask(site, "/v1/sign-in/link", {{"secret", secret}, {"name", name}, {"device", device()}});
  auto session = by_provider(site);
  if (!session) return session;
  const auto joined = ask(with_token(site, text_of(*session, "token")), "/v1/me/join", {{"secret", secret}});
  return joined ? session : joined;
}

Answer by_token_or_code(const DaemonAddress& site, const std::string& secret) {
  if (!is_token_text(secret)) return usage_error(tr("the token or link is incomplete: copy all of it"));
  return ask(with_token(site, secret), "/v1/sessions", {{"device", device()}});
}

std::string token_from_input() {
  if (::isatty(STDIN_FILENO) != 0) complain(tr("paste the token, and press Enter"));
  char word[4'097] = {};
  if (std::scanf("%4096s", word) != 1) return {};
  const std::string token(word);
  return token.starts_with("\xEF\xBB\xBF") ? token.substr(3) : token;
}

Result<std::string> email_of(const Args& args, const std::string& known = {}) {
  if (auto email = args.last("email").value_or(known); !email.empty()) return email;
  if (::isatty(STDIN_FILENO) == 0) return usage_error(tr("a password needs your email address: add --email ADDRESS"));
  std::fputs(std::string(tr("Email: ")).c_str(), stderr);
  return typed_line();
}

Answer with_password(const DaemonAddress& site, const Args& args) {
  const auto email = email_of(args);
  if (!email) return email.error();
  const auto organisation = args.last("apply");
  const auto password = organisation ? typed_new_password() : typed_password(tr("Password: "));
  if (!password) return password.error();
  Body body{{"email", *email}, {"password", *password}, {"device", device()}};
  if (!organisation) return ask(site, "/v1/sign-in/password", body);
  body["name"] = args.last("name").value_or("");
  body["organisation"]["name"] = *organisation;
  auto session = ask(site, "/v1/sign-in/apply", body);
  if (session) complain(tr("your application waits for the operator: see hansa org show"));
  return session;
}

Outcome set_password(const DaemonAddress& site, const Args& args) {
  const auto state = ask(site, "/v1/me/password");
  const auto email = state ? email_of(args, text_of(*state, "email")) : state.error();
  if (!email) return email.error();
  const auto current = flag_of(*state, "needs_current") ? typed_password(tr("Current password: ")) : std::string();
  const auto password = current ? typed_new_password() : current;
  if (!password) return password.error();
  const Body body{{"email", *email}, {"password", *password}, {"current", *current}};
  if (const auto done = ask(site, "/v1/me/password", body, "PUT"); !done) return done.error();
  if (flag_of(*state, "by_colleague"))
    complain(tr("this password ends when the colleague who made your link stops being an administrator"));
  report_json({{"email", *email}});
  return print(harmless(tr("the password of {} is set", *email)) + "\n"), 0;
}

// After a sign-in by link, sets or suggests a password, because the link works only once.
Outcome offer_password(const DaemonAddress& site, const Args& args) {
  const bool is_wanted = args.has("email") || args.has("set-password");
  auto outcome = is_wanted ? set_password(site, args) : Outcome(0);
  const auto state = ask(site, "/v1/me/password");
  if (state && flag_of(*state, "may_set") && !flag_of(*state, "needs_current"))
    complain(tr("to come back on another computer, set a password: hansa login --set-password"));
  return outcome;
}

Answer sign_in(const DaemonAddress& site, const Args& args) {
  const auto link = args.words.empty() ? std::string() : args.words.front();
  const auto behind = [&](std::string_view mark) {
    const auto at = link.find(mark);
    return at == std::string::npos ? std::nullopt : std::optional(link.substr(at + mark.size()));
  };
  if (args.has("with-token")) return by_token_or_code(site, token_from_input());
  if (const auto code = behind("#code=")) return by_token_or_code(site, *code);
  if (const auto secret = behind("#/join/")) return by_invitation(site, *secret, args.last("name").value_or(""));
  if (args.has("email") || args.has("apply")) return with_password(site, args);
  auto ways = ask(site, "/v1/sign-in");
  if (!ways) return ways;
  return flag_of(*ways, "passwords") && (*ways)["provider"].is_null() ? with_password(site, args) : by_provider(site);
}

Result<DaemonAddress> site_meant(const Args& args, const Logins& logins) {
  if (args.words.size() > 1) return usage_error(tr("unexpected argument '{}'", args.words.back()));
  auto url = args.words.empty() ? from_environment("HANSA_URL") : args.words.front();
  if (url.empty() && !logins.empty()) url = logins.front().text();
  auto site = find_daemon("", url, "");
  if (site && !url.empty()) return site;
  return usage_error(tr("name the site's page, as in https://compute.example.org, or your link of invitation"));
}

// Stores the login first in the file, which makes its site the default. An empty token removes the site's login.
Status store(const DaemonAddress& site) {
  auto logins = read_logins();
  if (!logins) return logins.error();
  std::erase_if(*logins, [&](const DaemonAddress& each) { return each.text() == site.text(); });
  if (is_token_text(site.token)) logins->insert(logins->begin(), site);
  return write_logins(*logins);
}

Outcome greet(const DaemonAddress& site, const std::string& until) {
  const auto me = ask(site, "/v1/me");
  if (!me) return me.error();
  const auto name = text_of(object_of(*me, "person"), "name");
  report_json({{"url", site.text()}, {"user", text_of(*me, "user")}, {"name", name}, {"expires", until}});
  print(
      harmless(tr("signed in at {} as {}, until {}", site.text(), name.empty() ? text_of(*me, "user") : name, until)));
  print("\n");
  if (const auto chosen = chosen_daemon(); !chosen || chosen->token != site.token)
    complain(tr("unset HANSA_SOCKET, HANSA_URL and HANSA_TOKEN: they take precedence over this sign-in"));
  return 0;
}

}  // namespace login
}  // namespace

Outcome run_login(Context&, const Args& args) {
  const auto logins = read_logins();
  if (!logins) return logins.error();
  auto site = login::site_meant(args, *logins);
  if (!site) return site.error();
  const bool has_link =
      !args.words.empty() && (args.words.front().contains("#/join/") || args.words.front().contains("#code="));
  if (args.has("set-password") && !has_link) {
    const auto stored = std::ranges::find(*logins, site->text(), &DaemonAddress::text);
    if (stored == logins->end()) return refusal(tr("you are not signed in"));
    return login::set_password(*stored, args);
  }
  if (auto writable = write_logins(*logins); !writable) return writable.error();  // fail before a link is used up
  const auto session = login::sign_in(*site, args);
  if (!session) return session.error();
  site->token = text_of(*session, "token");
  if (auto stored = login::store(*site); !stored) return stored.error();
  const auto greeted = login::greet(*site, text_of(*session, "expires"));
  return greeted && has_link ? login::offer_password(*site, args) : greeted;
}

Outcome run_logout(Context&, const Args& args) {
  const auto logins = read_logins();
  if (!logins) return logins.error();
  const auto site = login::site_meant(args, *logins);
  if (!site && !args.words.empty()) return site.error();
  const auto is_meant = [&](const DaemonAddress& each) { return site && each.text() == site->text(); };
  const auto stored = std::find_if(logins->begin(), logins->end(), is_meant);
  if (stored == logins->end()) return complain(tr("you are not signed in")), 0;
  const auto ended = Daemon(*stored).ask({.method = "DELETE", .target = "/v1/sessions/current"});
  if (auto removed = login::store(*site); !removed) return removed.error();
  if (ended || ended.error().kind == ErrorKind::refused) return print(tr("signed out of {}", site->text()) + "\n"), 0;
  complain(tr("the sign-in is removed from this machine, but the site did not end it: revoke it on the page"));
  return ended.error();
}

}  // namespace hansa::client
