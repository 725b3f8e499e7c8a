// sites, capacity, version.
#include <chrono>
#include <cstdio>
#include <thread>

#include "hansa/types/translation.hpp"
#include "src/clients/command/jobs/anonymous.hpp"
#include "src/clients/command/submit/quote_table.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/centre_text.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/state_words.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/capacity_history.hpp"
#include "src/clients/command/verbs/maintenance_text.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

std::string amount(const nlohmann::json& object, const char* field) {
  char text[48];
  std::snprintf(text, sizeof text, "%g", number_of(object, field));
  return text;
}

std::string known(const nlohmann::json& object, const char* field) {
  const auto text = text_of(object, field);
  return text.empty() ? "?" : text;
}

std::string span_or(const nlohmann::json& object, const char* field, const char* otherwise) {
  return object.contains(field) && object[field].is_number() ? format_span(number_of(object, field)) : otherwise;
}

// "a100 16/48, cpu 3/64": free of all units.
std::string pools_text(const nlohmann::json& site) {
  if (flag_of(site, "is_centre")) return flag_of(site, "is_outer") ? tr("(outer centre)") : tr("(centre)");
  std::string text;
  for (const auto& pool : list_of(site, "pools")) {
    text += (text.empty() ? "" : ", ") + text_of(pool, "pool") + " " + known(pool, "units_free") + "/" +
            known(pool, "units");
  }
  return text.empty() ? "-" : text;
}

// "alive, drained from 2026-12-20 03:00 +0800"
std::string state_text(const nlohmann::json& site) {
  const auto state = state_in_words(text_of(site, "state"));
  const auto until = parse_utc(text_of(drain_of(site), "until"));
  if (flag_of(site, "draining")) return state + tr(", draining") + (until ? tr(" until {}", show_moment(*until)) : "");
  const auto from = parse_utc(text_of(object_of(site, "maintenance"), "from"));
  return state + (from ? tr(", drained from {}", show_moment(*from)) : "");
}

Cell link_text(const nlohmann::json& site) {
  if (!object_of(site, "closed_port").empty()) return Cell(tr("no files"), Colour::bad);
  return flag_of(site, "self") || flag_of(site, "connected") ? tr("yes") : tr("no");
}

// On standard error: the table is for scripts too.
void complain_of_closed_port(const nlohmann::json& site) {
  const auto port = object_of(site, "closed_port");
  if (port.empty()) return;
  const auto name = text_of(site, "site");
  const auto endpoint = text_of(port, "endpoint");
  const auto why = flag_of(port, "stalled") ? tr("large packets get lost")
                   : endpoint.empty()
                       ? tr("it announces no address for files")
                       : tr("the port for files of {}, {}, does not answer", text_of(port, "site"), endpoint);
  complain(tr("no files travel to or from {}: {} (since {}); hansa site check {} tests it", name, why,
              show_time(text_of(port, "since")), name));
}

void name_contact_if_lost(const nlohmann::json& site) {
  if (text_of(site, "state") != "failed" || text_of(site, "contact").empty()) return;
  complain(tr("{} does not answer: ask its operator ({})", text_of(site, "site"), harmless(text_of(site, "contact"))));
}

std::vector<Cell> site_row(const nlohmann::json& site) {
  const bool self = flag_of(site, "self");
  return {Cell(text_of(site, "site") + (self ? " *" : "")),
          Cell(state_text(site), colour_of_state(text_of(site, "state"))),
          link_text(site),
          Cell::number(self ? "-" : span_or(site, "rtt_s", "?")),
          Cell::number(self ? "-" : format_span(number_of(site, "age_s"))),
          text_of(site, "region"),
          pools_text(site)};
}

// What a site last said of its drain is out of date once it has failed or left.
Cell pool_state(const nlohmann::json& pool) {
  const auto state = text_of(pool, "state");
  if (flag_of(pool, "no_link")) return Cell(tr("no link"), Colour::bad);
  if (flag_of(pool, "draining") && state == "alive") return Cell(tr("drained"), Colour::waiting);
  return Cell(state_in_words(state), colour_of_state(state));
}

std::vector<Cell> pool_row(const nlohmann::json& pool) {
  const auto model = text_of(pool, "model");
  return {text_of(pool, "site"),
          pool_state(pool),
          text_of(pool, "pool"),
          model.empty() ? "cpu" : model,
          Cell::number(text_of(pool, "nodes")),
          Cell::number(known(pool, "units_free") + "/" + known(pool, "units")),
          Cell::number(amount(pool, "tflops_per_unit")),
          Cell::number(flag_of(pool, "price_hidden") ? tr("hidden") : amount(pool, "price_per_unit_hour")),
          Cell::number(number_of(pool, "wait_small_s") >= UINT32_MAX ? "?" : span_or(pool, "wait_small_s", "?")),
          Cell::number(format_span(number_of(pool, "age_s")))};
}

// "80 GiB, CUDA 12.2"
std::string card_facts_text(const nlohmann::json& pool) {
  const auto size = text_of(pool, "accelerator_gb"), cuda = text_of(pool, "cuda");
  return (size.empty() ? "" : size + " GiB") + (size.empty() || cuda.empty() ? "" : ", ") +
         (cuda.empty() ? "" : "CUDA " + cuda);
}

// Only where a pool has measured its accelerators.
void add_card_facts(const nlohmann::json& pools, Table& table) {
  if (std::all_of(pools.begin(), pools.end(), [](const auto& pool) { return card_facts_text(pool).empty(); })) return;
  if (!table.header.empty()) table.header.emplace_back(N_("EACH CARD"));
  for (std::size_t i = 0; i < pools.size(); ++i) table.rows[i].emplace_back(card_facts_text(pools[i]));
}

// A peer that this site knows by name alone, as after its start.
std::vector<Cell> unheard_row(const nlohmann::json& site) {
  return {Cell(site.is_string() ? site.get<std::string>() : "?"),
          Cell(tr("not heard yet")),
          tr("no"),
          Cell::number("?"),
          Cell::number("?"),
          "?",
          "?"};
}

// Right after its start, a daemon hears from its peers within a moment: a table without them would mislead.
Result<nlohmann::json> ask_settled(Daemon& daemon, const char* target) {
  constexpr int times_max = 50;  // the daemon itself expects news for two seconds
  for (int time = 1;; ++time) {
    const auto reply = daemon.ask({.target = target});
    if (!reply) return reply.error();
    auto answer = parse_answer(reply->body);
    if (!answer || !flag_of(*answer, "expects_news") || time == times_max) return answer;
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
}

struct Listing {
  const char* target;
  const char* list;
  std::vector<std::string> header;
  std::vector<Cell> (*row)(const nlohmann::json&);
};

Table table_of(const nlohmann::json& items, const Listing& listing, bool has_header) {
  Table table{.header = has_header ? listing.header : std::vector<std::string>{}, .rows = {}};
  for (const auto& item : items) table.rows.push_back(listing.row(item));
  add_card_facts(items, table);
  return table;
}

// Moves the summed pools out of the answer of /v1/capacity.
nlohmann::json take_summed_pools(nlohmann::json& answer) {
  auto own = nlohmann::json::array(), summed = nlohmann::json::array();
  for (const auto& pool : list_of(answer, "pools")) (pool.contains("region") ? summed : own).push_back(pool);
  answer["pools"] = std::move(own);
  return summed;
}

void print_with_tiers(nlohmann::json answer, const Listing& listing, bool has_header, bool coloured) {
  const auto summed = has_header ? take_summed_pools(answer) : nlohmann::json::array();
  auto table = table_of(list_of(answer, listing.list), listing, has_header);
  for (const auto& site : list_of(answer, "not_heard")) table.rows.push_back(unheard_row(site));
  print(table.text(coloured));
  if (!has_header) return;  // a script gets one table
  if (!summed.empty()) {
    table = table_of(summed, listing, true);
    table.header.front() = N_("THROUGH");
    print("\n" + tr("Other regions, as sums:") + "\n" + table.text(coloured));
  }
  print(other_regions_text(list_of(answer, "other_regions"), coloured));
  print(passed_runs_text(list_of(answer, answer.contains("sites") ? "sites" : "centres"), coloured));
}

Outcome show(Context& context, const Args& args, const Listing& listing) {
  if (!args.words.empty()) return usage_error(tr("unexpected argument '{}'", args.words.front()));
  if (args.has("json") && !args.has("anonymous")) {
    const auto reply = context.daemon.ask({.target = listing.target});
    return reply ? (print(reply->body + "\n"), Outcome(0)) : Outcome(reply.error());
  }
  const auto answer = ask_settled(context.daemon, listing.target);
  if (!answer) return answer.error();
  if (args.has("anonymous")) return print(anonymous_sites(*answer).dump() + "\n"), 0;
  print_with_tiers(*answer, listing, !args.has("noheader"), context.coloured);
  if (const auto rows = list_of(*answer, listing.list); !rows.empty() && flag_of(rows.front(), "price_hidden"))
    remark(why_prices_are_hidden());
  for (const auto& item : list_of(*answer, listing.list)) complain_of_closed_port(item);
  for (const auto& site : list_of(*answer, "sites")) name_contact_if_lost(site);
  return 0;
}

}  // namespace

Outcome run_sites(Context& context, const Args& args) {
  if (args.has("trust") && args.has("anonymous"))
    return usage_error(tr("give either --trust or --anonymous, not both"));
  if (args.has("trust")) return run_trust(context, args);
  return show(context, args,
              {"/v1/sites",
               "sites",
               {N_("SITE"), N_("STATE"), N_("LINK"), N_("RTT"), N_("AGE"), N_("REGION"), N_("FREE/UNITS")},
               site_row});
}

Outcome run_capacity(Context& context, const Args& args) {
  if (args.has("since")) return show_capacity_history(context, args);
  for (const auto* option : {"until", "region", "model", "by", "csv", "excel"}) {
    if (args.has(option)) return usage_error(tr("--{} needs --since, as in hansa capacity --since 30d", option));
  }
  return show(context, args,
              {"/v1/capacity",
               "pools",
               {N_("SITE"), N_("STATE"), N_("POOL"), N_("MODEL"), N_("NODES"), N_("FREE/UNITS"), N_("TFLOPS"),
                N_("PRICE/H"), N_("WAIT"), N_("AGE")},
               pool_row});
}

// The command's own version is worth something even when no daemon answers.
Outcome run_version(Context& context, const Args& args) {
  const auto reply = context.daemon.ask({.target = "/v1/version"});
  const auto answer = reply ? parse_answer(reply->body) : Result<nlohmann::json>(reply.error());
  if (args.has("json")) {
    nlohmann::ordered_json both{{"client", HANSA_VERSION}};
    both["daemon"] = answer ? *answer : nlohmann::json();
    print(both.dump() + "\n");
    return 0;
  }
  print("hansa " HANSA_VERSION "\n");
  if (!answer) return answer.error();
  print(tr("hansad {} at {}\n", text_of(*answer, "version"), text_of(*answer, "site")));
  return 0;
}

}  // namespace hansa::client
