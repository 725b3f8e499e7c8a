#include "src/clients/command/billing/billing_words.hpp"

#include <algorithm>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

bool fits_form(const Args& args, std::string_view form) {
  std::size_t least = 0;
  std::size_t most = 0;
  std::vector<std::string> options{"json", "noheader"};
  for (auto part : split(form, ' ')) {
    const bool is_needed = !part.starts_with('[');
    if (!is_needed) part = part.substr(1, part.size() - 2);
    if (part.starts_with("--")) {
      options.push_back(part.substr(2, part.find('=') - 2));
      if (is_needed && args.last(options.back()).value_or("").empty()) return false;
    } else {
      most += part.ends_with("…") ? args.words.size() : 1;
      least += is_needed ? 1 : 0;
    }
  }
  const auto is_known = [&](const auto& given) { return std::count(options.begin(), options.end(), given.first) > 0; };
  const auto& words = args.words;
  return words.size() >= least && words.size() <= most && std::count(words.begin(), words.end(), "") == 0 &&
         std::all_of(args.given.begin(), args.given.end(), is_known);
}

}  // namespace

Outcome run_subcommand(Context& context, const Args& args, std::string_view verb, std::span<const Subcommand> known) {
  std::string words;
  for (const auto& [form, run] : known) {
    const auto word = form.substr(0, form.find(' '));
    if (word == args.words.front())
      return fits_form(args, form) ? run(context, args) : usage_error(tr("write hansa {} {}", verb, form));
    words.append(words.empty() ? "" : ", ").append(word);
  }
  return usage_error(tr("'{}' is unknown: choose one of {}", args.words.front(), words));
}

Result<nlohmann::json> read_in_period(Daemon& daemon, const Args& args, const std::string& target,
                                      std::initializer_list<const char*> lists, IsInPeriod is_in_period) {
  const auto period = period_of(args);
  auto answer = period ? read_json(daemon, target) : period.error();
  if (!answer || !period->is_limited()) return answer;
  for (const auto* list : lists) {
    auto kept = nlohmann::json::array();
    for (const auto& row : list_of(*answer, list)) {
      if (is_in_period(*period, row)) kept.push_back(row);
    }
    (*answer)[list] = std::move(kept);
  }
  return answer;
}

bool lasts_into(const ListedPeriod& period, const nlohmann::json& row) {
  return period.overlaps(text_of(row, "from"), text_of(row, "until"));
}

Result<nlohmann::json> post_json(Daemon& daemon, const std::string& target, const nlohmann::ordered_json& body) {
  const auto reply = daemon.ask({.method = "POST", .target = target, .json = &body});
  return reply ? parse_answer(reply->body) : reply.error();
}

Status put_amount(nlohmann::ordered_json& body, const char* field, const std::string& text) {
  const auto parts = split(text, ' ');
  const auto amount = hansa::parse_amount(parts.size() == 1 ? parts.front() : text);
  if (!amount)
    return usage_error(
        tr("'{}' is not an amount: write it as in 1200.50, without commas or a currency, with at most 12 digits before "
           "the point and 6 after it",
           text));
  body[field] = format_amount(*amount);
  return success();
}

std::vector<std::string> typed_list(std::string text) {
  for (const std::string_view mark : {"，", "、", "\r", "\n", ", "}) {
    for (auto at = text.find(mark); at != std::string::npos; at = text.find(mark, at))
      text.replace(at, mark.size(), ",");
  }
  return split(text, ',');
}

std::vector<std::string> typed_names(std::string text) {
  std::replace(text.begin(), text.end(), ' ', ',');
  for (auto at = text.find(",(token)"); at != std::string::npos; at = text.find(",(token)")) text[at] = ' ';
  return typed_list(std::move(text));
}

std::string names_in(const nlohmann::json& budget, const char* field) {
  std::string text;
  for (const auto& name : list_of(budget, field)) text += (text.empty() ? "" : ",") + name.get<std::string>();
  return text;
}

Cell budget_state(const nlohmann::json& budget) {
  if (flag_of(budget, "closed")) return {tr("closed"), Colour::faint};
  return flag_of(budget, "low") ? Cell(tr("low"), Colour::bad) : Cell(tr("open"));
}

Amount amount_in(const nlohmann::json& object, const char* field) {
  const auto amount = hansa::parse_amount(text_of(object, field));
  return amount ? *amount : Amount{};
}

Cell number_cell(const nlohmann::json& object, const char* field) {
  const auto text = text_of(object, field);
  return Cell::number(text.empty() ? "-" : text);
}

void add_fact(Table& table, const char* label, const std::string& text) {
  if (!text.empty()) table.rows.push_back({Cell(tr(label), Colour::faint), text});
}

void print_section(const Table& table, bool coloured) {
  if (!table.rows.empty()) print("\n" + table.text(coloured));
}

}  // namespace hansa::client
