#include "src/clients/command/billing/billing_words.hpp"
#include "src/clients/command/billing/chosen_organisation.hpp"
#include "src/clients/command/billing/selling_verb.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

Table selling_facts(const nlohmann::json& prices) {
  Table facts;
  const auto margin = text_of(prices, "margin");
  add_fact(facts, N_("margin"), margin == "none" ? "-" : margin + "%");
  if (!amount_in(prices, "reclaimable_discount").is_zero())
    add_fact(facts, N_("off the list if reclaimable"), text_of(prices, "reclaimable_discount") + "%");
  add_fact(facts, N_("offers above the price"),
           flag_of(prices, "allow_loss") ? tr("are taken") : tr("are passed over"));
  if (!amount_in(prices, "storage_price").is_zero())
    add_fact(facts, N_("storage"),
             tr("{} a day for each GiB beyond {}", money_of(prices, "storage_price"), text_of(prices, "free_gib")));
  return facts;
}

// The organisations' names by id. Empty if the daemon does not answer, and the ids are then shown instead.
nlohmann::json names_of_customers(Daemon& daemon) {
  auto names = nlohmann::json::object();
  if (const auto answer = read_json(daemon, "/v1/organisations")) {
    for (const auto& each : list_of(*answer, "organisations")) names[text_of(each, "id")] = text_of(each, "name");
  }
  return names;
}

Table with_selling_entries(Table table, const nlohmann::json& entries, const std::string& unit,
                           const nlohmann::json& names = nlohmann::json::object()) {
  for (const auto& entry : entries.items())
    table.rows.push_back(
        {names.value(entry.key(), entry.key()), Cell::number(text_of(entries, entry.key().c_str()) + unit)});
  return table;
}

// Warns of price settings that would keep jobs from running.
void warn_of_unsold(const nlohmann::json& prices, const nlohmann::json& names) {
  const bool has_margin = text_of(prices, "margin") != "none";
  if (!has_margin && !object_of(prices, "prices").empty())
    return complain(tr("other models are not sold: give each a price, or set a margin"));
  const auto percent = [](Amount amount) { return static_cast<double>(amount.millionths) / one_million; };
  const auto discounts = object_of(prices, "discounts");
  const auto raised = 100 + (has_margin ? percent(amount_in(prices, "margin")) : 0);
  for (const auto& entry : discounts.items()) {
    if (!flag_of(prices, "allow_loss") && raised * (100 - percent(amount_in(discounts, entry.key().c_str()))) < 10'000)
      complain(tr("the discount of {} exceeds the margin, so its jobs wait: lower it, or run hansa selling allow-loss",
                  names.value(entry.key(), entry.key())));
  }
}

Outcome print_selling(Context& context, const Args& args, const Result<nlohmann::json>& prices) {
  if (!prices) return prices.error();
  if (args.has("json")) return print(prices->dump() + "\n"), 0;
  const auto names = names_of_customers(context.daemon);
  print(selling_facts(*prices).text(context.coloured));
  print_section(with_selling_entries({.header = {N_("MODEL"), N_("PRICE")}, .rows = {}}, object_of(*prices, "prices"),
                                     " " + text_of(*prices, "currency")),
                context.coloured);
  print_section(with_selling_entries({.header = {N_("ORGANISATION"), N_("DISCOUNT")}, .rows = {}},
                                     object_of(*prices, "discounts"), "%", names),
                context.coloured);
  warn_of_unsold(*prices, names);
  return 0;
}

Outcome show_selling(Context& context, const Args& args) {
  return print_selling(context, args, read_json(context.daemon, "/v1/selling"));
}

Status put_setting(nlohmann::ordered_json& body, const std::string& field, const std::string& text, const char* none) {
  if (text != "none") return put_amount(body, field.c_str(), text);
  body[field] = none;
  return success();
}

Status put_selling_change(Daemon& daemon, const Args& args, nlohmann::ordered_json& body) {
  const auto& what = args.words[0];
  auto value = args.words.back();
  if (const auto gib = args.last("free")) {
    if (auto read = put_setting(body, "free_gib", *gib, "0"); !read) return read;
  }
  if (what == "storage") return put_setting(body, "storage_price", value, "0");
  if (what == "price") return put_setting(body["prices"], args.words[1], value, "none");
  if (value.ends_with('%')) value.pop_back();
  if (what == "margin") return put_setting(body, "margin", value, "none");
  if (what == "reclaimable") return put_setting(body, "reclaimable_discount", value, "0");
  const auto organisation = chosen_organisation(daemon, args.words[1]);
  return organisation ? put_setting(body["discounts"], text_of(*organisation, "id"), value, "none")
                      : organisation.error();
}

Outcome change_selling(Context& context, const Args& args) {
  auto body = nlohmann::ordered_json::object();
  if (auto read = put_selling_change(context.daemon, args, body); !read) return read.error();
  return print_selling(context, args, post_json(context.daemon, "/v1/selling", body));
}

Outcome decide_on_loss(Context& context, const Args& args) {
  const nlohmann::ordered_json body{{"allow_loss", args.words[0] == "allow-loss"}};
  return print_selling(context, args, post_json(context.daemon, "/v1/selling", body));
}

// The margin is the difference of the rounded sales and purchases, so that the three printed figures add up.
Outcome show_earnings(Context& context, const Args& args) {
  const auto month = args.last("month");
  const auto is_month_of = [](const ListedPeriod& period, const nlohmann::json& row) {
    return period.touches_months(text_of(row, "month"), text_of(row, "month"));
  };
  const auto answer = read_in_period(context.daemon, args, "/v1/earnings" + (month ? "?month=" + escape(*month) : ""),
                                     {"organisations", "months"}, is_month_of);
  if (!answer) return answer.error();
  if (args.has("json")) return print(answer->dump() + "\n"), 0;
  Table table{.header = {N_("MONTH"), N_("ORGANISATION"), N_("SALES"), N_("PURCHASES"), N_("MARGIN"), ""}, .rows = {}};
  for (const auto* list : {"organisations", "months"}) {
    for (const auto& row : list_of(*answer, list)) {
      const auto sales = rounded_to_cents(amount_in(row, "sales"));
      const auto purchases = rounded_to_cents(amount_in(row, "purchases"));
      table.rows.push_back({text_of(row, "month"),
                            row.contains("name") ? text_of(row, "name") : tr("all organisations"),
                            Cell::number(format_amount(sales)), Cell::number(format_amount(purchases)),
                            Cell::number(format_amount(sales - purchases)), text_of(row, "currency")});
    }
  }
  print(table.text(context.coloured));
  return 0;
}

constexpr Subcommand selling_subcommands[] = {
    {"show", show_selling},
    {"margin PERCENT", change_selling},
    {"price MODEL AMOUNT", change_selling},
    {"reclaimable PERCENT", change_selling},
    {"discount ORGANISATION PERCENT", change_selling},
    {"storage AMOUNT [--free=GIB]", change_selling},
    {"allow-loss", decide_on_loss},
    {"refuse-loss", decide_on_loss},
    {"earnings [--month=MONTH] [--since=WHEN] [--until=WHEN]", show_earnings},
};

}  // namespace

Outcome run_selling(Context& context, const Args& args) {
  auto whole = args;
  if (whole.words.empty()) whole.words = {"show"};
  return run_subcommand(context, whole, "selling", selling_subcommands);
}

}  // namespace hansa::client
