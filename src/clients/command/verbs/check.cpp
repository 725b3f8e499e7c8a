// site check: one line that says where the way to another site fails, link by link.
//
// The daemon judges name, route, key, protocol, certificate and clock; a bid, a one-second job and a file there and
// back are then tried by the same means that users have.
#include <stdlib.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>

#include "hansa/types/old_sentences.hpp"
#include "hansa/types/translation.hpp"
#include "messages/notes.hpp"
#include "src/clients/command/files/bundle.hpp"
#include "src/clients/command/files/results.hpp"
#include "src/clients/command/files/submit_files.hpp"
#include "src/clients/command/submit/published_software.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

using Json = nlohmann::ordered_json;

// A folder of its own that is gone afterwards.
class Scratch {
 public:
  Scratch() {
    std::string pattern = (std::filesystem::temp_directory_path() / "hansa-check-XXXXXX").string();
    if (mkdtemp(pattern.data())) path_ = pattern;
  }
  ~Scratch() {
    std::error_code ignored;
    if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
  }
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

int say(const std::string& site, const std::string& text, bool well) {
  print(site + ": " + text + "\n");
  report_json({{"site", site}, {"well", well}});
  return well ? 0 : 1;
}

// A centre neither sends nor runs a job of its own.
bool is_either_a_centre(const Json& sites, const std::string& site) {
  return std::ranges::any_of(list_of(sites, "sites"), [&](const Json& each) {
    return flag_of(each, "is_centre") && (flag_of(each, "self") || text_of(each, "site") == site);
  });
}

// A job without accelerators runs in a pool with them only if it names the pool. Many sites have no other.
Json pools_to_name(const Json& sites, const std::string& site) {
  auto names = Json::array();
  for (const auto& each : list_of(sites, "sites")) {
    if (text_of(each, "site") != site) continue;
    for (const auto& pool : list_of(each, "pools")) {
      if (number_of(pool, "accelerators_per_node") == 0) return Json::array();
      names.push_back(text_of(pool, "pool"));
    }
  }
  return names;
}

Json canary(const std::string& site, const Json& pools) {
  return {{"name", "canary"},
          {"script", "#!/bin/sh\nsleep 1\ncat question > answer\n"},
          {"resources", {{"nodes", 1}, {"cores_per_node", 1}, {"time_limit_s", 60}, {"pools", pools}}},
          {"placement", {{"sites", Json::array({site})}}},
          {"outputs", {"answer"}}};
}

// What the site answers when it is asked for an offer; empty when it makes one.
Result<std::string> no_bid(Daemon& daemon, const std::string& site, const Json& job) {
  const auto reply = daemon.ask({.method = "POST", .target = "/v1/jobs?test_only=1", .json = &job});
  if (!reply) return reply.error();
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  for (const auto& line : list_of(*answer, "quotes")) {
    if (text_of(line, "site") != site) continue;
    return flag_of(line, "offers") ? std::string() : text_of(line, "reason");
  }
  return tr("it was not asked, or did not answer in time");
}

Result<std::string> submit_canary(Daemon& daemon, Json job, const Bundle& bundle) {
  job["inputs"] = bundle.json();
  if (!bundle.workdir.empty()) job["workdir"] = bundle.workdir;
  const auto reply =
      daemon.ask({.method = "POST", .target = "/v1/jobs", .json = &job, .idempotency_key = random_key()});
  if (!reply) return reply.error();
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  const auto jobs = list_of(*answer, "jobs");
  return jobs.empty() ? text_of(*answer, "id") : text_of(jobs.front(), "id");
}

Outcome run_canary(Context& context, const std::string& site, const Json& wanted, const std::string& before) {
  const Scratch scratch;
  const auto question = random_key();
  std::filesystem::create_directories(scratch.path() + "/in");
  std::ofstream(scratch.path() + "/in/question") << question;
  SubmitForm form;
  form.workdir = scratch.path() + "/in";
  const auto bundle = pack_bundle(context.daemon, form);
  if (!bundle) return bundle.error();
  if (auto sent = upload(context.daemon, *bundle); !sent) return sent.error();
  const auto job = submit_canary(context.daemon, wanted, *bundle);
  if (!job) return say(site, tr("job") + ": " + job.error().text, false);
  const auto reply = context.daemon.ask({.target = "/v1/jobs/" + escape(*job) + "?wait=90"});
  if (!reply) return reply.error();
  const auto ended = parse_answer(reply->body);
  if (!ended) return ended.error();
  if (text_of(*ended, "state") != "COMPLETED") {
    const auto reason = text_of(*ended, "reason");
    return say(site,
               tr("job: the one-second test job {} is {}{}", *job, text_of(*ended, "state"),
                  reason.empty() ? "" : " (" + reason + ")"),
               false);
  }
  const auto results = results_at_home(context.daemon, *ended, {});
  const auto home = results ? bring(context.daemon, *ended, *results, scratch.path() + "/out") : results.error();
  if (!home) return say(site, tr("file") + ": " + home.error().text, false);
  std::string answer;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(scratch.path() + "/out")) {
    if (entry.path().filename() != "answer") continue;
    std::ifstream file(entry.path());
    answer.assign(std::istreambuf_iterator<char>(file), {});
  }
  if (answer != question)
    return say(site, tr("file: the output of {} differs from the file that was sent", *job), false);
  return say(site, tr("{}, test job OK (bid, run, file there and back)", before), true);
}

}  // namespace

Outcome run_site_check(Context& context, const Args& args) {
  if (args.words.size() != 2) return usage_error(tr("name a site, as in hansa site check taihu"));
  if (args.has("json")) begin_json_report();
  const auto& site = args.words[1];
  const auto reply = context.daemon.ask({.target = "/v1/sites/" + escape(site) + "/check"});
  if (!reply) return reply.error();
  const auto check = parse_answer(reply->body);
  if (!check) return check.error();
  const auto text = text_of(*check, "text");
  if (!text_of(*check, "failed").empty()) {
    const auto cause = text_of(object_of(*check, "cause"), "text");
    auto why = cause.empty() ? recognised(text, notes_messages)
                             : Reason(ReasonCode::check_failed, {{"step", text_of(*check, "failed")}, {"why", cause}});
    why.values.emplace_back("step_reason", tr(why.text("step")));
    return say(site, to_local_text(why), false);
  }
  if (args.has("short")) return say(site, retold(text), true);
  const auto listed = context.daemon.ask({.target = "/v1/sites"});
  const auto sites = listed ? parse_answer(listed->body) : listed.error();
  if (!sites) return sites.error();
  if (is_either_a_centre(*sites, site)) return say(site, retold(text), true);
  auto job = canary(site, pools_to_name(*sites, site));
  if (has_published_system(context.daemon)) job["needs"]["host_software"] = true;  // sending it would take minutes
  const auto why = no_bid(context.daemon, site, job);
  if (!why) return say(site, tr("bid") + ": " + why.error().text, false);
  if (!why->empty()) return say(site, tr("bid: {} makes no offer for one core: {}", site, *why), false);
  return run_canary(context, site, job, retold(text));
}

}  // namespace hansa::client
