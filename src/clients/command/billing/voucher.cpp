// The actions key, sign and verify run in hansa-init. This file has the other actions of `hansa voucher`.
#include "src/clients/command/billing/org_money.hpp"
#include "src/clients/command/billing/voucher_verb.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/shared/helper.hpp"
#include "src/clients/command/shared/named_file.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

Table cities_table(const nlohmann::json& answer) {
  Table table{.header = {N_("CITY"), N_("STATE"), N_("KEY")}, .rows = {}};
  for (const auto& city : list_of(answer, "cities"))
    table.rows.push_back(
        {text_of(city, "name"), flag_of(city, "trusted") ? "trusted" : "untrusted", text_of(city, "key")});
  return table;
}

Outcome print_vouchers(const Context& context, const Args& args, const Result<nlohmann::json>& answer) {
  if (!answer) return answer.error();
  if (args.has("json")) return print(answer->dump() + "\n"), 0;
  auto table = args.words[0].ends_with("trust") ? cities_table(*answer) : vouchers_table(*answer);
  if (args.has("noheader")) table.header.clear();
  print(table.text(context.coloured));
  if (flag_of(*answer, "repeated")) complain(tr("this was recorded before: nothing changed"));
  if (args.words[0] != "list" || args.has("noheader")) return 0;
  print_section(cities_table(*answer), context.coloured);
  print("\n" + tr("a city signs for this platform with --origin {}", text_of(*answer, "origin_key")) + "\n");
  return 0;
}

Outcome list_vouchers(Context& context, const Args& args) {
  const auto is_valid_in = [](const ListedPeriod& period, const nlohmann::json& voucher) {
    return period.touches_months(text_of(voucher, "from"), text_of(voucher, "until"));
  };
  return print_vouchers(context, args, read_in_period(context.daemon, args, "/v1/vouchers", {"vouchers"}, is_valid_in));
}

Outcome add_voucher(Context& context, const Args& args) {
  const auto file = read_named_file(args.words[1], std::size_t{64} << 10);
  const auto reply =
      file ? context.daemon.ask({.method = "POST", .target = "/v1/vouchers", .body = *file}) : file.error();
  return print_vouchers(context, args, reply ? parse_answer(reply->body) : reply.error());
}

Outcome withdraw_voucher(Context& context, const Args& args) {
  const auto target = "/v1/vouchers/" + escape(args.words[1]) + "/withdraw";
  return print_vouchers(context, args, post_json(context.daemon, target, nlohmann::ordered_json::object()));
}

Outcome set_city(Context& context, const Args& args) {
  const bool trusts = args.words[0] == "trust";
  const nlohmann::ordered_json city{
      {"name", trusts ? args.words[1] : ""}, {"key", args.words.back()}, {"trusted", trusts}};
  return print_vouchers(context, args, post_json(context.daemon, "/v1/cities", city));
}

Outcome export_claim(Context& context, const Args& args) {
  if (args.has("year") && args.has("month")) return usage_error(tr("give either --year or --month, not both"));
  auto target = "/v1/vouchers/" + escape(args.words[1]) + "/claim";
  for (const std::string name : {"year", "month"}) {
    if (const auto value = args.last(name)) target += "?" + name + "=" + escape(*value);
  }
  const auto reply = context.daemon.ask({.target = target});
  const auto file = reply ? parse_answer(reply->body) : reply.error();
  if (!file) return file.error();
  print(reply->body);
  if (const auto claim = object_of(*file, "claim"); !amount_in(claim, "waiting").is_zero())
    complain(tr("{} are left out until both owners have signed their bills, and objections are settled",
                money_of(claim, "waiting")));
  return 0;
}

Outcome run_as_city(Context&, const Args& args) {
  std::vector<std::string> words{"--voucher"};
  for (const auto& [name, value] : args.given) {
    if (name == "billed-only" || name == "covers-margin") {
      words.push_back("--" + name);
    } else if (name == "models") {
      for (const auto& model : typed_names(value)) words.push_back("--models=" + model);
      if (typed_names(value).empty()) return usage_error(tr("--{} is empty: give it a value, or leave it out", name));
    } else if (name != "json" && name != "noheader") {
      words.push_back("--" + name + "=" + value);
    }
  }
  words.emplace_back("--");
  words.insert(words.end(), args.words.begin(), args.words.end());
  return args.words[0] == "sign" ? run_helper(words) : run_reporting_helper(args, words);  // a voucher is JSON already
}

constexpr Subcommand voucher_subcommands[] = {
    {"list [--since=WHEN] [--until=WHEN]", list_vouchers},
    {"add FILE", add_voucher},
    {"withdraw VOUCHER", withdraw_voucher},
    {"trust CITY KEY", set_city},
    {"distrust KEY", set_city},
    {"claim VOUCHER [--year=YEAR] [--month=MONTH]", export_claim},
    {"key FILE", run_as_city},
    {"sign --key=FILE --city=NAME --origin=KEY --org=ID --percent=NUMBER --cap=AMOUNT --currency=CURRENCY "
     "[--models=MODELS] [--from=MONTH] [--until=MONTH] [--billed-only] [--covers-margin] [--reference=TEXT]",
     run_as_city},
    {"verify FILE… --city=KEY [--host=KEY] [--bill=FILE]", run_as_city},
};

}  // namespace

Table vouchers_table(const nlohmann::json& answer) {
  Table table{.header = {N_("VOUCHER"), N_("CITY"), N_("ORGANISATION"), N_("PAYS"), N_("MODEL"), N_("YEARLY CAP"),
                         N_("USED"), N_("MONTHS"), N_("STATE")},
              .rows = {}};
  for (const auto& each : list_of(answer, "vouchers")) {
    const auto models = names_in(each, "models");
    table.rows.push_back({text_of(each, "id"), text_of(each, "city"), text_of(each, "organisation"),
                          Cell::number(text_of(each, "percent") + "%"), models.empty() ? "*" : models,
                          Cell::number(money_of(each, "cap")), number_cell(each, "used"),
                          text_of(each, "from") + ".." + text_of(each, "until"), text_of(each, "state")});
  }
  return table;
}

Outcome run_voucher(Context& context, const Args& args) {
  auto whole = args;
  if (whole.words.empty()) whole.words = {"list"};
  return run_subcommand(context, whole, "voucher", voucher_subcommands);
}

}  // namespace hansa::client
