// federation, invite, join, leave, ban, evict, key, sites --trust: whom this site trusts, and who vouched for whom.
#include <cmath>
#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/clients/command/billing/billing_verbs.hpp"
#include "src/clients/command/jobs/guests.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/shared/interruption_notice.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/closing.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

using Json = nlohmann::ordered_json;

Result<nlohmann::json> post(Context& context, const std::string& target, const Json& body) {
  const auto reply = context.daemon.ask({.method = "POST", .target = target, .json = &body});
  if (!reply) return reply.error();
  auto answer = parse_answer(reply->body);
  if (answer) report_json(*answer);
  return answer;
}

Result<std::string> only_word(const Args& args, const std::string& what, const char* example) {
  if (args.words.size() != 1) return usage_error(tr("name {}, as in {}", what, example));
  return args.words.front();
}

// "3f2a 90b1 77c4": enough to tell keys apart in a table; --json has all of it.
std::string short_key(const nlohmann::json& site) {
  return text_of(site, "identity").substr(0, 16);
}

std::string standing_of(const nlohmann::json& site) {
  auto text = tr(text_of(site, "standing"));
  if (flag_of(site, "banned")) text += tr(", banned here");
  if (const auto votes = number_of(site, "votes_against"); votes > 0) {
    text += tr(", {} of {} votes to evict", text_of(site, "votes_against"), text_of(site, "votes_needed"));
  }
  if (number_of(site, "sponsor_votes") > 0) {
    text += tr(", {} of {} votes as a sponsor", text_of(site, "sponsor_votes"), text_of(site, "sponsor_votes_needed"));
  }
  return text;
}

// "12 kept, 1 broken: +8 s"; nothing of a site that promised nothing.
std::string promises_of(const nlohmann::json& site) {
  const auto kept = number_of(site, "promises_kept");
  const auto broken = number_of(site, "promises_broken");
  if (kept <= 0 && broken <= 0) return "-";
  const auto whole = [](double number) { return std::to_string(std::llrint(number)); };
  if (broken <= 0) return tr("{} kept", whole(kept));
  return tr("{} kept, {} broken: +{} s", whole(kept), whole(std::ceil(broken)),
            whole(number_of(site, "expected_delay_s")));
}

std::vector<Cell> trust_row(const nlohmann::json& site) {
  const bool sponsors = site.contains("sponsors_within") && site["sponsors_within"].is_string();
  const auto within = text_of(site, "sponsors_within");
  const auto vouched = flag_of(site, "founder") ? tr("founder") : text_of(site, "sponsor");
  return {Cell(text_of(site, "site") + (flag_of(site, "self") ? " *" : "")),
          standing_of(site),
          vouched.empty() ? tr("its [[peer]] table") : vouched,
          sponsors ? (within.empty() ? tr("anywhere") : within) : tr("no"),
          promises_of(site),
          short_key(site),
          show_time(text_of(site, "since")),
          show_time(text_of(site, "expires"))};
}

void show_trust(Context& context, const nlohmann::json& trust, bool header) {
  const auto federation = text_of(trust, "federation");
  if (header) {
    print(federation.empty() ? tr("in no federation\n")
                             : tr("federation {} ({}…), this site: {}\n", text_of(trust, "name"),
                                  federation.substr(0, 16), tr(text_of(trust, "standing"))));
  }
  Table table{.header = header ? std::vector<std::string>{N_("SITE"), N_("STANDING"), N_("VOUCHED BY"), N_("MAY ADMIT"),
                                                          N_("PROMISES"), N_("KEY"), N_("SINCE"), N_("EXPIRES")}
                               : std::vector<std::string>{},
              .rows = {}};
  for (const auto& site : list_of(trust, "sites")) table.rows.push_back(trust_row(site));
  print(table.text(context.coloured));
  for (const auto& invitation : list_of(trust, "invitations")) {
    const auto site = text_of(invitation, "site");
    print(tr("invitation {} for {}, until {}\n", text_of(invitation, "invitation"),
             site.empty() ? tr("any site") : site, show_time(text_of(invitation, "expires"))));
  }
}

Outcome vote_for_sponsor(Context& context, const std::string& site) {
  const auto answer = post(context, "/v1/sites/" + escape(site) + "/sponsor", Json::object());
  if (!answer) return answer.error();
  for (const auto& one : list_of(*answer, "sites")) {
    if (text_of(one, "site") != site || text_of(one, "standing") != "member") continue;
    print(number_of(one, "sponsor_votes") > 0 ? site + ": " + standing_of(one) + "\n"
                                              : tr("{} may admit new sites\n", site));
  }
  return 0;
}

}  // namespace

Outcome run_trust(Context& context, const Args& args) {
  const auto reply = context.daemon.ask({.target = "/v1/federation"});
  if (!reply) return reply.error();
  if (args.has("json")) return print(reply->body + "\n"), 0;
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  show_trust(context, *answer, !args.has("noheader"));
  return 0;
}

Outcome run_federation(Context& context, const Args& args) {
  if (!args.words.empty() && args.words.front() == "sponsor") {
    if (args.words.size() != 2) return usage_error(tr("write hansa federation sponsor SITE"));
    return vote_for_sponsor(context, args.words[1]);
  }
  if (args.words.size() != 2 || args.words.front() != "create") {
    return usage_error(tr("write hansa federation create NAME"));
  }
  const auto answer = post(context, "/v1/federation", {{"name", args.words[1]}});
  if (!answer) return answer.error();
  print(
      tr("founded {} ({}); hansa invite adds other sites\n", text_of(*answer, "name"), text_of(*answer, "federation")));
  return 0;
}

Outcome run_invite(Context& context, const Args& args) {
  if (const auto gone = args.last("withdraw")) {
    const auto answer = post(context, "/v1/federation/invitations/" + escape(*gone) + "/withdraw", Json::object());
    if (answer && args.has("json")) print(answer->dump() + "\n");
    return answer ? Outcome(0) : Outcome(answer.error());
  }
  if (!args.words.empty()) return usage_error(tr("unexpected argument '{}'", args.words.front()));
  Json body = Json::object();
  if (const auto site = args.last("site")) body["site"] = *site;
  if (const auto region = args.last("region")) body["region"] = *region;
  if (args.has("sponsor")) body["sponsor"] = true;
  if (const auto expires = args.last("expires")) {
    const auto span = parse_time(*expires);
    if (!span) return usage_error(tr("--expires: {}", span.error().text));
    if (*span > 366u * 86'400u) return usage_error(tr("--expires: at most 366 days"));
    body["valid_s"] = *span;
  }
  const auto answer = post(context, "/v1/federation/invitations", body);
  if (!answer) return answer.error();
  if (args.has("json")) return print(answer->dump() + "\n"), 0;
  print(text_of(*answer, "line") + "\n");
  if (!args.has("quiet")) {
    complain(
        tr("the new site's operator runs: hansa join LINE (once, before {}); anyone who has the line can use it, so "
           "send it privately",
           show_time(text_of(*answer, "expires"))));
  }
  return 0;
}

Outcome run_join(Context& context, const Args& args) {
  if (args.words.empty())
    return usage_error(tr("paste the line that 'hansa invite' printed: hansa join hansa-join-1.…"));
  std::string line;
  for (const auto& word : args.words) line += word;
  const InterruptionNotice notice(
      tr("the daemon goes on with this join for some seconds: hansa sites --trust shows whether the site has joined, "
         "and a new hansa join replaces this one"));
  const auto answer = post(context, "/v1/federation/join", {{"line", line}});
  if (!answer) return answer.error();
  print(tr("joined {}\n", text_of(*answer, "name")));
  return 0;
}

Outcome run_leave(Context& context, const Args& args) {
  if (!args.words.empty()) return usage_error(tr("unexpected argument '{}'", args.words.front()));
  if (auto checked = check_guest_options(args); !checked) return checked.error();
  const auto left = leave_federation(context.daemon, args);
  if (left || left.error().kind == ErrorKind::refused) print_open_accounts(context.daemon);
  if (!left) return left.error();
  print(tr("left the federation; each member closes its connections to this site when it learns of it\n"));
  return after_closing(context.daemon, args, "", advice_after_leave());
}

Outcome run_ban(Context& context, const Args& args) {
  const auto site = only_word(args, tr("a site"), "hansa ban taihu");
  if (!site) return site.error();
  if (auto checked = check_guest_options(args, "lift"); !checked) return checked.error();
  if (!site->empty()) {  // which the daemon refuses; here it would mean all sites
    if (auto ended = before_closing(context.daemon, args, *site); !ended) return ended.error();
  }
  const auto answer = post(context, "/v1/sites/" + escape(*site) + "/ban", {{"lift", args.has("lift")}});
  if (!answer) return answer.error();
  if (args.has("lift")) return 0;
  if (!sites_with(context.daemon, "/v1/sites", "is_centre").empty())
    complain(tr(
        "with a ban, this site sends and takes no jobs through centres, unless its policy has through_centres = true"));
  return after_closing(context.daemon, args, *site, advice_after_ban(*site));
}

Outcome run_evict(Context& context, const Args& args) {
  const auto site = only_word(args, tr("a site"), "hansa evict taihu");
  if (!site) return site.error();
  Json body{{"subtree", args.has("subtree")}, {"withdraw", args.has("withdraw")}};
  if (const auto reason = args.last("reason")) body["reason"] = *reason;
  const auto answer = post(context, "/v1/sites/" + escape(*site) + "/evict", body);
  if (!answer) return answer.error();
  for (const auto& one : list_of(*answer, "sites")) {
    if (text_of(one, "site") == *site) print(*site + ": " + standing_of(one) + "\n");
  }
  return 0;
}

Outcome run_key(Context& context, const Args& args) {
  if (args.words.size() != 1 || args.words.front() != "rotate") return usage_error(tr("write hansa key rotate"));
  // This tells a daemon that was never there from one that goes away during the rotation.
  Daemon probe(context.daemon.address());
  if (const auto there = probe.ask({.target = "/v1/federation"});
      !there && there.error().kind == ErrorKind::unreachable)
    return there.error();
  const auto answer = post(context, "/v1/site/rotate-key", Json::object());
  if (!answer && answer.error().kind == ErrorKind::unreachable) {
    return unreachable(
        tr("the daemon went away during the rotation: start hansad again. The key was rotated if the site's file "
           "transport.key has just changed, as ls -l shows; if not, run hansa key rotate again"));
  }
  if (!answer) return answer.error();
  print(tr("the other sites were told the new transport key; the daemon restarts with it\n"));
  return 0;
}

}  // namespace hansa::client
