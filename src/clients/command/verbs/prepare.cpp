// prepare: lists what keeps a job at home, and lets it go along if its user agrees.
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/sbatch_options.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/submit/plan_offer.hpp"
#include "src/clients/command/submit/submit_job.hpp"
#include "src/clients/command/submit/submit_misses.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/verbs/prepare_misses.hpp"
#include "src/clients/command/verbs/verbs.hpp"
#include "src/clients/command/watch/new_evidence.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

// Removes a flag from `words`, and says whether it was there. It may follow the script's name, but not "--".
bool take_own_flag(std::string_view spellings, std::vector<std::string>& words) {
  const auto dashes = std::ranges::find(words, "--");
  const auto flag = std::find_if(words.begin(), dashes, [&](const auto& word) { return is_among(word, spellings); });
  if (flag == dashes) return false;
  words.erase(flag);
  return true;
}

struct PrepareOptions {
  bool agrees = false, sends_modules = false, vouches = false;
  std::optional<WatchOptions> watch = {};
};

// --yes and --modules count after the script's name too. Other options there are left as the script's own arguments.
Result<PrepareOptions> take_prepare_options(std::vector<std::string>& words) {
  PrepareOptions options{.agrees = take_own_flag(" --yes ", words),
                         .sends_modules = take_own_flag(" --modules ", words)};
  WatchOptions watch;
  bool runs = false;
  const auto given = std::exchange(words, {});
  const auto is_behind_script = [&] {
    SubmitForm unused;
    std::span<const std::string> rest = words;
    return std::ranges::count(words, "--") > 0 || (apply_sbatch_words(rest, unused).ok() && !rest.empty());
  };
  for (auto word = given.begin(); word != given.end(); ++word) {
    const bool is_time = *word == "--for" || word->starts_with("--for=");
    if ((!is_time && !is_among(*word, " --run --here --vouch ")) || (!runs && is_behind_script()) ||
        std::ranges::count(words, "--") > 0) {
      words.push_back(*word);
    } else if (is_time) {
      const auto seconds = parse_time(*word != "--for" ? word->substr(6) : word + 1 != given.end() ? *++word : "");
      if (!seconds || *seconds == 0) return usage_error(tr("--for needs a time, such as 90s or 5m"));
      watch.seconds = *seconds;
    } else {
      (*word == "--run" ? runs : *word == "--here" ? watch.is_here : options.vouches) = true;
    }
  }
  if (!runs && (watch.is_here || watch.seconds)) return usage_error(tr("--here and --for need --run"));
  if (runs && options.vouches) return usage_error(tr("give either --run or --vouch, not both"));
  if (runs) options.watch = watch;
  return options;
}

Result<Work> work_to_prepare(const std::vector<std::string>& words) {
  SubmitForm form;
  std::span<const std::string> rest = words;
  if (auto read = apply_sbatch_words(rest, form); !read) return read.error();
  if (rest.empty()) return wrapped_command(form.manner.wrap);
  if (rest.size() < words.size() && rest.data()[-1] == "--") return Work{.arguments = {rest.begin(), rest.end()}};
  return read_script(rest.front(), {rest.begin() + 1, rest.end()});
}

// For the Python client. Its jobs get no mounts and no environment, so those are listed as unmet needs too.
void print_needs_as_json(const ProjectPlan& plan) {
  std::vector needs(plan.obstacles.begin(), plan.obstacles.end());
  for (const auto& each : plan.mounts) needs.push_back(each.why);
  for (const auto& part : plan.environment)
    needs.push_back(tr("uses the environment {}", staging::in_quotes(part.folder)));
  if (!plan.unknown_programs.empty()) needs.push_back(plan.unknown_programs);
  print(nlohmann::json{{"needs", needs}}.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n");
}

// Returns false if the user does not agree to the plan.
Result<bool> offer_plan(const Project& project, const ProjectPlan& plan, bool agrees) {
  if (auto agreed = offer_mounts(project, plan.mounts, agrees); !agreed || !*agreed) return agreed;
  auto evidence = Evidence::of(project);
  if (std::exchange(evidence.is_prepared, true)) return true;
  if (const auto recorded = evidence.record(project); !recorded) remark(recorded.error().text);
  return true;
}

void print_verdict(Daemon& daemon, const ProjectPlan& plan, const Work& work, const SubmitForm& form,
                   const SubmitMisses& misses) {
  const auto watch = prepare_command(work, options_to_watch(form));
  if (!plan.unwatched_parts.empty())
    print(tr("warning: the job {}; to see them, run: {}", plan.unwatched_parts, watch) + "\n");
  const bool needs_no_watch = !plan.unknown_programs.empty() && misses.can_replace_evidence();
  if (needs_no_watch && misses.has_consent()) {
    if (plan.obstacles.empty())
      print(tr("the job can leave in the site's published system; a run that misses a file is stopped\n"));
  } else if (!plan.unknown_programs.empty()) {
    const auto version = read_json(daemon, "/v1/version");
    const bool stays = version && !daemon.address().socket_path.empty() && waits_for_evidence(daemon, *version, form);
    print(stays ? tr("the job still stays at home: it {}\n", plan.unknown_programs)
                : tr("warning: the job {}\n", plan.unknown_programs));
    if (needs_no_watch) print(advice_of_standing_consent() + "\n");
    if (plan.was_watched)
      print(tr("the last watched run of this job has not shown that: watch it with other inputs, or another task\n"));
    print(tr("to let Hansa watch what the job uses, and send that along, run: {}", watch) + "\n");
    print(tr("if you know that it needs nothing more, say so: {}\n", prepare_command(work, "--vouch")));
  } else if (plan.obstacles.empty() && plan.was_watched) {
    print(tr("the job can leave, with all that the watched run used\n"));
  } else if (plan.obstacles.empty()) {
    print(tr("the job can leave, as far as its texts show; only a watched run (--run) shows what it really uses\n"));
  }
}

Outcome forget_project(const Project& project) {
  const bool was_for_all = project.forget_consent();
  if (project.standing_record().remove()) print(standing_consent_withdrawn());
  ::unlink(project.evidence_path().c_str());
  print(tr("your consent for {} is withdrawn\n", staging::shown_path(project.file().folder)));
  if (was_for_all) print(tr("each of your other projects keeps only the consent that you gave in it\n"));
  Evidence none;
  none.stands_alone = true;
  if (const auto recorded = none.record(project); !recorded) remark(recorded.error().text);
  return 0;
}

}  // namespace

Outcome run_prepare(Context& context, const Args& args) {
  auto words = args.words;
  const auto options = take_prepare_options(words);
  if (!options) return options.error();
  const bool is_plain = !options->watch && !options->vouches;
  if (is_plain && !words.empty() && (words.front() == "--missed" || words.front().starts_with("--missed=")))
    return prepare_missed(context, words, options->agrees);
  const auto project = Project::of_current_folder();
  if (!project) return project.error();
  if (words == std::vector<std::string>{"--forget"}) return forget_project(*project);
  if (is_plain && !words.empty() && is_among(words.front(), " --all-projects --forget ") &&
      take_own_flag(" --all-projects ", words))
    return prepare_all_projects(context, *project, words, options->agrees);
  const auto work = work_to_prepare(words);
  if (!work) return work.error();
  auto form = gather_form(*work, [&](SubmitForm& into) {
    std::span<const std::string> all = words;
    return apply_sbatch_words(all, into);
  });
  if (!form) return form.error();
  form->in_folder = true;
  const auto as_given = *form;
  if (auto completed = complete_form(context.daemon, *project, *work, *form); !completed) return completed.error();
  const JobToPrepare job{context, *project, *work, *form};
  const auto learned = options->watch     ? learn_from_run(job, as_given, *options->watch)
                       : options->vouches ? vouch_for_programs(job)
                                          : success();
  if (!learned) return learned.error();
  const SubmitMisses misses(context, *project, *form);
  const auto plan =
      plan_project(context, *project, *work, *form, options->sends_modules, misses.personal_mounts(*work, *form));
  if (!plan) return plan.error();
  if (form->manner.json && !options->agrees) return print_needs_as_json(*plan), 0;
  print_plan(*plan, project->file().folder, context.coloured);
  const auto agreed = offer_plan(*project, *plan, options->agrees);
  if (!agreed) return agreed.error();
  if (*agreed) {
    print_verdict(context.daemon, *plan, *work, *form, misses);
  } else if (options->watch) {
    print(
        tr("these files stay here until you agree, which needs no second run: {}\n", prepare_command(*work, "--yes")));
  } else {
    print(tr("nothing was changed; to agree, run this again with --yes\n"));
  }
  return 0;
}

}  // namespace hansa::client
