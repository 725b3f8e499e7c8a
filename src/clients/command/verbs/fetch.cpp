// fetch: a job's results into a folder, or a list of them; an array's into one folder a task.
//
// Of an array everything is fetched that is there. What is not is named with its reason, and makes the exit code 1: a
// script that goes on with the results must not take some for all.
#include <map>
#include <set>

#include "hansa/types/translation.hpp"
#include "src/clients/command/files/fetch_report.hpp"
#include "src/clients/command/files/merge_results.hpp"
#include "src/clients/command/files/object_store.hpp"
#include "src/clients/command/files/results.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/missing_report.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/verbs/verbs.hpp"
#include "src/files/merge/self_running_files.hpp"

namespace hansa::client {
namespace {

using Tasks = std::map<int, nlohmann::json>;

struct Wish {
  FetchSelection files;
  bool list = false;
  std::string folder;
  std::unique_ptr<RemoteFolder> remote = {};  // then the files only pass through `folder`

  // Only these take what there is of a job that has not ended.
  bool takes_part() const { return list || files.from_host || files.deleted || !files.only.empty(); }
  bool reads_host(const nlohmann::json& job) const {
    const bool waits_again = text_of(job, "state") == "PENDING" && number_of(job, "epoch") > 0;
    return files.from_host || (takes_part() && !files.deleted && !flag_of(job, "outputs_home") && !waits_again);
  }
};

std::string why_not_yet(const nlohmann::json& task) {
  const auto reason = text_of(task, "reason");
  return tr("not ended yet, {}{}", text_of(task, "state"), reason.empty() ? "" : " (" + reason + ")");
}

Result<ResultFiles> find_results(Daemon& daemon, const nlohmann::json& job, const Wish& wish,
                                 const std::string& folder = "") {
  auto wanted = wish.files;
  wanted.folder = folder;
  auto files = wish.reads_host(job) ? files_at_host(daemon, job, wanted) : results_at_home(daemon, job, wanted);
  if (!files) return files;
  for (const auto& pattern : unmatched(files->manifest, wish.files.only)) {
    files->remarks.push_back(
        tr("nothing matches '{}'{}", pattern,
           wish.files.from_host ? "" : tr(" among the results: --from-host selects from all files")));
  }
  return files;
}

Status fetch_into(Daemon& daemon, const nlohmann::json& job, const Wish& wish, const std::string& folder,
                  const std::string& task, FetchTotal& total) {
  const auto files = find_results(daemon, job, wish, folder);
  if (!files) return files.error();
  auto fetched = bring(daemon, job, *files, folder);
  if (!fetched) return fetched.error();
  if (const auto running = staging::self_running_among(folder, files->manifest); !running.empty() && !wish.remote)
    fetched->remarks.push_back(
        tr("warning: a shell, an editor or git may run these files by itself, so read them first: {}",
           some_paths(running)));
  if (files->is_latest && !wish.takes_part() && task.empty())
    fetched->left_out.push_back(
        tr("the final results, since {} has not ended. You have the files of its earlier runs", text_of(job, "id")));
  total.add(task, *files, *fetched);
  return success();
}

Status deliver_fetched(const Wish& wish, const FetchTotal& total) {
  auto sent = wish.remote ? wish.remote->upload() : success();
  if (!sent) return sent;
  const auto folder = wish.remote ? wish.remote->name() : wish.folder;
  print(total.summary(folder));
  report_json({{"folder", folder}, {"file_count", total.files}, {"bytes", total.bytes}, {"left_out", total.left_out}});
  return sent;
}

// Tasks one after the other. When a host is away, its other tasks are not tried: each might take its time to fail.
template <class Take>
Status for_each_task(const Tasks& tasks, const Wish& wish, LeftTasks& left, Take take) {
  std::map<std::string, std::string> away;  // hosts, and why
  for (const auto& [number, task] : tasks) {
    const auto id = text_of(task, "id");
    const auto host = text_of(task, "host");
    if (!flag_of(task, "outputs_home") && !wish.takes_part()) {
      left.add(id, why_not_yet(task));
      // Its earlier runs may have left files.
      if (flag_of(object_of(task, "request"), "requeue") && number_of(task, "epoch") > 0) (void)take(number, task);
      continue;
    }
    if (wish.reads_host(task) && away.contains(host)) {
      left.add(id, away[host]);
      continue;
    }
    const Status taken = take(number, task);
    if (taken) continue;
    const bool is_unreachable = taken.error().kind == ErrorKind::unreachable;
    if (is_unreachable && !wish.reads_host(task)) return taken;
    if (is_unreachable) away[host] = taken.error().text;
    left.add(id, taken.error().text);
  }
  return success();
}

Outcome fetch_array(Daemon& daemon, const nlohmann::json& array, const Tasks& tasks, const Wish& wish) {
  FetchTotal total;
  LeftTasks left;
  MissingReport missing;
  const auto taken = for_each_task(tasks, wish, left, [&](int number, const nlohmann::json& task) {
    const auto folder = wish.folder + "/" + std::to_string(number);
    auto fetched = fetch_into(daemon, task, wish, folder, text_of(task, "id"), total);
    total.tasks += fetched.ok();
    if (fetched && !wish.takes_part()) missing.add(task);
    return fetched;
  });
  if (!taken) return taken.error();
  left.add_within_array(static_cast<std::size_t>(number_of(array, "array_tasks_waiting")));
  if (auto sent = total.tasks > 0 ? deliver_fetched(wish, total) : success(); !sent) return sent.error();
  total.say();
  left.say(tr("not fetched: "));
  missing.say();
  if (total.tasks == 0) return refusal(tr("no task of {} could be fetched", text_of(array, "id")));
  return left.empty() && total.left_out.empty() ? missing.exit_code() : 1;
}

Outcome fetch_job(Daemon& daemon, const nlohmann::json& job, const Wish& wish) {
  FetchTotal total;
  if (auto fetched = fetch_into(daemon, job, wish, wish.folder, "", total); !fetched) return fetched.error();
  if (auto sent = deliver_fetched(wish, total); !sent) return sent.error();
  total.say();
  MissingReport missing;
  if (!wish.takes_part()) missing.add(job);
  missing.say();
  const bool selects_nothing = !wish.files.only.empty() && total.files == 0;
  return total.left_out.empty() && !selects_nothing ? missing.exit_code() : 1;
}

void show(const Context& context, const Args& args, const ResultTable& table) {
  print(args.has("json") ? table.json() : table.text(!args.has("noheader"), context.coloured));
}

Outcome list_job(Context& context, const Args& args, const nlohmann::json& job, const Wish& wish) {
  const auto files = find_results(context.daemon, job, wish);
  if (!files) return files.error();
  ResultTable table;
  table.add(text_of(job, "id"), "", *files);
  show(context, args, table);
  say_some(files->remarks);
  return 0;
}

// With the paths that they will have below the folder.
Outcome list_array(Context& context, const Args& args, const Tasks& tasks, const Wish& wish) {
  ResultTable table;
  LeftTasks left;
  std::vector<std::string> remarks;
  const auto taken = for_each_task(tasks, wish, left, [&](int number, const nlohmann::json& task) {
    const auto files = find_results(context.daemon, task, wish);
    if (!files) return Status(files.error());
    const auto id = text_of(task, "id");
    table.add(id, std::to_string(number) + "/", *files);
    for (const auto& remark : files->remarks) remarks.push_back(id + ": " + remark);
    return success();
  });
  if (!taken) return taken.error();
  show(context, args, table);
  say_some(remarks);
  left.say(tr("not listed: "));
  return left.empty() ? 0 : 1;
}

Result<Wish> read_wish(const Args& args) {
  Wish wish{.files = {.only = {}, .from_host = args.has("from-host"), .deleted = args.has("deleted")},
            .list = args.has("list"),
            .folder = args.words.size() == 2 ? args.words[1] : args.words.front()};
  for (const auto& [name, value] : args.given) {
    if (name == "only") wish.files.only.push_back(value);
  }
  Manifest nothing;
  if (auto sound = keep_only(nothing, wish.files.only); !sound) return sound.error();
  if (wish.files.deleted && wish.files.from_host)
    return usage_error(tr("--deleted can't be combined with --from-host"));
  if (wish.list && args.words.size() == 2) return usage_error(tr("--list writes no files: leave the folder out"));
  if (!wish.list && args.has("noheader")) return usage_error(tr("--noheader goes with --list"));
  auto remote = RemoteFolder::named(wish.folder);
  if (!remote) return remote.error();
  wish.remote = std::move(*remote);
  if (wish.remote) wish.folder = wish.remote->local();
  return wish;
}

}  // namespace

Outcome run_fetch(Context& context, const Args& args) {
  if (args.words.empty() || args.words.size() > 2)
    return usage_error(tr("name one job and optionally a folder, as in hansa fetch wujiang-1042 results"));
  const auto& name = args.words.front();
  if (auto named = check_jobs({name}); !named) return named.error();
  if (args.has("json") && !args.has("list")) begin_json_report();
  if (args.has("merge")) {
    if (args.words.size() > 1 || args.given.size() > (args.has("json") ? 2U : 1U))
      return usage_error(tr("--merge writes where the job was submitted: name no folder and no other option"));
    auto merged = merge_results(context.daemon, name);
    if (merged) report_json({{"job", name}, {"whole", *merged == 0}});
    return merged;
  }
  const auto wish = read_wish(args);
  if (!wish) return wish.error();
  const auto reply = context.daemon.ask({.target = "/v1/jobs/" + escape(name)});
  if (!reply) return reply.error();
  const auto job = parse_answer(reply->body);
  if (!job) return job.error();
  const auto tasks = has_run(*job) ? Result<Tasks>(Tasks{}) : tasks_of(context.daemon, *job);
  if (!tasks) return tasks.error();
  const bool is_array = !tasks->empty() || number_of(*job, "array_tasks_waiting") > 0;
  if (wish->list) return is_array ? list_array(context, args, *tasks, *wish) : list_job(context, args, *job, *wish);
  return is_array ? fetch_array(context.daemon, *job, *tasks, *wish) : fetch_job(context.daemon, *job, *wish);
}

}  // namespace hansa::client
