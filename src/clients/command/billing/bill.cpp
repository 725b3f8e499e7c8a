#include <cmath>
#include <ctime>
#include <filesystem>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/billing/bill_tables.hpp"
#include "src/clients/command/billing/billing_verbs.hpp"
#include "src/clients/command/billing/billing_words.hpp"
#include "src/clients/command/billing/charge_export.hpp"
#include "src/clients/command/billing/paper_page.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/shared/helper.hpp"
#include "src/clients/command/shared/named_file.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

std::string bill_path(const Args& args) {
  return "/v1/bills/" + escape(args.words[1]);
}

void print_bills(const Context& context, const Args& args, const nlohmann::json& answer) {
  auto table = bills_table(answer);
  if (args.has("noheader")) table.header.clear();
  print(args.has("json") ? answer.dump() + "\n" : table.text(context.coloured));
}

Outcome post_bill(Context& context, const Args& args, const char* act, const nlohmann::ordered_json& body) {
  const auto answer = post_json(context.daemon, bill_path(args) + act, body);
  if (!answer) return answer.error();
  print_bills(context, args, *answer);
  if (flag_of(*answer, "repeated")) complain(tr("this was recorded before: nothing changed"));
  return 0;
}

// "now" is sent as a future time, which the daemon replaces by its own clock. A time of day alone is refused, because
// it could mean today or yesterday.
Result<std::int64_t> parse_until_ms(std::string text) {
  const auto now_s = std::time(nullptr);
  const auto wrong = usage_error(tr("--until '{}' is not a time: write now, 2026-12-20 or '2026-12-20 18:00'", text));
  if (text == "now") text = "+24h";
  if (text.find_first_of("+-") == std::string::npos) return wrong;
  if (!text.starts_with('+') && text.find(':') == std::string::npos) text += " 00:00";
  double fraction = 0;
  if (const auto point = text.find('.'); point != std::string::npos && text.find(':') < point) {
    const auto length = text.find_first_not_of("0123456789", point + 1) - point;
    fraction = std::strtod(text.substr(point, length).c_str(), nullptr);
    text.erase(point, length);
  }
  const auto moment = parse_moment(text, now_s);
  if (!moment || *moment <= 0) return wrong;
  return *moment * 1000 + std::lround(fraction * 1000);
}

Outcome close_bills(Context& context, const Args& args) {
  if (args.has("month") && args.has("until")) return usage_error(tr("give either --month or --until, not both"));
  nlohmann::ordered_json body{{"contract", args.last("contract").value_or("")}};
  if (args.words.size() == 2) body["site"] = args.words[1];
  if (const auto month = args.last("month")) body["month"] = *month;
  if (const auto text = args.last("until")) {
    const auto until = parse_until_ms(*text);
    if (!until) return until.error();
    body["until_ms"] = *until;
  }
  const auto answer = post_json(context.daemon, "/v1/bills", body);
  if (!answer) return answer.error();
  const bool is_empty = list_of(*answer, "bills").empty();
  if (!is_empty || args.has("json")) print_bills(context, args, *answer);
  if (is_empty)
    complain(
        tr("this site has nothing to bill up to then: hansa bill list shows bills and open charges, and --until now "
           "includes this month"));
  return 0;
}

Outcome list_bills(Context& context, const Args& args) {
  const auto answer = read_in_period(context.daemon, args, "/v1/bills", {"bills"}, lasts_into);
  if (!answer) return answer.error();
  print_bills(context, args, *answer);
  if (args.has("json") || args.has("noheader")) return 0;
  for (const auto part : {lists_table, credits_table}) print_section(part(*answer), context.coloured);
  return 0;
}

Status write_bill(Context& context, const Args& args, const nlohmann::json& bill) {
  const auto charges = bill_path(args) + "/charges?";
  if (args.words[0] == "export" || (args.words[0] == "show" && args.has("json")))
    return print_charges_json(context.daemon, charges + "signed=1", "{\"bill\":" + bill.dump(2) + ",\n");
  const auto paper = read_json(context.daemon, bill_path(args) + "/paper");
  if (args.words[0] == "print")
    return paper ? print_bill_page(context.daemon, charges + "signed=1", bill, *paper) : paper.error();
  auto facts = bill_facts(bill);
  if (paper) add_paper_facts(facts, *paper);  // an older daemon lacks the route /paper
  print(facts.text(context.coloured));
  if (paper && !args.has("noheader")) print_section(paper_pools_table(*paper), context.coloured);
  print("\n");
  return print_charges_table(context, charges, !args.has("noheader"));
}

Outcome show_bill(Context& context, const Args& args) {
  if (auto chosen = choose_paper_language(args); !chosen) return chosen.error();
  const auto bill = read_json(context.daemon, bill_path(args));
  const auto written = bill ? write_bill(context, args, *bill) : bill.error();
  return written ? Outcome(0) : written.error();
}

Result<nlohmann::json> send_bill_file(Daemon& daemon, const std::string& path) {
  const auto file = read_named_file(path, std::size_t{64} << 20);
  const auto reply = file ? daemon.ask({.method = "POST", .target = "/v1/bill-imports", .body = *file}) : file.error();
  return reply ? parse_answer(reply->body) : reply.error();
}

Outcome import_bill(Context& context, const Args& args) {
  const auto answer = send_bill_file(context.daemon, args.words[1]);
  if (!answer) return answer.error();
  print_bills(context, args, *answer);
  if (flag_of(*answer, "repeated")) complain(tr("this was recorded before: nothing changed"));
  return 0;
}

// The argument is a file if it has a dot or a slash, since no bill's name has either.
Outcome sign_bill(Context& context, const Args& args) {
  auto named = args;
  std::error_code unknown;
  if (args.words[1].find_first_of("./") != std::string::npos &&
      std::filesystem::is_regular_file(args.words[1], unknown)) {
    const auto answer = send_bill_file(context.daemon, args.words[1]);
    if (!answer) return answer.error();
    for (const auto& bill : list_of(*answer, "bills")) named.words[1] = text_of(bill, "id");
  }
  return post_bill(context, named, "/sign", nlohmann::ordered_json::object());
}

Outcome object_or_correct(Context& context, const Args& args) {
  const auto charge = parse_count(args.words[2]);
  if (!charge || *charge == 0)
    return usage_error(tr("'{}' is not the number of a charge: hansa bill show lists them", args.words[2]));
  nlohmann::ordered_json body{{"charge", *charge}, {"reason", *args.last("reason")}};
  if (args.words[0] == "object") return post_bill(context, args, "/objections", body);
  if (auto read = put_amount(body, "amount", args.words[3]); !read) return read.error();
  auto posted = post_bill(context, args, "/corrections", body);
  if (posted && !args.has("json")) complain(tr("the correction is a line of the next bill; this bill stays as it is"));
  return posted;
}

Outcome record_payment(Context& context, const Args& args) {
  nlohmann::ordered_json body{{"reference", *args.last("reference")}};
  if (auto read = args.words.size() == 3 ? put_amount(body, "amount", args.words[2]) : success(); !read)
    return read.error();
  return post_bill(context, args, "/payments", body);
}

// The helper program hansa-init does the work, because it has the code for keys and signatures.
Outcome verify_bill(Context&, const Args& args) {
  std::vector<std::string> words{"--verify-bill", args.words[1]};
  for (const auto& [name, value] : args.given) {
    if (name == "key") words.push_back(value);
  }
  return run_reporting_helper(args, words);
}

constexpr Subcommand bill_subcommands[] = {
    {"close [SITE] [--month=MONTH] [--until=TIME] [--contract=TEXT]", close_bills},
    {"list [--since=WHEN] [--until=WHEN]", list_bills},
    {"show BILL", show_bill},
    {"sign BILL", sign_bill},
    {"object BILL CHARGE --reason=TEXT", object_or_correct},
    {"correct BILL CHARGE AMOUNT --reason=TEXT", object_or_correct},
    {"paid BILL [AMOUNT] --reference=TEXT", record_payment},
    {"export BILL", show_bill},
    {"import FILE", import_bill},
    {"print BILL [--language=en|zh]", show_bill},
    {"verify FILE [--key=KEY]", verify_bill},
};

}  // namespace

Outcome run_bill(Context& context, const Args& args) {
  auto whole = args;
  if (whole.words.empty()) whole.words = {args.has("since") ? "list" : "close"};
  return run_subcommand(context, whole, "bill", bill_subcommands);
}

}  // namespace hansa::client
