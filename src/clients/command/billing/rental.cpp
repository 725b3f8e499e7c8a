#include <cmath>
#include <thread>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/billing/billing_words.hpp"
#include "src/clients/command/billing/chosen_organisation.hpp"
#include "src/clients/command/billing/rental_verb.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

constexpr std::pair<std::string_view, const char*> withdrawal_texts[] = {
    {"by_host", N_("{} was withdrawn by its host")},
    {"by_renter", N_("{} was declined by the site that it was offered to")},
    {"expired", N_("{} has expired: its host can make a new offer")},
    {"credit_limit", N_("{} was not confirmed: it exceeds the credit limit that its host gives")},
    {"nodes_taken", N_("{} was not confirmed: its host no longer has the nodes")},
    {"renter_restored", N_("{} was not confirmed, since the renter was restored from a backup: ask for a new offer")},
};

std::string rental_state(const nlohmann::json& rental) {
  static constexpr const char* known[] = {N_("preparing"), N_("offered"), N_("accepted"),
                                          N_("confirmed"), N_("active"),  N_("withdrawn")};
  auto state = text_of(rental, "state");
  if (state == "ended") return tr("has ended");
  return std::ranges::count(known, state) > 0 ? tr(state) : state;
}

Table rentals_table(const nlohmann::json& rentals) {
  Table table{
      .header = {N_("RENTAL"), N_("STATE"), N_("RENTER"), N_("BUDGET"), N_("POOL"), N_("NODES"), N_("FIRST DAY"),
                 N_("DAYS"), N_("PER DAY"), N_("TOTAL"), N_("CHARGED"), N_("CURRENCY"), N_("USED")},
      .rows = {}};
  for (const auto& each : rentals) {
    const auto used = std::to_string(std::lround(each.value("utilisation", 0.0) * 100)) + "%";
    table.rows.push_back({text_of(each, "id"), rental_state(each), text_of(each, "renter"), text_of(each, "budget"),
                          text_of(each, "pool"), number_cell(each, "nodes"), text_of(each, "first_day"),
                          number_cell(each, "days"), number_cell(each, "day_price"), number_cell(each, "total"),
                          number_cell(each, "charged"), text_of(each, "currency"), used});
  }
  return table;
}

std::string why_withdrawn(const nlohmann::json& rental) {
  for (const auto& [word, text] : withdrawal_texts) {
    if (word == text_of(rental, "withdrawn")) return tr(text, text_of(rental, "id"));
  }
  return {};
}

std::string next_step_of_rental(const nlohmann::json& rental) {
  const auto id = text_of(rental, "id"), state = text_of(rental, "state"), command = text_of(rental, "command");
  const auto host = text_of(rental, "host"), renter = text_of(rental, "renter");
  const auto enders = list_of(rental, "end_signed_by");
  if (state == "preparing")
    return tr("{} is offered once Slurm keeps its nodes. Slurm's administrator runs:", id) + "\n" + command;
  if (!command.empty()) return tr("Slurm still keeps the nodes of {}. Its administrator runs:", id) + "\n" + command;
  if (state == "ended" || state == "withdrawn") return {};
  if (state == "offered" && enders.empty())
    return tr("the operator of {} can accept until {}: hansa rental accept {}", renter,
              show_time(text_of(rental, "expires")), id);
  if (state == "offered" || state == "accepted") return tr("{} waits for the answer of {}", id, host);
  if (enders.size() == 1)
    return tr("to end it early, the operator of {} must agree: hansa rental end {}", enders[0] == host ? renter : host,
              id);
  return enders.empty() ? "" : tr("{} ends with the day on which its last running job ends", id);
}

void print_rentals(const Context& context, const Args& args, const nlohmann::json& rentals) {
  auto table = rentals_table(rentals);
  if (args.has("noheader")) table.header.clear();
  print(table.text(context.coloured));
  for (const auto& each : rentals) {
    if (const auto step = next_step_of_rental(each); !step.empty() && !args.has("noheader")) print(step + "\n");
  }
}

Outcome show_rental(const Context& context, const Args& args, const Result<nlohmann::json>& rental) {
  if (!rental) return rental.error();
  args.has("json") ? print(rental->dump() + "\n") : print_rentals(context, args, nlohmann::json::array({*rental}));
  return 0;
}

// Polls for `wait_s` while `waits` holds. Keep that short: an answer that does not come at once may take very long.
template <class Waits>
Result<nlohmann::json> await_rental(Daemon& daemon, const std::string& name, int wait_s, Waits waits) {
  for (int tries = 10 * wait_s;; --tries) {
    auto rental = read_json(daemon, "/v1/rentals/" + escape(name));
    if (tries <= 0 || !waits(rental ? text_of(*rental, "state") : "")) return rental;
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

Outcome list_rentals(Context& context, const Args& args) {
  const auto answer = read_in_period(context.daemon, args, "/v1/rentals", {"rentals"}, lasts_into);
  if (!answer) return answer.error();
  args.has("json") ? print(answer->dump() + "\n") : print_rentals(context, args, list_of(*answer, "rentals"));
  return 0;
}

Result<nlohmann::ordered_json> rental_offer_form(const Args& args) {
  nlohmann::ordered_json body;
  for (const auto* name : {"to", "pool", "from"}) body[name] = args.last(name).value_or("");
  for (const std::string name : {"nodes", "days"}) {
    const auto count = parse_count(args.last(name).value_or(""));
    if (!count) return usage_error(concerning("--" + name, count.error()));
    body[name] = *count;
  }
  if (auto read = put_amount(body, "price", args.last("price").value_or("")); !read) return read.error();
  if (const auto text = args.last("expires")) {
    const auto valid_s = parse_duration_s(*text).value_or(0);
    if (valid_s == 0 || valid_s > 366ull * 86'400)
      return usage_error(tr("--expires must be a time from 1s to 366d, such as 12h"));
    body["valid_s"] = valid_s;
  }
  return body;
}

Outcome offer_rental(Context& context, const Args& args) {
  const auto body = rental_offer_form(args);
  if (!body) return body.error();
  auto rental = post_json(context.daemon, "/v1/rentals", *body);
  if (rental && flag_of(*rental, "repeated"))
    rental = await_rental(context.daemon, text_of(*rental, "id"), 15,
                          [](const auto& state) { return state == "preparing"; });
  if (rental && flag_of(*rental, "rests_on_taints"))
    complain(tr("Hansa keeps only its own jobs off these nodes: taint them against all other pods"));
  return show_rental(context, args, rental);
}

Outcome accept_rental(Context& context, const Args& args) {
  const auto& name = args.words[1];
  auto body = nlohmann::ordered_json::object();
  if (const auto budget = args.last("account")) body["budget"] = *budget;
  if (const auto company = args.last("org")) {
    const auto organisation = chosen_organisation(context.daemon, *company);
    if (!organisation) return organisation.error();
    body["organisation"] = text_of(*organisation, "id");
  }
  (void)await_rental(context.daemon, name, 1, [](const auto& state) { return state.empty(); });
  auto rental = post_json(context.daemon, "/v1/rentals/" + escape(name) + "/accept", body);
  if (rental) rental = await_rental(context.daemon, name, 5, [](const auto& state) { return state == "accepted"; });
  if (rental && text_of(*rental, "state") == "withdrawn") return refusal(why_withdrawn(*rental));
  return show_rental(context, args, rental);
}

Outcome end_rental(Context& context, const Args& args) {
  const auto path = "/v1/rentals/" + escape(args.words[1]);
  const auto ended = post_json(context.daemon, path + "/end", nlohmann::ordered_json::object());
  return show_rental(context, args, ended ? read_json(context.daemon, path) : ended);
}

constexpr Subcommand rental_subcommands[] = {
    {"list [--since=WHEN] [--until=WHEN]", list_rentals},
    {"offer --to=SITE --pool=POOL --nodes=COUNT --from=DAY --days=COUNT --price=AMOUNT [--expires=TIME]", offer_rental},
    {"accept RENTAL [--account=BUDGET] [--org=NAME]", accept_rental},
    {"end RENTAL", end_rental},
};

}  // namespace

Outcome run_rental(Context& context, const Args& args) {
  auto whole = args;
  if (whole.words.empty()) whole.words = {"list"};
  return run_subcommand(context, whole, "rental", rental_subcommands);
}

}  // namespace hansa::client
