#include "src/clients/command/verbs/at_terminal.hpp"

#include <algorithm>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/clients/command/jobs/guests.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/shared/actions.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/text_width.hpp"

namespace hansa::client {
namespace {

std::string ask_about_discard(Daemon&, const Args& args) {
  std::string jobs;
  for (const auto& job : args.words) jobs += (jobs.empty() ? "" : ", ") + job;
  return tr("This deletes the results and logs of {} at this site.", jobs);
}

// Jobs that are named one by one are cancelled without a question. A filter may match far more than its user expects.
std::string ask_about_cancel(Daemon& daemon, const Args& args) {
  auto selector = selector_of(args);
  if (!args.words.empty() || !selector || *selector == JobSelector{}) return {};
  if (selector->source == JobSource::any) selector->source = JobSource::own;
  const auto jobs = list_jobs(daemon, {*selector, "id"});
  if (!jobs) return tr("This cancels all jobs that match.");
  if (jobs->empty()) return {};
  return jobs->size() == 1 ? tr("This cancels {}, the only job that matches.", text_of(jobs->front(), "id"))
                           : tr("This cancels the {} jobs that match, among them {}.", std::to_string(jobs->size()),
                                text_of(jobs->front(), "id"));
}

std::string ask_about_guests(Daemon&, const Args& args) {
  if (!args.has("cancel-guests")) return {};
  return args.words.empty() ? tr("This cancels all jobs of other sites at this site.")
                            : tr("This cancels all jobs of {} at this site.", args.words[0]);
}

std::string ask_about_versions(Daemon&, const Args& args) {
  const auto& name = args.words[1];
  return !name.contains('@') ? tr("This deletes all versions of {}, with their files.", name)
                             : tr("This deletes the version {}, with its files.", name);
}

bool is_only_sponsor(const nlohmann::json& federation) {
  std::vector<bool> is_self;  // for each sponsor, whether it is this site
  for (const auto& site : list_of(federation, "sites")) {
    if (text_of(site, "standing") == "member" && site.value("sponsors_within", nlohmann::json()).is_string())
      is_self.push_back(flag_of(site, "self"));
  }
  return is_self == std::vector<bool>{true};
}

std::string ask_about_leave(Daemon& daemon, const Args& args) {
  const auto federation = read_json(daemon, "/v1/federation");
  if (!args.words.empty() || (federation && text_of(*federation, "federation").empty())) return {};  // the verb refuses
  auto text = tr("This site leaves its federation, and closes its last bills. It needs a new invitation to return.");
  if (federation && is_only_sponsor(*federation))
    text += "\n" + tr("This site is the only sponsor: afterwards nobody can invite a site. To avoid that, first let "
                      "the members vote with hansa federation sponsor SITE.");
  return args.has("cancel-guests") ? text + "\n" + ask_about_guests(daemon, args) : text;
}

std::string ask_about_eviction(Daemon&, const Args& args) {
  const auto& site = args.words[0];
  const auto text = args.has("withdraw") ? tr("This withdraws the admission of {} to the federation.", site)
                                         : tr("This casts this site's vote to put {} out of the federation.", site);
  return args.has("subtree") ? text + "\n" + tr("It also covers all sites that joined through {}.", site) : text;
}

std::string ask_about_closing_bills(Daemon&, const Args& args) {
  if (args.has("since")) return {};  // with --since the command only lists bills
  const auto end = args.last("until").value_or(args.last("month").value_or(tr("the end of last month")));
  return (args.words.size() > 1 ? tr("This closes a bill for {}, with its open charges up to {}.", args.words[1], end)
                                : tr("This closes a bill for each site that has open charges up to {}.", end)) +
         "\n" + tr("To see the bills and the open charges, run hansa bill list.");
}

std::string ask_about_payment(Daemon&, const Args& args) {
  return args.words.size() > 2 ? tr("This records a payment of {} for the bill {}.", args.words[2], args.words[1])
                               : tr("This records that the bill {} is paid in full.", args.words[1]);
}

std::string ask_about_statement(Daemon&, const Args& args) {
  const auto month = args.last("month");
  if (!args.has("close") || !month) return {};
  return tr("This closes the statement of {}. Later lines go to the next statement.", *month);
}

std::string ask_about_reclaim(Daemon&, const Args& args) {
  return args.has("end") ? "" : tr("This gives notice to all reclaimable jobs in the pool {}.", args.words[0]);
}

struct Question {
  std::string_view verb;
  std::string_view action;
  std::size_t words = 0;  // with fewer words, counting the action, the verb fails, so no question is asked
  // The question is either `sentence`, whose {} are filled with the words after the action, or the result of `compose`.
  const char* sentence = nullptr;
  std::string (*compose)(Daemon&, const Args&) = nullptr;
};

constexpr Question questions[] = {
    {"cancel", "", 0, nullptr, ask_about_cancel},
    {"discard", "", 1, nullptr, ask_about_discard},
    {"dataset", "remove", 2, nullptr, ask_about_versions},
    {"workspace", "remove", 2, nullptr, ask_about_versions},
    {"machine", "remove", 2, N_("This deletes the machine {}, with all its files.")},
    {"budget", "write-off", 2, N_("This frees the money that the budget {} has set aside for given-up runs.")},
    {"charges", "refund", 3, N_("This refunds a part of the charges of the job {}: {}.")},
    {"voucher", "withdraw", 2, N_("This ends the voucher {}. It pays for no further job.")},
    {"rental", "accept", 2, N_("This signs the rental {}. Each of its days is charged, used or not.")},
    {"rental", "end", 2, N_("This ends the offer {}, or gives this site's consent to end that rental early.")},
    {"org", "remove", 2, N_("This removes {} from the organisation.")},
    {"org", "leave", 1, N_("You leave your organisation, and need a new invitation to return.")},
    {"org", "statement", 1, nullptr, ask_about_statement},
    {"token", "revoke", 2, N_("This revokes the token or key {}. Programs that use it lose their access.")},
    {"system", "withdraw", 1, N_("This withdraws the published system, also from the jobs that wait.")},
    {"reclaim", "", 1, nullptr, ask_about_reclaim},
    {"drain", "", 0, nullptr, ask_about_guests},
    {"federation", "sponsor", 2, N_("This casts this site's vote to let {} admit new sites.")},
    {"leave", "", 0, nullptr, ask_about_leave},
    {"ban", "", 1, nullptr, ask_about_guests},
    {"evict", "", 1, nullptr, ask_about_eviction},
    {"site", "forget", 2, N_("This declares {} dead. Jobs that it has are placed again, and may run twice.")},
    {"site", "entrust", 3, N_("This hands the records and results of the jobs of {} to {}.")},
    {"key", "rotate", 1, N_("This replaces the site's transport key, and restarts the daemon.")},
    {"bill", "", 0, nullptr, ask_about_closing_bills},
    {"bill", "close", 1, nullptr, ask_about_closing_bills},
    {"bill", "sign", 2, N_("This signs the bill {} in the name of this site's owner.")},
    {"bill", "object", 3, N_("This adds a signed objection to the bill {}, against its charge {}.")},
    {"bill", "paid", 2, nullptr, ask_about_payment},
};

const Question* question_for(std::string_view verb, std::string_view action) {
  const auto* found = std::ranges::find_if(
      questions, [&](const Question& question) { return question.verb == verb && question.action == action; });
  return found == std::end(questions) ? nullptr : found;
}

// The listing that a bare noun, as in `hansa token`, runs at a terminal. Nouns that always list by default are omitted.
constexpr std::pair<std::string_view, std::string_view> noun_listings[] = {
    {"job", "queue"},        {"template", "template list"},   {"dataset", "dataset list"},
    {"token", "token list"}, {"workspace", "workspace list"}, {"policy", "policy show"},
    {"audit", "audit list"}, {"federation", "sites --trust"}, {"key", "sites --trust"},
    {"site", "sites"},       {"system", "system list"},
};

// Removes control characters from each line, since the sentences quote names from the user and from the daemon.
std::string harmless_lines(const std::string& text) {
  std::string lines;
  for (const auto& line : split(text, '\n')) lines += (lines.empty() ? "" : "\n") + harmless(line);
  return lines;
}

}  // namespace

bool may_ask(std::string_view verb, std::string_view action) {
  return question_for(verb, action) != nullptr;
}

std::string consequences_of(const Verb& verb, Daemon& daemon, const Args& args) {
  const auto action = action_in(verb, args.words);
  const bool has_actions = std::ranges::any_of(forms_of(verb), [](const auto& form) { return !form.action.empty(); });
  if (has_actions && action.empty() && !args.words.empty()) return {};  // the verb refuses an unknown action
  const auto* question = question_for(verb.name, action);
  if (question == nullptr || args.words.size() < question->words) return {};
  const auto word = [&](std::size_t at) { return at < args.words.size() ? args.words[at] : std::string(); };
  return harmless_lines(question->compose != nullptr ? question->compose(daemon, args)
                                                     : tr(question->sentence, word(1), word(2)));
}

std::vector<std::string> listing_for(std::string_view noun) {
  for (const auto& [name, listing] : noun_listings) {
    if (name == noun) return split(listing, ' ');
  }
  return {};
}

}  // namespace hansa::client
