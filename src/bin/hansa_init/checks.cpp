// hansa policy check, hansa audit verify and hansa bill verify.
#include <sys/stat.h>
#include <unistd.h>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "src/api/bills/bill_file.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/bin/hansa_init/commands.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/text/language.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/site/audit/audit_verify.hpp"
#include "src/site/config/known_names.hpp"
#include "src/site/config/policy_advice.hpp"
#include "src/site/config/policy_file.hpp"
#include "src/site/config/policy_verdict.hpp"

namespace hansa {

// Another user may run the check, so the owner of the journal tells which user runs the daemon.
static uid_t user_of_daemon(const SiteConfig& config) {
  struct stat journal {};
  return ::stat((config.state + "/journal.db").c_str(), &journal) == 0 ? journal.st_uid : ::geteuid();
}

// Sets `whose` to a clause for the verdict, which says whether the policy was checked against a site's pools.
static Result<JudgedPolicy> judge_policy_file(const std::string& path, std::string& whose) {
  auto text = read_policy_text(path);
  auto rules = text ? parse_policy(*text, path) : text.error();
  if (!rules) return rules.error();
  const auto beside = (std::filesystem::path(path).parent_path() / "hansad.toml").string();
  whose = tr("; its pool names were not checked, because there is no hansad.toml beside it");
  if (!std::filesystem::exists(beside)) {
    auto warnings = misplaced_policy_keys(*rules);
    for (auto& futile : futile_ranges_in(*rules)) warnings.push_back(std::move(futile));
    return JudgedPolicy{.rules = *rules, .warnings = std::move(warnings)};
  }
  const auto config = load_config(beside);
  if (!config) return config.error();
  const auto pools_from = config->backend.traits().pools_from;
  whose = pools_from.empty() || !known_names_of(*config).pools.empty()
              ? tr(", and fits {}", config->site.value)
              : tr("; its pool names were not checked, because {} defines the pools", pools_from);
  return judge_policy(std::move(*text), path, *config, user_of_daemon(*config));
}

int check_policy_file(const std::string& path) {
  std::string whose;
  const auto policy = judge_policy_file(path, whose);
  if (!policy) return fail(policy.error());
  std::vector<std::string> warnings;
  for (const auto& warning : policy->warnings) {
    client::complain(tr("warning: {}", to_text(warning, client::language_of_terminal())));
    warnings.push_back(to_text(warning));
  }
  client::report_json({{"valid", true}, {"warnings", warnings}});
  client::print(tr("{} is valid: {} rules for guests, {} for jobs that leave{}", path,
                   std::to_string(policy->rules.guests.size()), std::to_string(policy->rules.send.size()), whose) +
                "\n");
  return 0;
}

struct AuditFolder {
  std::string folder;
  SiteName site;
  IdentityKey key;
};

// `words` is either a site's folder, or an audit log's folder followed by the site's name and its public key.
static Result<AuditFolder> find_audit_folder(const std::vector<std::string>& words) {
  if (words.size() == 3) {
    const auto key = parse_key<IdentityKey>(words[2]);
    if (!key) return key.error();
    return AuditFolder{words[0], {words[1]}, *key};
  }
  const auto config = load_config(words[0] + "/hansad.toml");
  if (!config) return config.error();
  const auto keys = load_keys(config->keys);
  if (!keys) return keys.error();
  return AuditFolder{config->audit, config->site, keys->identity};
}

int verify_audit(const std::vector<std::string>& words) {
  const auto book = find_audit_folder(words);
  const auto verified =
      book ? audit::verify_book(book->folder, book->site, book->key) : Result<audit::Verified>(book.error());
  if (!verified) return fail(verified.error());
  client::print(tr("the audit log of {} is valid: {} lines from line {} on, {} seals", book->site.value,
                   std::to_string(verified->lines), std::to_string(verified->first), std::to_string(verified->seals)));
  if (verified->unsealed > 0) client::print(tr("; the last {} are not sealed yet", std::to_string(verified->unsealed)));
  if (verified->first > 1)
    client::print(tr("; lines 1 to {} are not in this folder", std::to_string(verified->first - 1)));
  client::print("\n");
  client::report_json({{"valid", true},
                       {"site", book->site.value},
                       {"first_line", verified->first},
                       {"lines", verified->lines},
                       {"seals", verified->seals},
                       {"unsealed", verified->unsealed}});
  return 0;
}

int verify_bill(const std::string& path, const std::vector<std::string>& keys) {
  std::ifstream file(path == "-" ? "/dev/stdin" : path, std::ios::binary);
  if (!file || std::filesystem::is_directory(path))
    return fail(not_found(tr("can't read {}: name a file that hansa bill export wrote", path)));
  const auto verdict = billing::verify_bill(file, keys);
  if (!verdict) return fail({verdict.error().kind, client::harmless(verdict.error().text)});
  for (const auto& line : verdict->lines) client::print(client::harmless(line) + "\n");
  client::report_json(verdict->facts);
  return 0;
}

}  // namespace hansa
