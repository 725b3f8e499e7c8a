#include <cctype>

#include "src/clients/command/billing/billing_words.hpp"
#include "src/clients/command/billing/chosen_organisation.hpp"
#include "src/clients/command/billing/org_money.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

Outcome print_org_list(Context& context, const Args& args, const Result<std::string>& target,
                       const std::vector<std::string>& heads) {
  const auto answer = target ? read_json(context.daemon, *target) : target.error();
  if (!answer) return answer.error();
  if (args.has("json")) return print(answer->dump() + "\n"), 0;
  Table table{.header = args.has("noheader") ? std::vector<std::string>() : heads, .rows = {}};
  for (const auto& each : list_of(*answer, target->substr(target->rfind('/') + 1).c_str())) {
    auto& row = table.rows.emplace_back();
    for (auto field : heads) {
      for (auto& c : field) c = static_cast<char>(std::tolower(c));
      const auto text = text_of(each, field.c_str());
      row.emplace_back(field == "registered" || field == "since" || field == "expires" ? show_time(text) : text);
    }
  }
  return print(table.text(context.coloured)), 0;
}

Outcome print_organisation(const Context& context, const Args& args, const Result<nlohmann::json>& found) {
  if (!found) return found.error();
  if (args.has("json")) return print(found->dump() + "\n"), 0;
  Table facts;
  add_fact(facts, N_("organisation"), text_of(*found, "id"));
  add_fact(facts, N_("name"), text_of(*found, "name"));
  add_fact(facts, N_("state"), text_of(*found, "state"));
  add_fact(facts, N_("reason"), text_of(*found, "reason"));
  add_fact(facts, N_("contact"), text_of(*found, "contact"));
  add_fact(facts, N_("registry number"), text_of(*found, "registry_number"));
  add_fact(facts, N_("purpose"), text_of(*found, "purpose"));
  add_fact(facts, N_("members"), text_of(*found, "members"));
  print(facts.text(context.coloured));
  if (text_of(*found, "state") == "pending") complain(tr("the registration waits for the operator's approval"));
  return 0;
}

Result<std::string> org_target(Context& context, const std::string& which, const std::string& below) {
  const auto found = chosen_organisation(context.daemon, which);
  if (!found) return found.error();
  return "/v1/organisations/" + escape(text_of(*found, "id")) + below;
}

Result<std::string> member_target(Context& context, const Args& args, const std::string& who, const char* below = "") {
  const auto found = chosen_organisation(context.daemon, args.last("org").value_or(""));
  const auto member = found ? chosen_member(context.daemon, text_of(*found, "id"), who) : found;
  if (!member) return member.error();
  return "/v1/organisations/" + escape(text_of(*found, "id")) + "/members/" + escape(text_of(*member, "id")) + below;
}

// If an operator names no organisation and no role, the links are those that invite new people to the platform.
Result<std::string> links_target(Context& context, const Args& args, const std::string& below = {}) {
  const auto me = read_json(context.daemon, "/v1/me");
  if (!me) return me.error();
  if (!me->contains("person") && !args.has("org") && !args.has("role")) return "/v1/invitations" + below;
  return org_target(context, args.last("org").value_or(""), "/invitations" + below);
}

Outcome delete_at(Context& context, const Result<std::string>& target) {
  const auto reply = target ? context.daemon.ask({.method = "DELETE", .target = *target}) : target.error();
  return reply ? Outcome(0) : reply.error();
}

Outcome print_new_link(Context& context, const Args& args, const Result<std::string>& target,
                       nlohmann::ordered_json body) {
  if (const auto expires = args.last("expires")) {
    const auto seconds = parse_expiry(*expires);
    if (!seconds) return seconds.error();
    body["expires_s"] = *seconds;
  }
  const auto link = target ? post_json(context.daemon, *target, body) : target.error();
  if (!link) return link.error();
  if (args.has("json")) return print(link->dump() + "\n"), 0;
  print(text_of(*link, "url") + "\n");
  complain(tr("send this link to one person: it works once, until {}", show_time(text_of(*link, "expires"))));
  return 0;
}

Outcome org_list(Context& context, const Args& args) {
  return print_org_list(context, args, std::string("/v1/organisations"),
                        {N_("ID"), N_("NAME"), N_("STATE"), N_("MEMBERS"), N_("REGISTERED"), N_("CONTACT")});
}

Outcome org_show(Context& context, const Args& args) {
  const auto which = args.words.size() > 1 ? args.words[1] : args.last("org").value_or("");
  return print_organisation(context, args, chosen_organisation(context.daemon, which));
}

Outcome org_register(Context& context, const Args& args) {
  const nlohmann::ordered_json form{{"name", args.words[1]},
                                    {"contact", args.last("contact").value_or("")},
                                    {"registry_number", args.last("registry-number").value_or("")},
                                    {"purpose", args.last("purpose").value_or("")}};
  return print_organisation(context, args, post_json(context.daemon, "/v1/organisations", form));
}

Outcome org_decide(Context& context, const Args& args) {
  const auto target = org_target(context, args.words[1], "/" + args.words[0]);
  if (!target) return target.error();
  return print_organisation(context, args,
                            post_json(context.daemon, *target, {{"reason", args.last("reason").value_or("")}}));
}

Outcome org_correct(Context& context, const Args& args) {
  const auto target = org_target(context, args.words[1], "/correct");
  if (!target) return target.error();
  return print_organisation(
      context, args,
      post_json(context.daemon, *target, {{"registry_number", args.last("registry-number").value_or("")}}));
}

Outcome org_members(Context& context, const Args& args) {
  return print_org_list(context, args, org_target(context, args.last("org").value_or(""), "/members"),
                        {N_("ID"), N_("NAME"), N_("ROLE"), N_("SINCE"), N_("USER")});
}

Outcome org_role(Context& context, const Args& args) {
  const auto target = member_target(context, args, args.words[1], "/role");
  const auto member = target ? post_json(context.daemon, *target, {{"role", args.words[2]}}) : target.error();
  if (member && args.has("json")) print(member->dump() + "\n");
  return member ? Outcome(0) : member.error();
}

Outcome org_remove(Context& context, const Args& args) {
  return delete_at(context, member_target(context, args, args.words[1]));
}

Outcome org_leave(Context& context, const Args& args) {
  const auto me = read_json(context.daemon, "/v1/me");
  if (me && !me->contains("person")) return refusal(tr("only a member of an organisation can leave it"));
  return delete_at(context, me ? member_target(context, args, text_of(*me, "user")) : me.error());
}

Outcome org_link(Context& context, const Args& args) {
  return print_new_link(context, args, member_target(context, args, args.words[1], "/link"),
                        nlohmann::ordered_json::object());
}

Outcome org_invite(Context& context, const Args& args) {
  nlohmann::ordered_json body{{"name", args.words.size() > 1 ? args.words[1] : ""}};
  if (const auto role = args.last("role")) body["role"] = *role;
  return print_new_link(context, args, links_target(context, args), std::move(body));
}

Outcome org_invitations(Context& context, const Args& args) {
  return print_org_list(context, args, links_target(context, args), {N_("ID"), N_("KIND"), N_("EXPIRES"), N_("NAME")});
}

Outcome org_withdraw(Context& context, const Args& args) {
  return delete_at(context, links_target(context, args, "/" + escape(args.words[1])));
}

Outcome org_sign_ins(Context& context, const Args& args) {
  const auto target = org_target(context, args.last("org").value_or(""), "/sign-ins");
  const auto answer = target ? read_json(context.daemon, *target) : target.error();
  if (!answer) return answer.error();
  if (args.has("json")) return print(answer->dump() + "\n"), 0;
  Table table{.header = {N_("ID"), N_("MEMBER"), N_("CREATED"), N_("EXPIRES"), N_("NAME")}, .rows = {}};
  if (args.has("noheader")) table.header.clear();
  for (const char* kind : {"sign_ins", "tokens"}) {
    for (const auto& each : list_of(*answer, kind)) {
      table.rows.push_back({text_of(each, "id"), text_of(each, "member"), show_time(text_of(each, "created")),
                            show_time(text_of(each, "expires")), text_of(each, "name")});
    }
  }
  return print(table.text(context.coloured)), 0;
}

constexpr Subcommand org_commands[] = {
    {"list", org_list},
    {"show [ORG] [--org=ORG]", org_show},
    {"register NAME --contact=TEXT [--registry-number=TEXT] [--purpose=TEXT]", org_register},
    {"approve ORG", org_decide},
    {"reject ORG [--reason=TEXT]", org_decide},
    {"suspend ORG [--reason=TEXT]", org_decide},
    {"correct ORG --registry-number=TEXT", org_correct},
    {"members [--org=ORG]", org_members},
    {"invite [NAME] [--role=ROLE] [--expires=TIME] [--org=ORG]", org_invite},
    {"invitations [--org=ORG]", org_invitations},
    {"withdraw ID [--org=ORG]", org_withdraw},
    {"role MEMBER ROLE [--org=ORG]", org_role},
    {"link MEMBER [--expires=TIME] [--org=ORG]", org_link},
    {"remove MEMBER [--org=ORG]", org_remove},
    {"sign-ins --org=ORG", org_sign_ins},
    {"leave", org_leave},
    {"balance [--org=ORG]", org_balance},
    {"pay [AMOUNT] [--org=ORG]", org_pay},
    {"requests", org_requests},
    {"dismiss REFERENCE --org=ORG", org_dismiss},
    {"top-up AMOUNT --reference=TEXT [--org=ORG]", org_top_up},
    {"budget NAME [--members=NAMES] [--close] [--reopen] [--org=ORG]", org_budget},
    {"move AMOUNT --to=BUDGET [--from=BUDGET] [--reference=TEXT] [--org=ORG]", org_move},
    {"usage [--month=MONTH] [--since=WHEN] [--until=WHEN] [--org=ORG]", org_statement},
    {"statement [--month=MONTH] [--close] [--csv] [--excel] [--print] [--language=en|zh] [--org=ORG]", org_statement},
};

}  // namespace

Outcome run_org(Context& context, const Args& args) {
  auto whole = args;
  if (whole.words.empty()) whole.words = {"list"};
  return run_subcommand(context, whole, "org", org_commands);
}

}  // namespace hansa::client
