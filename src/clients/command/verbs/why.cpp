// why: how the last choice for a job was made, from the note that its origin keeps.
#include <algorithm>
#include <cstdio>

#include "hansa/types/translation.hpp"
#include "src/clients/command/jobs/checkpoint_text.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/missed_files.hpp"
#include "src/clients/command/jobs/missing_report.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/centre_text.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/offer_text.hpp"
#include "src/clients/command/text/state_words.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/prepare_misses.hpp"
#include "src/clients/command/verbs/verbs.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

std::string decimal(double number) {
  char text[48];
  std::snprintf(text, sizeof text, number < 9'999 ? "%.4g" : "%.0f", number);
  return text;
}

std::string decimal_or_dash(double number) {
  return number > 0 ? decimal(number) : "-";
}

std::string span_or(double seconds, const std::string& nothing) {
  return seconds > 0 ? format_span(seconds) : nothing;
}

// "start 3.0s, run 2.5h": what the score is the sum of.
std::string terms_text(const nlohmann::json& site) {
  std::string text;
  if (!site.contains("terms") || !site["terms"].is_object()) return text;
  for (const auto& [name, seconds] : site["terms"].items()) {
    if (!seconds.is_number() || seconds.get<double>() == 0) continue;
    text += (text.empty() ? "" : ", ") + tr(name) + " " + format_span(seconds.get<double>());
  }
  return text;
}

bool made_offer(const nlohmann::json& site) {
  return site.is_object() && site.contains("terms");
}

// Each only where an offer has it.
void add_offer_figures(Table& table, const nlohmann::json& offers) {
  const auto add_column = [&](const char* head, const auto& text_in) {
    if (std::all_of(offers.begin(), offers.end(), [&](const auto& offer) { return text_in(offer).empty(); })) return;
    table.header.emplace_back(head);
    for (std::size_t i = 0; i < offers.size(); ++i) table.rows[i].emplace_back(text_in(offers[i]));
  };
  add_column(N_("COST"), [](const nlohmann::json& offer) { return text_of(offer, "cost"); });
  if (has_energy(offers)) add_energy_columns(table, offers, 0);
  add_column("", [](const nlohmann::json& offer) {
    return text_of(offer, "reason").empty() ? offer_remark(offer) : text_of(offer, "reason");
  });
}

// Lower scores are better: expected seconds to the job's end, with all considerations as seconds.
std::string offers_text(const nlohmann::json& sites, bool coloured) {
  Table table{.header = {N_("OFFER"), N_("POOL"), N_("MODEL"), N_("START IN"), N_("TRANSFER"), N_("TFLOPS"),
                         N_("PRICE/H"), N_("SCORE"), N_("MADE OF")},
              .rows = {}};
  auto offers = nlohmann::json::array();
  for (const auto& site : sites) {
    if (!made_offer(site)) continue;
    offers.push_back(site);
    const bool won = number_of(site, "chosen") > 0;
    table.rows.push_back({Cell(place_of_offer(site) + (won ? " <-" : ""), won ? Colour::good : Colour::none),
                          pool_of_offer(site), text_of(site, "model").empty() ? "cpu" : text_of(site, "model"),
                          Cell::number(span_or(number_of(site, "start"), tr("now"))),
                          Cell::number(span_or(number_of(site, "transfer"), "-")),
                          Cell::number(decimal_or_dash(number_of(site, "tflops"))),
                          Cell::number(decimal_or_dash(number_of(site, "price_per_hour"))),
                          Cell::number(decimal(number_of(site, "total"))), terms_text(site)});
  }
  add_offer_figures(table, offers);
  return table.rows.empty() ? "" : "\n" + table.text(coloured);
}

std::string lacking_text(const nlohmann::json& sites) {
  std::string text;
  for (const auto& site : sites) {
    const auto bytes = number_of(site, "missing_bytes", -1);
    if (bytes > 0)
      text += tr("{} lacks {} of the job's software and data\n", text_of(site, "site"), format_bytes(bytes));
    if (bytes == 0) text += tr("{} has the job's software and data\n", text_of(site, "site"));
  }
  return text;
}

std::string others_text(const nlohmann::json& note, bool coloured) {
  Table table{.header = {N_("NO OFFER"), N_("PART"), N_("REASON")}, .rows = {}};
  for (const auto& site : list_of(note, "sites")) {
    if (made_offer(site)) continue;
    table.rows.push_back({text_of(site, "site"), tr(text_of(site, "part")), text_of(site, "reason")});
  }
  std::string text = table.rows.empty() ? "" : "\n" + table.text(coloured);
  const auto more = number_of(note, "sites_left_out");
  if (more > 0) text += tr("and {} more sites that were not asked\n", decimal(more));
  return text;
}

// Estimates are of the moment of the choice: what they spoke of may since have been taken, by siblings above all.
std::string moment_text(const nlohmann::json& note) {
  const auto at = number_of(note, "at");
  const auto jobs = number_of(note, "jobs");
  std::string text = tr("the last call for bids") + (at > 0 ? ", " + show_time(at) : "");
  if (jobs > 1) text += tr(" (for {} equal jobs at once; estimates are for the first)", decimal(jobs));
  return text + ":\n";
}

// Nothing is noted of a job for which no other site was asked.
std::string unasked_text(const nlohmann::json& job, const std::string& named) {
  const bool is_array = !object_of(job, "array_counts").empty();
  if (is_array && named.find('_', named.rfind('-') + 1) != std::string::npos)
    return tr("task {} still waits in this array, so no site has been asked for it yet\n", named);
  if (is_array)
    return tr("each task of an array is placed by itself: ask for one, as in hansa why {}_TASK\n", text_of(job, "id"));
  const bool has_started = has_run(job) || !text_of(job, "started").empty();
  if (!has_started && !text_of(job, "host").empty()) return tr("no other site was asked for bids\n");
  if (!has_started && !object_of(job, "outcome").empty()) return tr("it ended before a site was chosen for it\n");
  return has_started ? tr("its own site started it and asked no other site for bids\n")
                     : tr("no site has been chosen for it yet\n");
}

std::string state_and_place(const nlohmann::json& job) {
  const auto id = text_of(job, "id"), host = text_of(job, "host"), reason = text_of(job, "reason");
  const auto state = state_in_words(text_of(job, "state")) + (reason.empty() ? "" : " (" + reason + ")");
  if (const auto way = way_to_job(job); !way.empty()) return tr("{} is {} {}\n", id, state, harmless(way));
  return host.empty() ? tr("{} is {}\n", id, state) : tr("{} is {} at {}\n", id, state, host);
}

// The job's reason may hold the advice already.
void print_missed(Daemon& daemon, const nlohmann::json& job) {
  const auto missed = files_missed_by(daemon, job);
  if (missed.empty()) return;
  for (const auto& path : missed) print(tr("missed") + ": " + staging::in_quotes(path) + "\n");
  const auto command = command_to_send_missed(job);
  if (text_of(job, "reason").find(command) == std::string::npos)
    print(tr("to send such files from now on, run: {}", command) + "\n");
  if (would_standing_consent_cover(missed)) print(advice_of_standing_consent() + "\n");
}

}  // namespace

Outcome run_why(Context& context, const Args& args) {
  if (args.words.size() != 1) return usage_error(tr("name one job, as in hansa why wujiang-1042"));
  if (auto named = check_jobs(args.words); !named) return named.error();
  const auto reply = context.daemon.ask({.target = "/v1/jobs/" + escape(args.words.front()) + "/why"});
  if (!reply) return reply.error();
  if (args.has("json")) return print(reply->body + "\n"), 0;
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  const auto job = answer->contains("job") ? (*answer)["job"] : nlohmann::json();
  const auto note = answer->contains("note") ? (*answer)["note"] : nlohmann::json();
  print(state_and_place(job));
  if (const auto next = text_of(job, "next"); !next.empty()) print(tr("next: ") + next + "\n");
  const auto dependency = text_of(object_of(job, "submission"), "dependency");
  if (!dependency.empty() && text_of(job, "state") == "PENDING") print(tr("depends on: {}\n", dependency));
  if (const auto queue = text_of(*answer, "queue"); !queue.empty())
    print(tr("may start") + ": " + show_time(text_of(job, "expected_start")) + "; " + queue + "\n");
  if (const auto checkpoint = checkpoint_text(job); !checkpoint.empty()) print(tr("checkpoint: ") + checkpoint + "\n");
  for (const auto& line : MissingFiles(job).lines()) print(tr("missing: ") + line + "\n");
  print_missed(context.daemon, job);
  for (const auto& line : list_of(object_of(job, "submission"), "remarks")) {
    if (line.is_string()) print(tr("remark") + ": " + harmless(line.get<std::string>()) + "\n");
  }
  if (note.is_string()) return print(harmless(note.get<std::string>()) + "\n"), 0;
  if (!note.is_object()) return print(unasked_text(job, args.words.front())), 0;
  print("\n" + moment_text(note));
  const auto how = text_of(note, "how");
  const auto offers = offers_text(list_of(note, "sites"), context.coloured);
  if (!how.empty()) print(harmless(how) + "\n");
  if (how.empty() && offers.empty()) print(tr("no site made a bid\n"));
  print(offers + lacking_text(list_of(note, "sites")) + others_text(note, context.coloured));
  return 0;
}

}  // namespace hansa::client
