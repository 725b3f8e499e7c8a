// hansa-init: what `hansa init`, `hansa backup` and others start. Apart from hansa, so that a submission doesn't pay
// for reading configuration.
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <vector>

#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/bills/bill_file.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_needs/module_tree.hpp"
#include "src/api/job_options/args.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/helper_path.hpp"
#include "src/base/os/standard_output.hpp"
#include "src/bin/hansa_init/city_commands.hpp"
#include "src/clients/command/http/outgoing_text.hpp"
#include "src/clients/command/http/problem.hpp"
#include "src/clients/command/shared/init_options.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/text/language.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/site/audit/audit_verify.hpp"
#include "src/site/backup/backup_folder.hpp"
#include "src/site/config/advice.hpp"
#include "src/site/config/init.hpp"
#include "src/site/config/known_names.hpp"
#include "src/site/config/policy_advice.hpp"
#include "src/site/config/policy_file.hpp"
#include "src/site/config/policy_verdict.hpp"
#include "src/site/config/site_config.hpp"
#include "src/site/config/time_zone.hpp"

namespace {

using namespace hansa;

std::vector<std::string> all(const client::Args& args, std::string_view name) {
  std::vector<std::string> values;
  for (const auto& [option, value] : args.given) {
    if (option == name) values.push_back(value);
  }
  return values;
}

std::map<std::string, std::string> kubernetes_keys_from(const client::Args& args) {
  std::map<std::string, std::string> keys;
  for (const std::string name : {"context", "namespace", "registry"}) {
    if (const auto value = args.last(name)) keys["kubernetes." + name] = *value;
  }
  if (const auto image = args.last("default-image")) keys["kubernetes.default_images"] = "*=" + *image;
  std::istringstream files(args.last("kubeconfig").value_or(""));
  for (std::string file; std::getline(files, file, ':');) {  // as in KUBECONFIG
    if (file.empty()) continue;
    auto& list = keys["kubernetes.kubeconfig"];
    list += (list.empty() ? "" : ":") + std::filesystem::absolute(file).lexically_normal().string();
  }
  return keys;
}

InitOptions options_from(const client::Args& args) {
  const auto last = [&](std::string_view name) { return args.last(name).value_or(""); };
  return {.folder = args.has("system") ? system_config_folder : args.words.front(),
          .is_system = args.has("system"),
          .site = last("site"),
          .title = last("title"),
          .currency = last("currency"),
          .legal_name = last("legal-name"),
          .region = last("region"),
          .listen = last("listen"),
          .bulk_listen = last("bulk-listen"),
          .advertise = all(args, "advertise"),
          .bulk_advertise = all(args, "bulk-advertise"),
          .http = last("http"),
          .backend = last("backend"),
          .run_as = last("run-as"),
          .backend_keys = kubernetes_keys_from(args),
          .labels = all(args, "label"),
          .pools = all(args, "pool"),
          .pretends = args.has("pretend"),
          .peers = all(args, "peer")};
}

// Another user may run the check, so the owner of the journal tells which user runs the daemon.
uid_t user_of_daemon(const SiteConfig& config) {
  struct stat journal {};
  return ::stat((config.state + "/journal.db").c_str(), &journal) == 0 ? journal.st_uid : ::geteuid();
}

// Sets `whose` to the end of a sentence that says how far the policy was held against a site.
Result<JudgedPolicy> judge_policy_file(const std::string& path, std::string& whose) {
  auto text = read_policy_text(path);
  auto rules = text ? parse_policy(*text, path) : text.error();
  if (!rules) return rules.error();
  const auto beside = (std::filesystem::path(path).parent_path() / "hansad.toml").string();
  whose = tr("; its pool names were not checked, because there is no hansad.toml beside it");
  if (!std::filesystem::exists(beside)) return JudgedPolicy{.rules = *rules, .warnings = misplaced_policy_keys(*rules)};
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
  if (!policy) {
    std::fprintf(stderr, "hansa: %s\n", policy.error().text.c_str());
    return client::exit_code_of(policy.error().kind);
  }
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

struct Book {
  std::string folder;
  SiteName site;
  IdentityKey key;
};

// A site's folder tells whose book it is and which key signs it; a book alone comes with both.
Result<Book> find_book(const std::vector<std::string>& words) {
  if (words.size() == 3) {
    const auto key = parse_key<IdentityKey>(words[2]);
    if (!key) return key.error();
    return Book{words[0], {words[1]}, *key};
  }
  const auto config = load_config(words[0] + "/hansad.toml");
  if (!config) return config.error();
  const auto keys = load_keys(config->keys);
  if (!keys) return keys.error();
  return Book{config->audit, config->site, keys->identity};
}

int verify_audit(const std::vector<std::string>& words) {
  const auto book = find_book(words);
  const auto verified =
      book ? audit::verify_book(book->folder, book->site, book->key) : Result<audit::Verified>(book.error());
  if (!verified) {
    std::fprintf(stderr, "hansa: %s\n", verified.error().text.c_str());
    return client::exit_code_of(verified.error().kind);
  }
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

int fail(const Error& error) {
  std::fprintf(stderr, "hansa: %s\n", error.text.c_str());
  return client::exit_code_of(error.kind);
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

int act_as_city(std::span<const std::string> words) {
  const auto done = run_city_command(words);
  return done ? 0 : fail({done.error().kind, client::harmless(done.error().text)});
}

// No folder: that of the hansad service.
std::string config_in(const std::string& folder) {
  return (folder.empty() ? system_config_folder : folder) + "/hansad.toml";
}

// Becomes `hansa reload` again, now with the socket that the site's configuration names.
int reload_site_in(const std::string& folder, const std::string& option) {
  const auto config = load_config(config_in(folder));
  if (!config) return fail(config.error());
  ::setenv("HANSA_SOCKET", config->socket.c_str(), 1);
  ::unsetenv("HANSA_URL");
  const auto hansa = helper_path("hansa");
  ::execl(hansa.c_str(), "hansa", "reload", option.c_str(), nullptr);
  return fail(
      internal_error(tr("can't start {} ({}): install it in the folder of hansa", hansa, std::strerror(errno))));
}

WallTime wall_now() {
  return {std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1)};
}

int tell_of_backup(const Result<BackedUp>& done) {
  if (!done) return fail(done.error());
  client::print(tr("{} is backed up in {} ({} bytes). The file holds the site's keys: keep it as safe as them\n",
                   done->site, done->file, std::to_string(done->bytes)));
  client::report_json({{"site", done->site}, {"file", done->file}, {"bytes", done->bytes}});
  return 0;
}

void print_states(const std::string& heading, Restores restores, const BackupParts& parts) {
  client::print(heading + list_states(restores, parts, client::language_of_terminal()));
}

int try_backup(const std::string& path, const std::string& folder) {
  const auto file = find_backup(path, config_in(folder));
  const auto done = file ? verify_backup(*file) : file.error();
  if (!done) return fail(done.error());
  client::print(tr("{} can be restored: {} as of {}, with {} jobs and {} chunks of files\n", *file, done->site,
                   format_utc_seconds(done->made), std::to_string(done->jobs), std::to_string(done->chunks)));
  client::report_json({{"valid", true},
                       {"site", done->site},
                       {"file", *file},
                       {"made", format_utc(done->made)},
                       {"jobs", done->jobs},
                       {"chunks", done->chunks}});
  print_states(tr("\nThe backup leaves out:\n"), Restores::nothing, done->parts);
  return 0;
}

int restore(const std::string& path, const std::string& folder) {
  const auto file = find_backup(path, config_in(folder));
  const auto done = file ? restore_site(*file, folder) : file.error();
  if (!done) return fail(done.error());
  const auto start = done->folder == system_config_folder ? "systemctl start hansad"
                                                          : "hansad --config " + done->folder + "/hansad.toml";
  client::print(
      tr("{} is restored in {}\nStop the original for good before you start this one.\nstart it:   {}\nIts pending "
         "jobs wait until all sites have said that they did not run since the backup.\n",
         done->site, done->folder, start));
  print_states(tr("\nThese are as of the backup. Repeat what was changed since:\n"), Restores::from_backup,
               done->parts);
  print_states(tr("\nThese return from peers, about half a minute after the start:\n"), Restores::from_peers,
               done->parts);
  client::print(
      tr("A change that no peer had received does not return. That holds for all of them at a site without peers, and "
         "from the ban of your last peer on. Repeat those changes.\n"));
  print_states(tr("\nThe backup leaves out:\n"), Restores::nothing, done->parts);
  client::report_json({{"site", done->site}, {"folder", done->folder}, {"complete", done->complete.ok()}});
  return done->complete ? 0 : fail(done->complete.error());
}

int accept_moved(const std::string& folder) {
  if (auto done = accept_moved_site(folder); !done) return fail(done.error());
  client::print(tr("the state of {}/hansad.toml counts as moved, not copied: start the daemon\n", folder));
  client::report_json({{"folder", folder}});
  return 0;
}

int allow_takeover(const std::string& folder) {
  if (auto done = release_held_site(folder); !done) return fail(done.error());
  client::print(
      tr("the site in {} may now replace its original: stop the original for good, then start the daemon\n", folder));
  client::report_json({{"folder", folder}});
  return 0;
}

void tell_of_machine(const InitOptions& options) {
  const auto config = load_config(options.folder + "/hansad.toml");
  if (!config) return;
  for (const auto& pool : options.pools.empty() ? config->pools : std::vector<Pool>()) {
    if (!pool.has_accelerators()) continue;
    client::print(tr("found {} x {}, now the pool {}: check its model, and set its tflops and price, in hansad.toml\n",
                     std::to_string(pool.per_node.accelerators), pool.model, pool.name));
  }
  for (const auto& text : machine_warnings(*config))
    std::fprintf(stderr, "hansa: warning: %s\n", client::harmless(text).c_str());
}

bool clocks_change_within_a_year(std::time_t now, long offset_s) {
  constexpr std::time_t day_s = 86'400;
  for (auto at = now; at < now + 366 * day_s; at += day_s) {
    std::tm local{};
    localtime_r(&at, &local);
    if (local.tm_gmtoff != offset_s) return true;
  }
  return false;
}

// Months keep one offset, so that no month's end moves. Returns what to tell the operator.
std::string take_time_zone(InitOptions& options) {
  const auto now = std::time(nullptr);
  std::tm local{};
  localtime_r(&now, &local);
  options.utc_offset_minutes = static_cast<std::int32_t>(local.tm_gmtoff / 60);
  char text[16];
  const std::string offset(text, std::strftime(text, sizeof text, "%z", &local));
  const bool clocks_change = clocks_change_within_a_year(now, local.tm_gmtoff);
  if (clocks_change) options.time_zone = time_zone_of_machine();
  if (!options.time_zone.empty())
    return tr(
        "the policy's hours follow {}, and months keep UTC{}: see time_zone in policy.toml and utc_offset in "
        "hansad.toml\n",
        options.time_zone, offset);
  std::string told;
  if (options.utc_offset_minutes != 0 || !options.currency.empty())
    told =
        tr("prices by hour and months follow this machine's time zone, UTC{}: see utc_offset in hansad.toml\n", offset);
  if (clocks_change)
    told += tr("this machine has summer time, but its zone has no known name: set time_zone in policy.toml\n");
  return told;
}

// Returns how many there are.
std::size_t find_modules_of_shell(InitOptions& options) {
  for (const auto& folder : split_at_any(from_environment("MODULEPATH"), ":")) {
    if (folder.starts_with('/') && is_utf8(folder) && !client::list_modules({folder}).empty())
      options.module_paths.push_back(client::plain_path(folder));
  }
  const auto home = from_environment("MODULESHOME");
  if (home.starts_with('/') && is_utf8(home) && client::path_exists(home + "/init/bash"))
    options.module_home = client::plain_path(home);
  return client::list_modules(options.module_paths).size();
}

int run(const std::vector<std::string>& arguments) {
  if (!arguments.empty() && arguments[0] == "--json") {
    client::begin_json_report();
    return run({arguments.begin() + 1, arguments.end()});
  }
  if (arguments.size() == 2 && arguments[0] == "--check-policy") return check_policy_file(arguments[1]);
  if (arguments.size() > 1 && arguments[0] == "--verify-audit") {
    return verify_audit({arguments.begin() + 1, arguments.end()});
  }
  if (arguments.size() > 1 && arguments[0] == "--verify-bill")
    return verify_bill(arguments[1], {arguments.begin() + 2, arguments.end()});
  if (arguments.size() > 1 && arguments[0] == "--voucher") return act_as_city(std::span(arguments).subspan(1));
  if (arguments.size() == 3 && arguments[0] == "--back-up")
    return tell_of_backup(back_up_site(config_in(arguments[2]), arguments[1], wall_now()));
  if (arguments.size() == 2 && arguments[0] == "--back-up-now")
    return tell_of_backup(add_backup(config_in(arguments[1]), "", wall_now()));
  if (arguments.size() == 3 && arguments[0] == "--add-backup")
    return tell_of_backup(add_backup(arguments[1], arguments[2], wall_now()));
  if (arguments.size() == 3 && arguments[0] == "--verify-backup") return try_backup(arguments[1], arguments[2]);
  if (arguments.size() == 3 && arguments[0] == "--restore") return restore(arguments[1], arguments[2]);
  if (arguments.size() == 3 && arguments[0] == "--reload") return reload_site_in(arguments[1], arguments[2]);
  if (arguments.size() == 2 && arguments[0] == "--moved") return accept_moved(arguments[1]);
  if (arguments.size() == 2 && arguments[0] == "--take-over") return allow_takeover(arguments[1]);
  const auto args = client::parse_args(client::init_options, arguments, client::Words::anywhere);
  if (!args) return fail(args.error());
  if (args->has("json")) client::begin_json_report();
  const std::size_t folders = args->has("system") ? 0 : 1;
  if (args->words.size() != folders) return fail(usage_error(tr("name one folder; see hansa init --help")));
  for (const auto& [name, value] : args->given) {  // the configuration is TOML, and so UTF-8
    if (auto sound = client::check_text(value, &*args); !sound) return fail(sound.error());
  }
  auto options = options_from(*args);
  const auto modules = find_modules_of_shell(options);
  const auto about_time = take_time_zone(options);
  if (auto made = init_site(options); !made) return fail(made.error());
  client::report_json({{"site", options.site}, {"folder", options.folder}, {"config", config_in(options.folder)}});
  tell_of_machine(options);
  client::print(about_time);
  if (modules > 0) {
    client::print(
        tr("modules found in MODULEPATH: {}; to offer them to guests, set offer_modules = true in hansad.toml\n",
           std::to_string(modules)));
  }
  if (options.is_system) {
    client::print(tr("{} is ready in {}\nstart it:   systemctl start hansad\nuse it:     hansa sites\n", options.site,
                     options.folder));
    return 0;
  }
  client::print(
      tr("{} is ready in {}\nstart it:   hansad --config {}/hansad.toml\nuse it:     HANSA_SOCKET={}/hansa.sock hansa "
         "sites\n",
         options.site, options.folder, options.folder, options.folder));
  return 0;
}

}  // namespace

int main(int count, char** words) {
  client::set_language(client::language_of_terminal());
  try {
    const int code = run({words + 1, words + count});
    client::end_json_report();
    return exit_code_after_output("hansa", code);
  } catch (const std::exception& failure) {
    return fail(internal_error(tr("unexpected error: {}", failure.what())));
  }
}
