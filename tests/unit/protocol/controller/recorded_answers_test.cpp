// What the API answers in a scripted run of three sites, compared with a recording:
// tests/golden/controller/answers.txt.
//
// The script goes through what the seeds of the simulation lack: policy, trust, custody, site checks, and the views of
// jobs in every state. After an intended change HANSA_REWRITE_GOLDEN=1 records anew; the diff then shows what users see
// otherwise.
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "src/scheduling/policy/rule_policy.hpp"
#include "src/simulator/engine/fake_signatures.hpp"
#include "tests/sim/checked_federation.hpp"
#include "tests/unit/protocol/controller/answer_text.hpp"
#include "tests/unit/protocol/controller/callers.hpp"

namespace hansa::test {
namespace {

using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

const SiteName wujiang{"wujiang"}, taihu{"taihu"}, changshu{"changshu"}, suzhou{"suzhou"};
const Caller root{.user = "root", .is_operator = true};

JobName job(const SiteName& site, std::uint64_t number, std::int32_t task = JobId::no_task) {
  return {.site = site, .number = number, .task = task};
}

// Sites that admit others, driven by hand. All that is asked and answered is in `transcript`.
class Script {
 public:
  Script() {
    add(wujiang, 1);
    add(taihu, 4);
    add(changshu, 2);
    add(suzhou, 2);
  }

  void chapter(const std::string& title) { transcript << "\n== " << title << "\n"; }
  void pass(Duration by) {
    federation_.run_until(federation_.timeline().now() + by);
    if (federation_.checker().violation()) FAIL() << *federation_.checker().violation();
  }
  // Asks, and gives the answer the time that a disk needs.
  void ask(const SiteName& at, const Caller& caller, const std::string& what, const ApiCall& call) {
    last_answer = internal_error("no answer");
    const auto heard = std::make_shared<bool>(false);
    site(at).call(caller, call, [this, heard](const ApiReply& reply) {
      last_answer = reply;
      *heard = true;
    });
    for (int tries = 0; !*heard && tries < 1000; ++tries) pass(milliseconds(10));
    const auto now = federation_.timeline().now().time_since_epoch();
    transcript << "\n" << seconds_of(now) << " " << at.value << "> " << what << "\n" << as_text(last_answer);
  }
  // The answer comes later in the transcript.
  void ask_and_go_on(const SiteName& at, const Caller& caller, const std::string& what, const ApiCall& call) {
    site(at).call(caller, call, [this, at, what](const ApiReply& reply) {
      transcript << "\n(" << at.value << "> " << what << ")\n" << as_text(reply);
    });
  }
  void look(const SiteName& at) {
    ask(at, mei, "jobs", ListJobs{});
    ask(at, mei, "ended jobs", ListJobs{.selector = {.phase = JobPhase::ended}});
  }

  // --- Jobs.
  static JobRequest nodes(std::uint32_t count, const std::string& name = "frames") {
    JobRequest request{.name = name, .user = "mei"};
    request.resources.nodes = count;
    request.resources.per_node.cores = 4;
    request.resources.time_limit = minutes(10);
    return request;
  }
  static Submission submission(JobRequest request) {
    return {.request = std::move(request), .payload = encode(JobPayload{.script = "#!/bin/sh\n"})};
  }
  void submit(const SiteName& at, const Caller& caller, const std::string& what, Submission job) {
    ask(at, caller, "submit " + what, SubmitJobs{{std::move(job)}});
  }

  sim::SimSite& site(const SiteName& name) { return federation_.site(name); }
  sim::Federation& federation() { return federation_; }
  static TransportKey transport_of(const SiteName& name) {
    TransportKey key;
    key.bytes = sim::FakeSignatures::identity_of("transport of " + name.value).bytes;
    return key;
  }
  void start(const SiteName& name, const std::vector<SiteName>& peers) {
    std::vector<KnownSite> known;
    for (const auto& peer : peers) {
      known.push_back({.site = peer,
                       .identity = sim::FakeSignatures::identity_of(peer.value),
                       .address = {.site = peer, .key = transport_of(peer), .endpoints = {"tcp://" + peer.value}}});
    }
    site(name).start(known);
  }
  void link(const SiteName& a, const SiteName& b) {
    site(a).link(b, true);
    site(b).link(a, true);
  }

  template <class Answer>
  Answer last() const {
    return std::get<Answer>(last_answer.value());
  }

  std::ostringstream transcript;
  ApiReply last_answer = internal_error("nothing was asked");
  PolicyRules rules;  // of taihu

 private:
  static std::string seconds_of(Duration time) {
    char text[32];
    std::snprintf(text, sizeof text, "%.2f", hansa::seconds(time));
    return text;
  }
  void add(const SiteName& name, std::uint32_t count) {
    ControllerOptions options{.site = name, .region = "cn/" + name.value, .version = "1", .backend = "sim"};
    options.transport_key = transport_of(name);
    options.endpoints = {"tcp://" + name.value};
    federation_.add({.controller = options,
                     .pools = {{.name = "cpu", .nodes = count, .per_node = {.cores = 4}, .price_per_unit_hour = 2}},
                     .seed = ++sites_,
                     .equip = [this, name](ControllerParts& parts) {
                       parts.admits_sites = true;
                       if (name == taihu) parts.policy = std::make_shared<RulePolicy>(rules);
                     }});
  }

  std::uint64_t sites_ = 0;
  sim::CheckedFederation federation_{
      {.seed = 1,
       .signatures = [](const SiteName& name) { return std::make_unique<sim::FakeSignatures>(name.value); },
       .plan = [](const RunKey&) { return sim::RunPlan{.wrapper_delay = milliseconds(10), .duration = seconds(60)}; }}};
};

void begin(Script& script) {
  script.chapter("three configured sites");
  script.rules = {.accept_otherwise = false,
                  .kept_for_own_users = 0.25,
                  .guests = {{.name = "up-to-three", .nodes_max = 3}},
                  .account_otherwise = "guests",
                  .users = {{.users = {"ana"}, .limits = {.jobs = 1}}}};
  script.start(wujiang, {taihu, changshu});
  script.start(taihu, {wujiang, changshu});
  script.start(changshu, {wujiang, taihu});
  script.start(suzhou, {});
  script.link(wujiang, taihu);
  script.link(wujiang, changshu);
  script.link(taihu, changshu);
  script.pass(seconds(5));
  script.ask(wujiang, mei, "sites", ListSites{});
  script.ask(wujiang, mei, "status", GetStatus{});
}

void jobs_in_every_state(Script& script) {
  script.chapter("jobs in every state");
  script.ask(wujiang, mei, "quote two nodes", QuoteJob{Script::nodes(2)});
  script.submit(wujiang, mei, "one that runs at home", Script::submission(Script::nodes(1)));
  script.submit(wujiang, mei, "one that runs elsewhere", Script::submission(Script::nodes(2)));
  auto held = Script::submission(Script::nodes(1));
  held.held = true;
  script.submit(wujiang, mei, "one that is held", held);
  auto array = Script::submission(Script::nodes(1, "array"));
  array.array = {.tasks = {1, 2, 3, 4, 7}, .parallel_max = 2};
  script.submit(wujiang, mei, "an array", array);
  auto after = Script::submission(Script::nodes(1, "after"));
  after.request.edit().dependencies = {{.job = script.site(wujiang).controller().origin().jobs().begin()->first}};
  script.submit(wujiang, mei, "one that waits for another", after);
  script.submit(wujiang, mei, "one that nobody could run", Script::submission(Script::nodes(40)));
  script.submit(wujiang, mei, "one that policy keeps out", Script::submission(Script::nodes(4)));
  script.submit(taihu, ana, "one within limits", Script::submission(Script::nodes(4)));
  script.submit(taihu, ana, "one above limits", Script::submission(Script::nodes(1)));
  script.pass(seconds(5));
  script.look(wujiang);
  script.look(taihu);
  script.ask(wujiang, mei, "job 4", GetJob{job(wujiang, 4)});
  script.ask(wujiang, mei, "task 4_7", GetJob{job(wujiang, 4, 7)});
  script.ask(wujiang, mei, "task 4_9", GetJob{job(wujiang, 4, 9)});
  script.ask(wujiang, mei, "job 99", GetJob{job(wujiang, 99)});
  script.ask(wujiang, mei, "why 7", WhyJob{job(wujiang, 7)});
  script.ask_and_go_on(wujiang, mei, "wait 3 s for job 1", GetJob{job(wujiang, 1), seconds(3)});
  script.ask_and_go_on(wujiang, mei, "wait for job 2", GetJob{job(wujiang, 2), minutes(4)});
  script.ask(wujiang, ana, "cancel another's job", ActOnJob{.act = JobAct::cancel, .job = job(wujiang, 3)});
  script.ask(wujiang, mei, "release job 3", ActOnJob{.act = JobAct::release, .job = job(wujiang, 3)});
  script.ask(wujiang, mei, "cancel job 5", ActOnJob{.act = JobAct::cancel, .job = job(wujiang, 5)});
  script.pass(minutes(2));
  script.look(wujiang);
  script.ask(
      wujiang, mei, "rerun job 1",
      ActOnJob{.act = JobAct::rerun, .job = job(wujiang, 1), .payload = Script::submission(Script::nodes(1)).payload});
  script.pass(minutes(6));
  script.look(wujiang);
  script.ask(wujiang, mei, "figures", GetFigures{});
}

void policy(Script& script) {
  script.chapter("policy");
  TestPolicy question{.origin = wujiang, .request = Script::nodes(2)};
  script.ask(taihu, mei, "policy test for two nodes of wujiang", question);
  question.request = Script::nodes(4);
  script.ask(taihu, mei, "policy test for four nodes of wujiang", question);
  question.draft = std::make_shared<RulePolicy>(PolicyRules{.accept_otherwise = false});
  script.ask(taihu, mei, "the same under a draft", question);
  script.ask(taihu, mei, "policy test for an own job", TestPolicy{.origin = taihu, .request = Script::nodes(2)});
  script.site(taihu).set_policy(std::make_shared<RulePolicy>(PolicyRules{.accept_otherwise = false}));
  script.submit(wujiang, mei, "one that taihu does not take now", Script::submission(Script::nodes(3)));
  script.pass(seconds(20));
  script.look(wujiang);
  script.site(taihu).set_policy(nullptr);
  script.pass(minutes(3));
  script.look(wujiang);
}

void drain_and_full_disk(Script& script) {
  script.chapter("a site that takes nothing in");
  script.ask(changshu, mei, "drain", ActOnSite{.act = SiteAct::drain});
  script.ask(changshu, root, "drain", ActOnSite{.act = SiteAct::drain});
  script.site(taihu).set_low_space(true);
  script.submit(taihu, mei, "one onto a full disk", Script::submission(Script::nodes(1)));
  script.ask(taihu, mei, "status", GetStatus{});
  script.pass(seconds(5));
  script.ask(wujiang, mei, "quote two nodes", QuoteJob{Script::nodes(2)});
  script.ask(wujiang, mei, "sites", ListSites{});
  script.ask(changshu, root, "resume", ActOnSite{.act = SiteAct::resume});
  script.site(taihu).set_low_space(false);
  script.pass(seconds(5));
}

void trust(Script& script) {
  script.chapter("trust");
  const auto show = [&](const SiteName& at) { script.ask(at, mei, "sites --trust", TrustCall{ShowTrust{}}); };
  script.ask(wujiang, mei, "found a federation", TrustCall{CreateFederation{"east-china"}});
  script.ask(wujiang, root, "invite before there is one",
             TrustCall{Invite{.site = suzhou, .valid = minutes(60), .endpoints = {"tcp://wujiang:7702"}}});
  script.ask(wujiang, root, "found a federation", TrustCall{CreateFederation{"east-china"}});
  script.ask(wujiang, root, "invite suzhou",
             TrustCall{Invite{.site = suzhou, .valid = minutes(60), .endpoints = {"tcp://wujiang:7702"}}});
  const auto line = script.last<InvitationMade>().line;
  show(wujiang);
  const auto request =
      sign_enrolment(sim::FakeSignatures(suzhou.value), {.federation = line.federation,
                                                         .invitation = line.invitation,
                                                         .secret = line.secret,
                                                         .site = suzhou,
                                                         .identity = sim::FakeSignatures::identity_of(suzhou.value),
                                                         .transport = Script::transport_of(suzhou),
                                                         .region = "cn/suzhou",
                                                         .clock = script.site(wujiang).clock().both().wall});
  script.ask(wujiang, {}, "enrol suzhou", TrustCall{Enrol{request}});
  const auto admission = script.last<Enrolled>();
  script.ask(wujiang, {}, "enrol it again", TrustCall{Enrol{request}});
  script.ask(suzhou, root, "join", TrustCall{TakeAdmission{line, admission}});
  script.link(wujiang, suzhou);
  script.pass(minutes(1));
  show(wujiang);
  show(suzhou);
  script.ask(suzhou, mei, "sites", ListSites{});

  const auto check = [&](const SiteName& at, const SiteName& site) {
    script.ask(at, mei, "site check " + site.value, TrustCall{CheckSite{site}});
  };
  check(wujiang, wujiang);
  check(wujiang, suzhou);
  check(wujiang, {"nowhere"});
  script.federation().network().cut(wujiang, changshu);
  check(wujiang, changshu);
  script.federation().network().heal(wujiang, changshu);
  script.federation().network().deafen(wujiang, taihu);
  check(wujiang, taihu);
  script.federation().network().heal(wujiang, taihu);
  script.pass(seconds(20));

  script.ask(wujiang, root, "ban suzhou", TrustCall{BanSite{.site = suzhou}});
  check(wujiang, suzhou);
  show(wujiang);
  script.federation().crash(script.site(wujiang), &sim::SimSite::crash);
  script.start(wujiang, {taihu, changshu});
  for (const auto& peer : {taihu, changshu, suzhou}) script.link(wujiang, peer);
  script.pass(seconds(20));
  script.ask(wujiang, root, "lift the ban after a restart", TrustCall{BanSite{.site = suzhou, .lift = true}});
  script.ask(wujiang, root, "evict suzhou", TrustCall{EvictSite{.site = suzhou, .reason = "harm"}});
  script.pass(seconds(30));
  check(wujiang, suzhou);
  script.ask(suzhou, mei, "status", GetStatus{});
  script.ask(wujiang, root, "leave", TrustCall{LeaveFederation{}});
  script.ask(wujiang, root, "leave again", TrustCall{LeaveFederation{}});
  script.ask(wujiang, root, "join by hand", TrustCall{JoinFederation{}});
}

void custody(Script& script) {
  script.chapter("a lost site and its custodian");
  script.submit(wujiang, mei, "one that runs at taihu", Script::submission(Script::nodes(4)));
  script.submit(wujiang, mei, "one at home", Script::submission(Script::nodes(1)));
  script.submit(wujiang, mei, "one that waits", Script::submission(Script::nodes(4)));
  script.pass(seconds(15));
  script.look(wujiang);
  script.ask(changshu, root, "adopt a living site", ActOnSite{.act = SiteAct::adopt, .site = wujiang});
  script.federation().crash(script.site(wujiang), &sim::SimSite::crash);
  script.pass(minutes(2));
  const auto first = script.site(changshu).controller().shelf().copies().rbegin()->first.number - 2;
  script.ask(changshu, mei, "its job", GetJob{job(wujiang, first)});
  script.ask(changshu, mei, "wait for its job that waits", GetJob{job(wujiang, first + 2), seconds(5)});
  script.ask(changshu, root, "adopt wujiang", ActOnSite{.act = SiteAct::adopt, .site = wujiang});
  script.pass(minutes(1));
  script.look(changshu);
  const ActOnJob again{.act = JobAct::rerun, .job = job(wujiang, first)};
  script.ask(changshu, mei, "rerun its job", again);
  script.ask(changshu, root, "rerun its job", again);
  script.ask(taihu, mei, "entrust", ActOnSite{.act = SiteAct::entrust, .site = wujiang, .custodian = changshu});
  script.ask(taihu, root, "entrust", ActOnSite{.act = SiteAct::entrust, .site = wujiang, .custodian = changshu});
  script.pass(minutes(1));
  script.look(changshu);
  script.ask(changshu, root, "rerun its job", again);
  script.ask(changshu, root, "rerun one that waits", ActOnJob{.act = JobAct::rerun, .job = job(wujiang, first + 2)});
  script.pass(minutes(2));
  script.look(changshu);
  script.look(taihu);
}

void silence(Script& script) {
  script.chapter("a host that is silent, and is given up");
  script.start(wujiang, {taihu, changshu});
  script.link(wujiang, taihu);
  script.link(wujiang, changshu);
  script.pass(seconds(30));
  script.submit(wujiang, mei, "one that runs at taihu", Script::submission(Script::nodes(4)));
  script.pass(seconds(15));
  script.federation().crash(script.site(taihu), &sim::SimSite::crash);
  script.pass(minutes(1));
  script.look(wujiang);
  script.ask(wujiang, root, "forget changshu", ActOnSite{.act = SiteAct::forget, .site = changshu});
  script.ask(wujiang, root, "forget nowhere", ActOnSite{.act = SiteAct::forget, .site = {"nowhere"}});
  script.ask(wujiang, root, "forget taihu", ActOnSite{.act = SiteAct::forget, .site = taihu});
  script.pass(seconds(5));
  script.look(wujiang);
  script.ask(wujiang, mei, "sites --trust", TrustCall{ShowTrust{}});
  script.ask(wujiang, mei, "figures", GetFigures{});
}

std::string recorded(const std::filesystem::path& file) {
  std::ifstream in(file);
  return {std::istreambuf_iterator<char>(in), {}};
}

TEST(TheAnswersOfTheApi, AreTheRecordedOnesInAScriptedRun) {
  const auto file = std::filesystem::path(HANSA_GOLDEN_DIR) / "controller/answers.txt";
  const bool rewrite = std::getenv("HANSA_REWRITE_GOLDEN") != nullptr;
  ASSERT_TRUE(rewrite || std::filesystem::exists(file)) << "no recording: HANSA_REWRITE_GOLDEN=1 makes one";
  Script script;
  begin(script);
  jobs_in_every_state(script);
  policy(script);
  drain_and_full_disk(script);
  trust(script);
  custody(script);
  silence(script);
  if (rewrite) {
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << script.transcript.str();
  }
  EXPECT_EQ(script.transcript.str(), recorded(file)) << "HANSA_REWRITE_GOLDEN=1 records what is answered now";
}

}  // namespace
}  // namespace hansa::test
