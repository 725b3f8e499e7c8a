// hansa check: runs the probe in each pool of this site, and tells the daemon how each has done.
#include <algorithm>
#include <filesystem>

#include "messages/cards.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/clients/command/check/pool_check.hpp"
#include "src/clients/command/files/image.hpp"
#include "src/clients/command/http/problem.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

constexpr const char* verdict_words[] = {N_("passed"), N_("failed"), N_("skipped")};

Result<nlohmann::json> record_of_this_site(Daemon& daemon) {
  const auto me = read_json(daemon, "/v1/me");
  const auto sites = me ? read_json(daemon, "/v1/sites") : me;
  if (!sites) return sites.error();
  for (const auto& site : list_of(*sites, "sites")) {
    if (text_of(site, "site") == text_of(*me, "site")) return site;
  }
  return internal_error(tr("the daemon does not list its own site yet: try again"));
}

// An image file needs an absolute path, because the check changes its current folder.
std::string with_absolute_path(const std::string& image) {
  for (const std::string transport : {"oci-archive:", "docker-archive:"}) {
    if (image.starts_with(transport))
      return transport + std::filesystem::absolute(image.substr(transport.size())).string();
  }
  std::error_code error;
  return std::filesystem::is_regular_file(image, error) ? std::filesystem::absolute(image).string() : image;
}

Result<CheckSettings> settings_of(Context& context, const Args& args, const nlohmann::json& site) {
  const auto cards = read_json(context.daemon, "/v1/accelerators");  // also refuses all but operators
  if (!cards && cards.error().kind == ErrorKind::not_found)
    return refusal(tr("this site's daemon is too old for hansa check: upgrade it"));
  if (!cards) return cards.error();
  const auto patience_s = parse_time(args.last("wait").value_or("2m"));
  if (!patience_s) return patience_s.error();
  return CheckSettings{.site = text_of(site, "site"),
                       .image = with_absolute_path(args.last("image").value_or("")),
                       .patience = std::chrono::seconds(*patience_s),
                       .cards = list_of(*cards, "accelerators")};
}

void print_step(const CheckStep& step) {
  const auto& result = step.result;
  const auto job = result.job.empty() || result.verdict == ProbeResult::passed ? "" : " (" + result.job + ")";
  print("  " + tr("{}: {}", tr(step.title), tr(verdict_words[result.verdict])) + job + "\n");
  for (const auto& line : {result.text, step.remedy}) {
    if (!line.empty()) print("    " + harmless(line) + "\n");
  }
  flush_output();
}

nlohmann::ordered_json step_report(const CheckStep& step) {
  const auto& result = step.result;
  return {{"step", step.name},    {"result", verdict_words[result.verdict]},
          {"job", result.job},    {"where", result.where},
          {"cards", result.ids},  {"call", result.call},
          {"code", result.code},  {"text", result.text},
          {"remedy", step.remedy}};
}

// A pool that was too busy for a step has neither passed nor failed.
Result<nlohmann::ordered_json> check_pool(Context& context, const CheckSettings& settings, ProbeFiles& files,
                                          const Interruptions& interruptions, const nlohmann::json& pool,
                                          bool is_quiet) {
  const auto name = text_of(pool, "pool");
  if (!is_quiet) print(tr("pool {}\n", name));
  auto steps = nlohmann::ordered_json::array();
  bool has_failed = false, has_waited = false;
  PoolCheck(context, settings, files, interruptions, pool).run([&](const CheckStep& step) {
    has_failed = has_failed || step.result.verdict == ProbeResult::failed;
    has_waited = has_waited || step.result.call == "wait";
    steps.push_back(step_report(step));
    if (!is_quiet) print_step(step);
  });
  if (interruptions.has_come()) return internal_error(tr("The check is not complete.\n"));
  if (has_failed || !has_waited) {
    const auto noted = context.daemon.ask(
        {.method = "PUT", .target = "/v1/checks/" + escape(name) + "?passed=" + (has_failed ? "false" : "true")});
    if (!noted) return noted.error();
  }
  return nlohmann::ordered_json{{"pool", name},
                                {"result", has_failed   ? "failed"
                                           : has_waited ? "incomplete"
                                                        : "passed"},
                                {"steps", steps},
                                {"offer", pool}};
}

}  // namespace

Outcome run_check(Context& context, const Args& args) {
  const auto site = record_of_this_site(context.daemon);
  const auto settings = site ? settings_of(context, args, *site) : site.error();
  if (!settings) return settings.error();
  const auto pools = list_of(*site, "pools");
  for (const auto& name : args.words) {
    if (std::none_of(pools.begin(), pools.end(), [&](const auto& pool) { return text_of(pool, "pool") == name; }))
      return usage_error({ReasonCode::check_names_no_pool, {{"pool", name}}});
  }
  // Upload the image first, so that a mistake in its name is not reported as a pool's failure.
  if (nlohmann::ordered_json job{{"image", settings->image}}; !settings->image.empty()) {
    if (auto sent = send_images(context.daemon, job, false); !sent) return sent.error();
  }
  const Interruptions interruptions;
  ProbeFiles files;
  if (auto entered = files.enter(); !entered) return entered.error();
  auto reports = nlohmann::ordered_json::array();
  for (const auto& pool : pools) {
    if (!args.words.empty() && std::ranges::count(args.words, text_of(pool, "pool")) == 0) continue;
    const auto report = check_pool(context, *settings, files, interruptions, pool, args.has("json"));
    if (!report) return report.error();
    reports.push_back(*report);
  }
  const auto any_has = [&](const char* result) {
    return std::any_of(reports.begin(), reports.end(), [&](const auto& each) { return each["result"] == result; });
  };
  if (args.has("json")) {
    print(nlohmann::ordered_json{{"site", settings->site},
                                 {"version", HANSA_VERSION},
                                 {"labels", list_of(*site, "labels")},
                                 {"accelerators", settings->cards},
                                 {"pools", reports}}
              .dump(2, ' ', false, nlohmann::json::error_handler_t::replace) +
          "\n");
  } else {
    print(any_has("failed")
              ? tr("The check has failed. hansa check --json gives a report that you can attach to a bug.\n")
          : any_has("incomplete") ? tr("The check is not complete.\n")
                                  : tr("The check has passed.\n"));
  }
  return any_has("failed") ? 1 : any_has("incomplete") ? exit_code_of(ErrorKind::overloaded) : 0;
}

}  // namespace hansa::client
