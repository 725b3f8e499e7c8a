#include "src/client/submit_job.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <nlohmann/json.hpp>

#include "hansa/types/host_list.hpp"
#include "hansa/types/job.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/json_common.hpp"
#include "src/api/json_script.hpp"
#include "src/bundle/stream_path.hpp"
#include "src/client/directives.hpp"
#include "src/client/json_read.hpp"
#include "src/client/quote_table.hpp"
#include "src/client/sbatch_options.hpp"
#include "src/client/script_paths.hpp"
#include "src/client/submit_files.hpp"
#include "src/client/submit_folder.hpp"
#include "src/client/submit_json.hpp"

namespace hansa::client {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t script_bytes_max = 2u << 20;

Status apply_hansa_lines(const std::vector<DirectiveLine>& lines, const std::string& script, SubmitForm& form) {
  for (const auto& line : lines) {
    const auto read = parse_args(submit_options(), line.words, Words::anywhere);
    if (!read) return at_line(script, line.number, read.error());
    if (!read->words.empty())
      return at_line(script, line.number, usage_error("#HANSA: unexpected argument '" + read->words.front() + "'"));
    for (const auto& [name, value] : read->given) {
      if (auto applied = apply_submit_option(name, value, form); !applied)
        return at_line(script, line.number, applied.error());
    }
  }
  return success();
}

// How the job's tasks are laid out, its host needs to know: for SLURM_NTASKS, or for sbatch's own options.
std::map<std::string, std::string> passed_on(const SubmitForm& form, const NodeShape& shape) {
  auto words = form.passed_through;
  words.insert(form.as_typed.begin(), form.as_typed.end());
  words["ntasks"] = std::to_string(shape.tasks);
  if (!form.tasks && !form.tasks_per_node && shape.tasks == shape.nodes) words["ntasks-implied"] = "";
  if (shape.spread.grows && form.tasks.value_or(0) == 0 && form.tasks_per_node.value_or(0) > 0)
    words["ntasks-by-node"] = "";
  if (form.overcommit) words["overcommit"] = "";
  if (const auto& listed = form.listed_nodes; form.tasks == shape.nodes && shape.nodes < listed.size())
    words["nodelist"] = compact_host_list({listed.begin(), listed.begin() + shape.nodes});  // as sbatch shortens it
  if (form.tasks_per_gpu) words["ntasks-per-gpu"] = std::to_string(*form.tasks_per_gpu);
  if (form.cpus_per_gpu) words["cpus-per-gpu"] = std::to_string(*form.cpus_per_gpu);
  if (form.cpus_min) words["mincpus"] = std::to_string(*form.cpus_min);
  if (form.memory_bytes_per_gpu) words["mem-per-gpu"] = std::to_string(*form.memory_bytes_per_gpu >> 20) + "M";
  if (form.tasks_per_node) words["ntasks-per-node"] = std::to_string(*form.tasks_per_node);
  if (form.cpus_per_task) words["cpus-per-task"] = std::to_string(*form.cpus_per_task);
  if (!form.cpus_per_task && form.cpus_per_gpu && form.gpus_per_task) {
    words["cpus-per-task"] = std::to_string(std::uint64_t{*form.cpus_per_gpu} * *form.gpus_per_task);
    words["cpus-per-task-implied"] = "";
  }
  if (form.memory_bytes_per_cpu) words["mem-per-cpu"] = std::to_string(*form.memory_bytes_per_cpu >> 20) + "M";
  return words;
}

void add_files(const SubmitForm& form, const Bundle& bundle, Json& json) {
  if (!bundle.manifest.empty()) json["inputs"] = bundle.json();
  const auto& start = form.chdir.empty() ? bundle.workdir : form.chdir;
  if (!start.empty()) json["workdir"] = start;
  if (!form.outputs.empty()) json["outputs"] = form.outputs;
  if (!form.stdout_path.empty()) json["stdout_path"] = form.stdout_path;
  if (!form.stderr_path.empty()) json["stderr_path"] = form.stderr_path;
}

// What an award carries beside the list of files.
std::size_t text_bytes(const Work& work, const SubmitForm& form) {
  constexpr std::size_t head_bytes = 10;  // of each text
  auto bytes = work.script.size();
  for (const auto& argument : work.arguments) bytes += argument.size() + head_bytes;
  for (const auto& [name, value] : exported(form.export_words, environ))
    bytes += name.size() + value.size() + head_bytes;
  return bytes;
}

std::map<std::string, std::string> environment_to_send(const Work& work, const SubmitForm& form) {
  auto environment = exported(form.export_words, work.environment);
  if (const auto marker = export_marker(form.export_words); !marker.empty()) environment["HANSA_EXPORT"] = marker;
  return environment;
}

// One line, however many there are.
void tell_what_stays(const SubmitForm& form) {
  const auto names = names_not_exported(form.export_words, environ);
  std::string list;
  for (const auto& name : names) list += (list.empty() ? "" : ", ") + name;
  if (names.size() == 1) remark("the variable " + list + " does not travel with the job: it is not UTF-8");
  if (names.size() > 1) remark("the variables " + list + " do not travel with the job: they are not UTF-8");
}

Json job_json(const Work& work, const SubmitForm& form, const NodeShape& shape, const Bundle& bundle) {
  Json json{{"name", form.name}, {"resources", resources_json(form, shape)}};
  if (auto placement = placement_json(form); !placement.empty()) json["placement"] = std::move(placement);
  if (!form.on_partition.empty()) json["on_partition"] = form.on_partition;
  if (form.lease_s) json["lease_s"] = *form.lease_s;
  if (form.requeue) json["requeue"] = true;
  if (!form.checkpoint.empty()) json["checkpoint"] = form.checkpoint;
  if (!form.dependencies.empty()) json["dependencies"] = dependencies_json(form);
  if (!form.array.empty()) json["array"] = form.array;
  if (form.begin_after_s > 0) json["begin_after_s"] = form.begin_after_s;
  if (form.held) json["held"] = true;
  if (!work.script.empty()) gateway::add_script(json, work.script);
  if (!work.arguments.empty()) json["arguments"] = work.arguments;
  json["environment"] = environment_to_send(work, form);
  add_files(form, bundle, json);
  json["passed_through"] = passed_on(form, shape);
  return json;
}

// "1042" of "wujiang-1042", as Slurm's commands name jobs.
std::string shown_id(const nlohmann::json& answer, bool as_number) {
  return as_number ? text_of(answer, "number") : text_of(answer, "id");
}

// A site sets the limit of a job that names none.
void tell_time_limit(const SubmitForm& form, const nlohmann::json& answer) {
  const auto limit = number_of(answer, "time_limit_s");
  const auto& manner = form.manner;
  if (form.time_s || limit <= 0 || manner.json || manner.parsable || manner.quiet) return;
  remark("the job may run for " + format_elapsed(limit) + ": set another limit with --time");
}

Outcome tell_submitted(Context& context, const SubmitForm& form, const Reply& reply) {
  const auto& manner = form.manner;
  const auto answer = nlohmann::json::parse(reply.body, nullptr, false);
  const auto id = text_of(answer, "id");
  if (id.empty()) {
    return internal_error(
        "the daemon's answer can't be read: check with hansa version that hansa and hansad have the same version");
  }
  const auto on_broken_pipe = std::signal(SIGPIPE, SIG_IGN);
  if (manner.json) {
    print(reply.body + "\n");
  } else if (manner.parsable || !manner.quiet) {
    print((manner.parsable ? "" : "Submitted batch job ") + shown_id(answer, manner.numbers) + "\n");
  }
  const int lost = flush_output();
  std::signal(SIGPIPE, on_broken_pipe);
  if (lost != 0) {
    return internal_error("job " + id +
                          " was submitted, but its id could not be written to standard output: " + std::strerror(lost));
  }
  tell_time_limit(form, answer);
  return manner.wait ? wait_for(context.daemon, id) : 0;
}

// Older daemons refuse the fields that they don't know: 0.2.0 those of remarks and bytes, 0.1.0 those of folders too.
Result<Reply> post_job(Daemon& daemon, Json job, const SubmitManner& manner) {
  const Ask ask{.method = "POST",
                .target = manner.test_only ? "/v1/jobs?test_only=1" : "/v1/jobs",
                .json = &job,
                .idempotency_key = manner.idempotency_key.empty() ? random_key() : manner.idempotency_key};
  auto reply = daemon.ask(ask);
  const bool has_newer_fields =
      job.contains("remarks") || job.contains("script_base64") || job.contains("folder") || job.contains("needs");
  if (reply || reply.error().kind != ErrorKind::usage || !has_newer_fields) return reply;
  const auto told = daemon.ask({.target = "/v1/version"});
  const auto version = told ? text_of(nlohmann::json::parse(told->body, nullptr, false), "version") : "";
  if (version != "0.1.0" && version != "0.2.0") return reply;
  if (job.contains("script_base64")) {
    return refusal("the script is not UTF-8, and this site's daemon (" + version +
                   ") takes no other: save the script as UTF-8, or ask the operator to upgrade");
  }
  const auto dropped = job.erase("remarks") + (version == "0.1.0" ? job.erase("folder") + job.erase("needs") : 0);
  return dropped > 0 ? daemon.ask(ask) : reply;
}

// What a script may have at most, and a little more when it has more: a pipe doesn't tell its size beforehand.
std::string read_text(std::istream& in) {
  std::string text;
  char bytes[16'384];
  while (text.size() <= script_bytes_max && (in.read(bytes, sizeof bytes), in.gcount() > 0)) {
    text.append(bytes, static_cast<std::size_t>(in.gcount()));
  }
  return text;
}

// --ignore-pbs counts wherever it stands. What else is wrong there is said in its turn.
bool ignores_other_lines(const Work& work, const SubmitForm& of_script,
                         const std::function<Status(SubmitForm&)>& command_line) {
  SubmitForm later;
  (void)apply_sbatch_variables(work.environment, later);
  (void)command_line(later);
  return of_script.manner.ignore_pbs || later.manner.ignore_pbs;
}

// A script's own lines are in its encoding. What they give only for people to read must not keep it from running.
void show_labels(SubmitForm& form) {
  form.name = shown_as_utf8(form.name);
  for (auto* options : {&form.passed_through, &form.as_typed}) {
    if (const auto comment = options->find("comment"); comment != options->end())
      comment->second = shown_as_utf8(comment->second);
  }
}

// Before files are packed and sent; the daemon checks again. One file for both is one stream, as it is without --error.
Status check_streams(SubmitForm& form) {
  JobRequest request;
  JobPayload payload;
  request.name = form.name;
  payload.outputs = form.outputs;
  payload.stdout_path = form.stdout_path;
  payload.stderr_path = form.stderr_path;
  if (staging::is_one_stream(request, payload)) form.stderr_path = payload.stderr_path = "";
  return staging::check_stream_paths(request, payload, {.out = "-o", .err = "-e"});
}

}  // namespace

Result<Work> script_of_text(std::string text, Work work) {
  text = text_of_file(std::move(text));
  if (text.size() > script_bytes_max)
    return usage_error(work.source + " is larger than 2 MiB: send large files with --input");
  if (!text.starts_with("#!"))
    return usage_error(work.source +
                       " does not begin with #!: name its interpreter in the first line, as in #!/bin/bash");
  if (text.find("\r\n") != std::string::npos)
    return usage_error(work.source +
                       " has DOS line breaks (\\r\\n): convert them to Unix line breaks, for example with dos2unix");
  if (text.find('\r') != std::string::npos && text.find('\n') == std::string::npos)
    return usage_error(work.source +
                       " has old Mac line breaks (\\r): convert them to Unix line breaks, for example with mac2unix");
  if (const auto nul = text.find('\0'); nul != std::string::npos) {
    const auto line = 1 + std::count(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(nul), '\n');
    return usage_error(work.source + " has a NUL byte in line " + std::to_string(line) +
                       ": remove it, or send binary data with --input");
  }
  work.script = std::move(text);
  return work;
}

Result<Work> read_script(const std::string& path, std::vector<std::string> arguments) {
  Work work{.script = "",
            .arguments = std::move(arguments),
            .default_name = std::filesystem::path(path).filename().string(),
            .source = path};
  errno = 0;
  std::ifstream file(path, std::ios::binary);
  auto text = read_text(file);
  if (!file.is_open() || file.bad()) {
    return usage_error("the script '" + path + "' can't be read: " + std::strerror(errno) +
                       "; to run a command, write hansa submit -- COMMAND");
  }
  return script_of_text(std::move(text), std::move(work));
}

Result<Work> read_standard_input(const std::string& default_name) {
  auto text = read_text(std::cin);
  if (text.empty()) return nothing_to_run();
  return script_of_text(
      std::move(text),
      {.script = "", .arguments = {}, .default_name = default_name, .source = "the script on standard input"});
}

Error nothing_to_run() {
  return usage_error("there is nothing to run: name a script, or give -- COMMAND or --wrap");
}

Work wrapped_command(const std::string& command) {
  return {.script = "#!/bin/sh\n" + command + "\n", .arguments = {}, .default_name = "wrap"};
}

Result<SubmitForm> gather_form(const Work& work, const std::function<Status(SubmitForm&)>& command_line) {
  SubmitForm form;
  const auto directives = read_directives(work.script, work.source);
  if (!directives) return directives.error();
  if (auto applied = apply_sbatch_lines(directives->sbatch, work.source, form); !applied) return applied.error();
  if (!ignores_other_lines(work, form, command_line)) {
    if (auto applied = apply_other_lines(*directives, work.source, form); !applied) return applied.error();
  }
  show_labels(form);
  if (auto applied = apply_sbatch_variables(work.environment, form); !applied) return applied.error();
  if (auto applied = apply_hansa_lines(directives->hansa, work.source, form); !applied) return applied.error();
  if (!is_utf8(work.script)) show_labels(form);
  if (auto applied = command_line(form); !applied) return applied.error();
  if (form.name.empty() && !form.is_named) form.name = shown_as_utf8(work.default_name);
  return form;
}

Result<std::string> describe_script(std::string text) {
  const char* const no_variables[] = {nullptr};
  const auto work = script_of_text(std::move(text), {.default_name = "script", .environment = no_variables});
  if (!work) return work.error();
  auto form = gather_form(*work, [](SubmitForm&) { return success(); });
  if (!form) return form.error();
  if (auto checked = check_streams(*form); !checked) return checked.error();
  const auto shape = shape_of(*form);
  if (!shape) return shape.error();
  const auto array = form->array.empty() ? Result<ArraySpec>(ArraySpec{}) : parse_array(form->array);
  if (!array) return array.error();
  auto job = job_json(*work, *form, *shape, {});
  if (needs_pmi(work->script)) job["needs"]["pmi"] = true;
  auto warnings = Json::array();
  if (const auto warning = describe_limited_options(*form); !warning.empty()) warnings.push_back(warning);
  return gateway::to_text({{"job", job},
                           {"tasks", std::max<std::size_t>(1, array->tasks.size())},
                           {"warnings", warnings},
                           {"inputs", form->inputs}});
}

Result<Reply> send_job(Context& context, const Work& work, SubmitForm form) {
  if (form.in_folder && form.names_files())
    return usage_error("--in-place can't be combined with --input, --workdir, --output or --checkpoint");
  if (auto checked = check_streams(form); !checked) return checked.error();
  const auto shape = shape_of(form);
  if (!shape) return shape.error();
  if (const auto warning = describe_limited_options(form); !warning.empty()) remark(warning);
  tell_what_stays(form);
  const SubmitFolder folder(work, form);
  auto bundle = pack_bundle(context.daemon, form);
  if (!bundle) return bundle.error();
  if (auto fits = fit_into_message(*bundle, text_bytes(work, form)); !fits) return fits.error();
  auto job = job_json(work, form, *shape, *bundle);
  folder.add_to(job);
  if (!form.manner.test_only && !bundle->manifest.empty()) {
    if (const auto body = context.daemon.write(job); !body) return body.error();
    if (auto sent = upload(context.daemon, *bundle); !sent) return sent.error();
  }
  auto reply = post_job(context.daemon, std::move(job), form.manner);
  if (reply) folder.tell(nlohmann::json::parse(reply->body, nullptr, false), form.manner);
  return reply;
}

Outcome submit_job(Context& context, const Work& work, const SubmitForm& form) {
  const auto reply = send_job(context, work, form);
  if (!reply) return reply.error();
  const auto& manner = form.manner;
  if (!manner.test_only) return tell_submitted(context, form, *reply);
  return manner.numbers ? say_quote(reply->body) : print_quote(reply->body, manner.json, context.coloured);
}

}  // namespace hansa::client
