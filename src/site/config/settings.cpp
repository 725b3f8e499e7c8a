// The keys that say what a site is: its name, addresses, files, backend.
#include <algorithm>
#include <charconv>

#include "hansa/types/modules.hpp"
#include "messages/allowed.hpp"
#include "messages/copies.hpp"
#include "messages/sessions.hpp"
#include "src/base/os/ip_range.hpp"
#include "src/site/config/setting.hpp"

namespace hansa {
namespace {

using Seconds = std::chrono::seconds;

bool is_endpoint(std::string_view text) {
  return parse_endpoint(text).ok();
}
bool is_endpoint_or_empty(std::string_view text) {
  return text.empty() || is_endpoint(text);
}
bool is_reachable_endpoint(std::string_view text) {
  const auto endpoint = parse_endpoint(text);
  return endpoint.ok() && !endpoint->is_wildcard();
}
// An address in digits: which interface a name means could change behind the operator's back.
bool is_http_address(std::string_view text) {
  return text.empty() || (parse_endpoint("tcp://" + std::string(text)).ok() &&
                          text.find_first_not_of("0123456789abcdef.:[]") == std::string_view::npos);
}
bool is_word(std::string_view text) {
  constexpr std::string_view allowed = "abcdefghijklmnopqrstuvwxyz0123456789-_";
  return !text.empty() && text.size() <= 63 && text.find_first_not_of(allowed) == std::string_view::npos;
}

bool is_site_name(std::string_view text) {
  return parse_site_name(text).ok();
}
bool is_site_or_all(std::string_view text) {
  return text == "*" || is_site_name(text);
}

bool is_region_or_empty(std::string_view text) {
  return text.empty() || is_region(text);
}

bool is_label(std::string_view text) {
  return !text.empty() && text.size() <= 128 && text.find_first_of(",<> \t\n") == std::string_view::npos;
}

bool is_host_name(std::string_view text) {
  return !text.empty() && text.find_first_of(":/* \t\n") == std::string_view::npos;
}

bool is_address_range(std::string_view text) {
  return parse_ip_range(text).has_value();
}

// A numeric address has no names below it.
bool is_apps_domain(std::string_view text) {
  const auto name = text.substr(0, text.find(':'));
  std::uint16_t port = 0;
  const bool port_fits =
      name == text || (std::from_chars(text.begin() + name.size() + 1, text.end(), port).ptr == text.end() && port > 0);
  return text.empty() || (port_fits && is_host_name(name) && !name.starts_with('.') &&
                          name.find_first_not_of("0123456789.") != name.npos);
}

bool is_user(std::string_view text) {
  return text.empty() || (text.size() <= 32 && is_word(text));
}

Setting site_name_setting() {
  return text_setting(
      {"", "site", "This site's name, unique in its federation. Job names begin with it: wujiang-1042."},
      HANSA_AT(site.value), ReasonCode::allows_site_name, is_site_name);
}

// One of a few words; `to_value` gives false for any other.
template <class Access, class Value>
Setting word_setting(const About& about, Access access, const std::vector<std::pair<std::string, Value>>& words) {
  std::string allowed;
  for (const auto& [word, value] : words) allowed += (allowed.empty() ? "" : ", ") + word;
  return {.table = about.table,
          .key = about.key,
          .allowed = {ReasonCode::allows_one_of, {{"words", allowed}}},
          .meaning = about.meaning,
          .read =
              [=](const toml::node& node, SiteConfig& config) {
                const auto text = node.value_exact<std::string>();
                for (const auto& [word, value] : words) {
                  if (text == word) return access(config) = value, true;
                }
                return false;
              },
          .write =
              [=](const SiteConfig& config) {
                for (const auto& [word, value] : words) {
                  if (access(config) == value) return toml_text(word);
                }
                // What was asked for and there is not: whoever reads it back names it.
                if constexpr (std::is_same_v<Value, std::string>) return toml_text(access(config));
                return toml_text("");
              }};
}

std::vector<std::pair<std::string, LogLevel>> log_levels() {
  std::vector<std::pair<std::string, LogLevel>> words;
  for (const auto level : {LogLevel::trace, LogLevel::debug, LogLevel::info, LogLevel::warn, LogLevel::error}) {
    words.emplace_back(to_word(level), level);
  }
  return words;
}

constexpr auto endpoint_words = ReasonCode::allows_endpoint;
constexpr auto endpoint_list_words = ReasonCode::allows_endpoints;

std::vector<Setting> address_settings() {
  return {
      text_setting({"", "listen",
                    "Where other sites connect for control messages. Empty: this site only dials out, and is still a "
                    "full member."},
                   HANSA_AT(listen), endpoint_words, is_endpoint_or_empty),
      text_setting({"", "bulk_listen",
                    "Where other sites connect for files and logs. A separate port keeps large transfers from delaying "
                    "messages. Left out: the port after that of listen."},
                   HANSA_AT(bulk_listen), endpoint_words, is_endpoint_or_empty),
      list_setting({"", "advertise",
                    "The endpoints that other sites connect to, tried in order. Behind a NAT, set the outside "
                    "addresses: the daemon can't detect them. Left out: listen."},
                   HANSA_AT(advertise), endpoint_list_words, is_reachable_endpoint),
      list_setting({"", "bulk_advertise",
                    "The endpoints that other sites connect to for files and logs. If you leave this out, Hansa takes "
                    "the hosts of advertise, with the port beside theirs."},
                   HANSA_AT(bulk_advertise), endpoint_list_words, is_reachable_endpoint),
      text_setting({"", "enrol_listen",
                    "Where new sites enrol with an invitation. The port is open only while an invitation is valid. "
                    "Empty: two ports above listen."},
                   HANSA_AT(enrol_listen), endpoint_words, is_endpoint_or_empty),
      list_setting({"", "enrol_advertise",
                    "The enrolment endpoints that an invitation names, tried in order. Left out: the hosts of "
                    "advertise with enrol_listen's port."},
                   HANSA_AT(enrol_advertise), endpoint_list_words, is_reachable_endpoint),
      text_setting({"", "http",
                    "The address of the API over TCP, where users need a token. Empty: the API is on the Unix socket "
                    "only. Any address other than loopback needs tls_certificate and tls_key."},
                   HANSA_AT(http), ReasonCode::allows_http_address, is_http_address),
      optional_path_setting(
          {"", "tls_certificate", "The certificate and its chain (PEM). Setting it turns on TLS for the API over TCP."},
          HANSA_AT(tls_certificate)),
      optional_path_setting({"", "tls_key", "The certificate's private key (PEM). Only its owner may read it."},
                            HANSA_AT(tls_key)),
      switch_setting({"", "serve_http_without_tls",
                      "Serve the API without TLS on an address other than loopback. Others on the way can then read "
                      "tokens, scripts and logs: use this only on a network that is encrypted otherwise."},
                     HANSA_AT(serve_http_without_tls)),
      list_setting(
          {"", "http_hosts",
           "The host names under which the web page and /metrics are served without TLS. Numeric addresses always "
           "work. Empty: any name."},
          HANSA_AT(http_hosts), ReasonCode::allows_host_names, is_host_name),
      list_setting({"", "trusted_proxies",
                    "The addresses or ranges of your reverse proxies. Hansa trusts their X-Forwarded-For header, so "
                    "each visitor has a separate limit on sign-ins. A proxy on this machine is always trusted."},
                   HANSA_AT(trusted_proxies), ReasonCode::allows_address_ranges, is_address_range),
      text_setting({"", "apps_domain",
                    "The domain under which browsers reach notebooks and other named ports of jobs. Each port gets its "
                    "own subdomain. Without a domain, users reach ports only with hansa forward."},
                   HANSA_AT(apps_domain), ReasonCode::allows_apps_domain, is_apps_domain),
      word_setting({"", "show_jobs", "Whose jobs users and readers see: their own, or all. Operators see all."},
                   HANSA_AT(show_jobs),
                   std::vector<std::pair<std::string, std::string>>{{"own", "own"}, {"all", "all"}}),
      list_setting(
          {"", "trusted_hosts",
           "The sites that you trust with your users' jobs. A job that runs there may read and change all jobs of its "
           "user. At other sites it reaches only itself, its array and the jobs that it submitted."},
          HANSA_AT(trusted_hosts), ReasonCode::allows_site_names, is_site_or_all),
      list_setting({"", "copy_holders",
                    "The members that should keep this site's copies of job records, payments and bans. While fewer "
                    "than two of them answer, others stand in. Empty: the nearest members by region."},
                   HANSA_AT(copy_holders), ReasonCode::allows_holders, is_site_name),
      switch_setting({"", "tokens_are_local_users",
                      "Treat a token and the local user of the same name as one person, even if the token was not made "
                      "for that user's Unix account."},
                     HANSA_AT(tokens_are_local_users)),
      switch_setting({"", "reruns_pass_limits", "Users may rerun ended jobs beyond their limits in the policy."},
                     HANSA_AT(reruns_pass_limits)),
      path_setting({"", "socket", "The Unix socket on which local users reach the API (HANSA_SOCKET)."},
                   HANSA_AT(socket)),
  };
}

std::vector<Setting> file_settings() {
  return {
      path_setting({"", "state", "The state folder: the journal, the jobs' folders and the chunks of bundles."},
                   HANSA_AT(state)),
      path_setting({"", "identity_key", "The private key that identifies this site. Keep a copy in a safe place."},
                   HANSA_AT(keys.identity)),
      path_setting({"", "transport_key", "The private key of this site's connections to other sites."},
                   HANSA_AT(keys.transport)),
      switch_setting(
          {"", "withhold_secrets",
           "Keep variables such as HF_TOKEN from other sites, unless --export names them. hansa init turns it on."},
          HANSA_AT(withhold_secrets)),
      switch_setting({"", "withhold_credentials",
                      "With withhold_secrets, also keep back passwords in URLs, and files with keys that --workdir or "
                      "--input select, unless the user names them. hansa init turns it on."},
                     HANSA_AT(withhold_credentials)),
      word_setting({"", "travel",
                    "Which jobs may run at other sites: every job that needs no files or programs that only this site "
                    "has, or only the jobs whose users ask for it."},
                   HANSA_AT(travel),
                   std::vector<std::pair<std::string, std::string>>{{"auto", "auto"}, {"on_request", "on_request"}}),
      switch_setting({"", "travel_needs_evidence",
                      "Keep a job that calls a program such as Blender or R at this site, until hansa prepare has "
                      "watched that program or its user has vouched for it. hansa init turns it on."},
                     HANSA_AT(travel_needs_evidence)),
      switch_setting({"", "travel_checks_misses",
                      "Stop a job at another site when it looks for a file that exists here but was not sent, and "
                      "discard the results of that run. hansa init turns it on."},
                     HANSA_AT(travel_checks_misses)),
      switch_setting(
          {"", "keep_guest_environments",
           "Keep the variables of a guest's run in the journal after its end. A site that adopts the jobs of "
           "a lost one can then run an ended job again with them."},
          HANSA_AT(keep_guest_environments)),
      switch_setting(
          {"", "write_back_joins_only_tables",
           "Join the lines that a job and its user both appended only in .csv, .tsv and .jsonl files, and in "
           "files that the script appends to; any other file is a conflict. hansa init turns it on."},
          HANSA_AT(write_back_joins_only_tables)),
      switch_setting({"", "write_back_start_files",
                      "Let jobs at other sites write files that run by themselves, such as .envrc, into submission "
                      "folders. The hooks and harmful settings in a .git folder are refused either way."},
                     HANSA_AT(write_back_start_files)),
      text_setting(
          {"", "mailer",
           "The program that sends mail for --mail-type, called as mail is. Empty: mail or sendmail, if installed."},
          HANSA_AT(mailer), ReasonCode::allows_mailer,
          [](std::string_view text) { return text.empty() || text == "none" || text.starts_with('/'); }),
      path_setting({"", "api_token", "The file with the operator's token for the API over TCP."}, HANSA_AT(api_token)),
      path_setting({"", "tokens", "The file of users' tokens, hashed; 'hansa token create' adds one."},
                   HANSA_AT(tokens)),
      path_setting({"", "audit", "The folder of the audit log, which 'hansa audit verify' checks."}, HANSA_AT(audit)),
      path_setting({"", "policy",
                    "The policy file: rules for guests, prices, and which jobs may leave. hansa reload takes it up. "
                    "An empty file accepts every guest. If the file goes missing, the site keeps its last rules."},
                   HANSA_AT(policy)),
  };
}

Setting backend_kind_setting() {
  std::string meaning = "What runs jobs here.";
  std::vector<std::pair<std::string, std::string>> words;
  for (const auto& kind : backend_kinds()) {
    meaning.append(" ").append(kind.name).append(": ").append(kind.summary).append(".");
    words.emplace_back(kind.name, kind.name);
  }
  return word_setting({"backend", "kind", meaning.c_str()}, HANSA_AT(backend.kind), words);
}

// Those that every backend has.
std::vector<Setting> backend_settings() {
  return {
      backend_kind_setting(),
      text_setting({"backend", "run_as",
                    "The user that runs jobs when root starts the daemon. Empty: this site's own users run as "
                    "themselves, all others as guest_user."},
                   HANSA_AT(backend.run_as), ReasonCode::allows_user_or_empty,
                   [](std::string_view text) { return is_user(text) && text != "root"; }),
      text_setting({"backend", "guest_user",
                    "With an empty run_as: the user that runs the jobs of other sites, of root, and of tokens without "
                    "an account."},
                   HANSA_AT(backend.guest_user), ReasonCode::allows_user,
                   [](std::string_view text) { return is_user(text) && !text.empty() && text != "root"; }),
      duration_setting<Seconds>({"backend", "grace_s",
                                 "The time between SIGTERM and SIGKILL when a job is stopped. A longer time lets jobs "
                                 "save more and delays cancelling."},
                                HANSA_AT(backend.grace), Seconds(0), Seconds(3600)),
      text_setting(
          {"backend", "shim", "The wrapper program that supervises a run. Empty: hansa-shim in the daemon's folder."},
          HANSA_AT(backend.shim), ReasonCode::allows_absolute_path,
          [](std::string_view text) { return text.empty() || text.starts_with('/'); }),
      size_setting({"backend", "run_disk_bytes_max",
                    "The most disk space for the files of one run, with its temporary files and its log; 0: no limit. "
                    "The daemon measures it every few seconds and ends a run that uses more."},
                   HANSA_AT(backend.run_disk_bytes_max), 0, 1ull << 50),
      size_setting({"backend", "guest_disk_bytes_max",
                    "The most disk space that one guest may use beyond its inputs, if sandbox_guests is on. With 0, "
                    "run_disk_bytes_max applies. If that is 0 too, each guest gets a share of the free space."},
                   HANSA_AT(backend.guest_disk_bytes_max), 0, 1ull << 43),
      optional_path_setting(
          {"backend", "environment",
           "A file that bash reads before each job, as the job's user. The job finds what it exports: "
           "paths, the function module."},
          HANSA_AT(backend.environment)),
      switch_setting({"backend", "trial_job",
                      "Run a small test job when the daemon starts, and again after a job could not start. The site "
                      "takes no jobs while this test fails."},
                     HANSA_AT(backend.trial_job)),
      list_setting({"backend", "module_paths",
                    "The folders of this site's module files. hansa init takes them from MODULEPATH."},
                   HANSA_AT(backend.module_paths), ReasonCode::allows_absolute_paths,
                   [](std::string_view text) { return text.starts_with('/'); }),
      switch_setting({"backend", "offer_modules",
                      "Show these modules and their software to guests, read-only, and announce those that a guest can "
                      "load. hansa init writes false if it finds modules."},
                     HANSA_AT(backend.offer_modules)),
      optional_path_setting({"backend", "module_home",
                             "The folder of Lmod or Environment Modules that holds init/bash. hansa init takes it from "
                             "MODULESHOME; empty: the one in /usr/share."},
                            HANSA_AT(backend.module_home)),
      list_setting({"backend", "module_aliases",
                    "Names that scripts use, each with the module of this site that stands for it."},
                   HANSA_AT(backend.module_aliases),
                   {ReasonCode::allows_list, {{"example", R"(["python/3.11=Python/3.11.4"])"}}},
                   [](std::string_view text) {
                     const auto equals = text.find('=');
                     return equals != text.npos && is_module_name(text.substr(0, equals)) &&
                            is_module_name(text.substr(equals + 1));
                   }),
      list_setting({"backend", "modules_kept",
                    "Modules that hansa system publish and hansa prepare must not send to other sites, such as "
                    "licensed software. A * stands for any text."},
                   HANSA_AT(backend.modules_kept), {ReasonCode::allows_list, {{"example", R"(["matlab", "vasp/6*"])"}}},
                   [](std::string_view text) {
                     std::string name(text);
                     std::ranges::replace(name, '*', 'x');
                     return is_module_name(name);
                   }),
  };
}

}  // namespace

std::string_view to_word(LogLevel level) {
  switch (level) {
    case LogLevel::trace:
      return "trace";
    case LogLevel::debug:
      return "debug";
    case LogLevel::info:
      return "info";
    case LogLevel::warn:
      return "warn";
    case LogLevel::error:
      return "error";
  }
  return "info";
}

std::vector<Setting> site_settings() {
  std::vector<Setting> settings{
      site_name_setting(),
      text_setting(
          {"", "region", "This site's location, from the largest region to the smallest. Users can ask for a region."},
          HANSA_AT(region), ReasonCode::allows_region, is_region_or_empty),
      region_titles_setting(),
      text_setting({"", "title", "What the web page shows beside this site's name, in any language."}, HANSA_AT(title),
                   ReasonCode::allows_title, is_title),
      text_setting(
          {"", "contact", "How other sites reach this site's operator, such as a phone number or a mail address."},
          HANSA_AT(contact), ReasonCode::allows_title, is_title),
      list_setting({"", "labels", "What jobs can ask for with --label: software, versions, properties."},
                   HANSA_AT(labels), ReasonCode::allows_labels, is_label),
  };
  const auto log_level =
      word_setting({"", "log_level", "The log level; hansa reload takes it up."}, HANSA_AT(log_level), log_levels());
  const std::vector<std::pair<std::string, LogFormat>> formats{{"text", LogFormat::text}, {"json", LogFormat::json}};
  const auto log_format = word_setting({"", "log_format",
                                        "text: event=name key=value. json: an object a line, with the same names. "
                                        "hansa reload takes it up."},
                                       HANSA_AT(log_format), formats);
  for (auto part : {address_settings(), file_settings(), std::vector{log_level, log_format}, backend_settings()}) {
    settings.insert(settings.end(), part.begin(), part.end());
  }
  for (auto& setting : settings) {
    for (const auto* key : {"site", "listen", "bulk_listen", "advertise", "bulk_advertise"}) {
      if (setting.name() == key) setting.always_written = true;
    }
  }
  return settings;
}

}  // namespace hansa
