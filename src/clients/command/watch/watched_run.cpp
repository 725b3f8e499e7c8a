#include "src/clients/command/watch/watched_run.hpp"

#include <fcntl.h>
#include <sys/wait.h>

#include <fstream>

#include "hansa/types/job.hpp"
#include "hansa/types/mount_path.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/helper_path.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/clients/command/http/patience.hpp"
#include "src/clients/command/jobs/cancel_jobs.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_wait.hpp"
#include "src/clients/command/shared/interruptions.hpp"
#include "src/clients/command/submit/submit_folder.hpp"
#include "src/clients/command/submit/submit_job.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/stream_path.hpp"

namespace hansa::client {
namespace {

// A script that runs its arguments under strace. srun also puts it before each task, because Slurm's tasks are not
// children of the job's script. With -D the traced program keeps this process id, and so its signals and exit code.
// strace can't see the files that io_uring opens, so the run is told that the kernel lacks it, and uses plain calls.
constexpr const char* trace_script = R"sh(
grep -q '^TracerPid:.0$' /proc/$$/status || exec "$@"
options=(-f -q -y -e "$calls" -e signal=none)
no_rings=(-e "$calls,io_uring_setup" -e inject=io_uring_setup:error=ENOSYS)
strace "${options[@]}" "${no_rings[@]}" true 2>/dev/null && options+=("${no_rings[@]}")
strace --seccomp-bpf "${options[@]}" true 2>/dev/null && options+=(--seccomp-bpf)
problem=$(strace "${options[@]}" -o /dev/null true 2>&1) || { echo "${problem#*: line *: }" >"${0%/*}/problem"; exit 1; }
printenv | sed -nE 's/^(TMPDIR|HANSA_DATASET_\w+|HANSA_SLURM_COMMANDS)=//p' >>"${0%/*}/given"
exec strace -D "${options[@]}" -o "$(mktemp "${0%/*}/log.XXXXXX")" /bin/bash -c 'cd "$PWD"; exec "$@"' hansa "$@"
)sh";

// The single watched task is told the size of the whole array, or it might do the work of all tasks.
JobVariables variables_of_array(const std::vector<std::int32_t>& tasks) {
  if (tasks.empty()) return {};
  const auto first = std::to_string(tasks.front());
  return {{"HANSA_ARRAY_TASK_ID", first},
          {"SLURM_ARRAY_TASK_ID", first},
          {"SLURM_ARRAY_TASK_MIN", first},
          {"SLURM_ARRAY_TASK_MAX", std::to_string(tasks.back())},
          {"SLURM_ARRAY_TASK_STEP", std::to_string(tasks.size() > 1 ? tasks[1] - tasks[0] : 1)},
          {"SLURM_ARRAY_TASK_COUNT", std::to_string(tasks.size())}};
}

// The program that the #! line of this file names, or "".
std::string interpreter_of(const std::string& file) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(file, error)) return {};
  std::string head(256, '\n');  // as much as Linux reads
  std::ifstream(file, std::ios::binary).read(head.data(), std::ssize(head));
  if (!head.starts_with("#!")) return {};
  const auto words = split_at_any(head.substr(2, head.find('\n') - 2), " \t");
  return words.empty() ? "" : words.front();
}

// The kernel starts a script's interpreter, which may be a script too, without a call that strace could show.
void add_interpreters(const std::string& folder, FileUses& uses) {
  std::vector<std::string> programs;
  for (const auto& [path, use] : uses) {
    if (use.is_run) programs.push_back(path);
  }
  while (!programs.empty()) {
    const auto named = interpreter_of(programs.back());
    programs.pop_back();
    const std::string path = std::filesystem::path(folder) / named;
    if (!named.empty() && !std::exchange(uses[path].is_run, true)) programs.push_back(path);
  }
}

Error watch_interrupted() {
  return refusal(tr("the watched run was cancelled, and nothing was recorded"));
}

// Keeps its logs in the job's folder, the one place that the nodes are sure to share with this machine.
class RunWatcher {
 public:
  RunWatcher(Context& context, const Work& work, const SubmitForm& form, const WatchOptions& options)
      : context_(context), work_(work), form_(form), options_(options) {}
  RunWatcher(const RunWatcher&) = delete;
  RunWatcher& operator=(const RunWatcher&) = delete;
  ~RunWatcher() {
    std::error_code ignored;
    std::filesystem::remove_all(own_, ignored);
  }

  Result<WatchedRun> watch() {
    const auto array = form_.array.empty() ? ArraySpec{} : parse_array(form_.array);
    if (!array) return array.error();
    tasks_ = array->tasks;
    run_.tasks = std::max<std::size_t>(1, tasks_.size());
    if (!write_scripts())
      return refusal(tr("{} can't be written: {}", staging::in_quotes(folder_), staging::errno_text(errno)));
    print(tr("the script will now really run, and write its results as it always does\n"));
    flush_output();
    if (auto ran = options_.is_here ? run_here() : run_as_job(); !ran) return ran.error();
    if (auto read = read_logs(); !read) return read.error();
    return std::move(run_);
  }

 private:
  using Clock = std::chrono::steady_clock;

  bool write_scripts() const {
    const auto trace = std::string("#!/bin/bash\ncalls=") + traced_calls + trace_script;
    return ::mkdir(own_.c_str(), 0700) == 0 && replace_file(own_ + "/hansa-trace", trace, {.mode = 0700}) &&
           replace_file(own_ + "/script", work_.script, {.mode = 0700}) &&
           ::symlink(helper_path("hansa-srun").c_str(), (own_ + "/srun").c_str()) == 0;
  }

  std::string starting_script() const {
    auto variables = variables_of_array(tasks_);
    variables["HANSA_STEP_TRACER"] = own_ + "/hansa-trace";
    std::string text = "#!/bin/bash\n";
    for (const auto& [name, value] : variables)
      text.append("export ").append(name).append("=" + as_shell_word(value) + "\n");
    const auto script = work_.script.empty() ? "" : as_shell_word(own_ + "/script");
    return text + "exec \"$HANSA_STEP_TRACER\" " + script + " \"$@\"\n";
  }

  // The job id 0 tells Hansa's srun that there is no job, so it runs its command once, directly.
  std::vector<std::string> environment_here() const {
    auto variables = exported(form_.export_words, environ);
    const auto cores = std::to_string(form_.cpus_per_task.value_or(1));
    for (const auto* name : {"SLURM_JOB_ID", "SLURM_JOBID", "SLURM_ARRAY_JOB_ID", "HANSA_JOB_ID"})
      variables[name] = "0";
    for (const auto* name : {"SLURM_NTASKS", "SLURM_NNODES", "SLURM_JOB_NUM_NODES", "HANSA_NODES"})
      variables[name] = "1";
    for (const auto* name : {"SLURM_CPUS_PER_TASK", "SLURM_CPUS_ON_NODE", "HANSA_CPUS"}) variables[name] = cores;
    variables["SLURM_JOB_NAME"] = form_.name.empty() ? work_.default_name : form_.name;
    variables["SLURM_SUBMIT_DIR"] = variables["PWD"] = folder_;
    variables["PATH"] = own_ + ":" + variables.try_emplace("PATH", "/usr/bin:/bin").first->second;
    std::vector<std::string> texts;
    texts.reserve(variables.size());
    for (const auto& [name, value] : variables) texts.emplace_back(name).append("=").append(value);
    return texts;
  }

  // Counts from the start of the program, not from the submission.
  bool has_run_for(std::optional<std::uint64_t> seconds) {
    if (!started_ && path_exists(own_ + "/given")) started_ = Clock::now();
    return seconds && started_ && Clock::now() - *started_ >= std::chrono::seconds(*seconds);
  }

  // Creates the log under the name that it would have in a real job, because the script may read it.
  Fd open_log(const std::string& pattern) const {
    const JobId job{.task = tasks_.empty() ? JobId::no_task : tasks_.front()};
    const staging::StreamFacts facts{job, form_.name.empty() ? work_.default_name : form_.name,
                                     from_environment("USER"), "here"};
    const auto name = staging::expand_stream_path(
        pattern, [&](char letter) { return letter == 'j' ? "0" : staging::stream_value(letter, facts); });
    const auto file = std::filesystem::path(start_folder_of(form_, folder_)) / name;
    std::error_code ignored;
    std::filesystem::create_directories(file.parent_path(), ignored);
    print(tr("its output goes to {}\n", staging::shown_path(name)));
    flush_output();
    return Fd(::open(file.c_str(),
                     O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | (form_.passed_through.appends() ? 0 : O_TRUNC), 0666));
  }

  Status run_here() {
    const Fd output = open_log(form_of_job().stdout_path);
    const Fd errors = form_.stderr_path.empty() ? Fd() : open_log(form_.stderr_path);
    Subprocess program{.words = {"/bin/bash", "-c", starting_script(), "hansa"},
                       .environment = environment_here(),
                       .descriptors = {null_stream, output.get(), (errors.valid() ? errors : output).get()},
                       .folder = start_folder_of(form_, folder_)};
    program.words.insert(program.words.end(), work_.arguments.begin(), work_.arguments.end());
    const pid_t child = start_subprocess(program);
    if (child < 0) return refusal(tr("the run could not be watched: {}", staging::errno_text(errno)));
    int status = 0;
    bool is_interrupted = false;
    const auto is_running = [&] { return ::waitpid(child, &status, WNOHANG) == 0; };
    while (is_running() && !is_interrupted && !run_.was_cut_short) {
      is_interrupted = interruptions_.came_within(100);
      run_.was_cut_short = has_run_for(options_.seconds ? options_.seconds : form_.time_s);
    }
    ::kill(-child, SIGTERM);
    for (int pauses = 0; pauses < 50 && (is_running() || ::kill(-child, 0) == 0); ++pauses)
      interruptions_.came_within(100);
    ::kill(-child, SIGKILL);
    run_.exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    return is_interrupted ? Status(watch_interrupted()) : success();
  }

  SubmitForm form_of_job() const {
    auto form = form_;
    form.travel = "never";
    form.sites = form.excluded = form.inputs = form.outputs = {};
    form.workdir = form.checkpoint = "";
    form.output_datasets.clear();
    form.least_notice_s.reset();
    form.held = false;
    form.begin_after_s = 0;
    form.manner = {.quiet = true};
    if (!tasks_.empty()) form.array = std::to_string(tasks_.front());
    if (form.stdout_path.empty()) form.stdout_path = tasks_.empty() ? "slurm-%j.out" : "slurm-%A_%a.out";
    if (options_.seconds) form.time_s = std::min(*options_.seconds + 120, form.time_s.value_or(UINT64_MAX));
    return form;
  }

  Status run_as_job() {
    const auto use_here = tr("to watch the job on this machine instead, add --here");
    const auto not_in_place =
        refusal(tr("this site can't run the job in your folder and under your account; {}", use_here));
    if (context_.daemon.address().socket_path.empty()) return not_in_place;
    auto starter = work_;
    starter.script = starting_script();
    const auto reply = send_job(context_, starter, form_of_job());
    const auto answer = reply ? parse_answer(reply->body) : reply.error();
    if (!answer) return remark(use_here), answer.error();
    const auto id = text_of(*answer, "id");
    auto followed = flag_of(object_of(*answer, "folder"), "in_place") ? follow_job(id) : Status(not_in_place);
    (void)cancel(context_.daemon, {id, live_states()});
    if (!followed) return followed;
    const auto code = wait_for(context_.daemon, {id});
    if (!code) return code.error();
    run_.exit_code = *code;
    return success();
  }

  Status follow_job(const std::string& id) {
    print(tr("it runs as job {} at this site, once there is room; Ctrl-C cancels it\n", id));
    flush_output();
    while (!interruptions_.came_within(500)) {
      const auto job = read_json(context_.daemon, "/v1/jobs/" + id);
      if (!job) return job.error();
      const auto state = text_of(*job, "state");
      if (state == "CANCELLED") break;
      const bool has_ended = !object_of(*job, "outcome").empty();
      run_.was_cut_short = has_ended ? state == "TIMEOUT" : has_run_for(options_.seconds);
      if (has_ended || run_.was_cut_short) return success();
    }
    return watch_interrupted();
  }

  Status read_logs() {
    if (const auto problem = split(small_text_file(own_ + "/problem"), '\n'); !problem.empty())
      return refusal(tr("strace does not work where the job ran ({}): install it there, or use --here or --vouch",
                        problem.back()));
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(own_, error)) {
      if (entry.path().stem() != "log") continue;
      std::ifstream log(entry.path());
      read_strace_log(log, folder_, run_);
    }
    if (run_.uses.empty()) return refusal(tr("the run could not be watched: {}", tr("its script did not start")));
    add_interpreters(start_folder_of(form_, folder_), run_.uses);
    // SQLite and others open a file for writing even if they only read it.
    const auto began = std::filesystem::last_write_time(own_ + "/script", error);
    for (auto& [path, use] : run_.uses) {
      if (use.is_written && use.is_read && !use.is_made && std::filesystem::last_write_time(path, error) < began &&
          !error)
        use.is_written = false;
    }
    run_.given_paths = {own_};
    for (const auto& path : split(small_text_file(own_ + "/given"), '\n')) {
      if (path.starts_with('/') && !path_is_within(folder_, plain_path(path)))
        run_.given_paths.insert({plain_path(path), real_path(path)});
    }
    return success();
  }

  Context& context_;
  const Work& work_;
  const SubmitForm& form_;
  const WatchOptions& options_;
  const Interruptions interruptions_;
  const std::string folder_ = real_path(".");
  const std::string own_ = folder_ + "/" + std::string(staging::partial_prefix) + random_key();  // never sent to a host
  std::vector<std::int32_t> tasks_;
  std::optional<Clock::time_point> started_;
  WatchedRun run_;
};

}  // namespace

Result<WatchedRun> watch_run(Context& context, const Work& work, const SubmitForm& form, const WatchOptions& options) {
  return RunWatcher(context, work, form, options).watch();
}

}  // namespace hansa::client
