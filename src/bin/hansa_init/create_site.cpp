// hansa init: turns the options, and what this machine and shell show, into a new site.
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_needs/module_tree.hpp"
#include "src/api/job_options/args.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/text/split.hpp"
#include "src/bin/hansa_init/commands.hpp"
#include "src/clients/command/http/outgoing_text.hpp"
#include "src/clients/command/shared/init_options.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/site/config/advice.hpp"
#include "src/site/config/init.hpp"
#include "src/site/config/own_addresses.hpp"
#include "src/site/config/policy_file.hpp"
#include "src/site/config/site_config.hpp"
#include "src/site/config/time_zone.hpp"

namespace hansa {
namespace {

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
  for (const auto& file : split(args.last("kubeconfig").value_or(""), ':')) {  // a list with colons, as in KUBECONFIG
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
  // Only a warning: the folder may be meant for another machine, or the address may come later.
  for (const auto& error : addresses_not_own(*config))
    client::complain(tr("warning: {}", to_local_text(reason_of(error))));
  const auto rules = load_policy(config->policy);
  if (const auto unpriced = rules ? warning_of_unpriced_pools(*config, *rules) : Reason(); !unpriced.empty())
    client::complain(tr("warning: {}", to_local_text(unpriced)));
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

// Billing months use one fixed UTC offset, so that summer time moves no month's end. Returns a text for the operator.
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

// The software of a Kubernetes site lies in images, which travel anyway.
std::string advice_to_publish(const InitOptions& options) {
  if (options.backend == "kubernetes") return {};
  return tr("then:       hansa system publish    (lets its jobs take its software to other sites)\n");
}

}  // namespace

int create_site(const std::vector<std::string>& arguments) {
  const auto args = client::parse_args(client::init_options, arguments, client::Words::anywhere);
  if (!args) return fail(args.error());
  if (args->has("json")) client::begin_json_report();
  const std::size_t folders = args->has("system") ? 0 : 1;
  if (args->words.size() != folders) return fail(usage_error(tr("name one folder; see hansa init --help")));
  for (const auto& [name, value] : args->given) {  // the values go into TOML, which must be UTF-8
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
    client::print(advice_to_publish(options));
    return 0;
  }
  client::print(
      tr("{} is ready in {}\nstart it:   hansad --config {}/hansad.toml\nuse it:     HANSA_SOCKET={}/hansa.sock hansa "
         "sites\n",
         options.site, options.folder, options.folder, options.folder));
  client::print(advice_to_publish(options));
  return 0;
}

}  // namespace hansa
