#include "src/images/tool.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>

#include <chrono>
#include <iomanip>
#include <sstream>

#include "src/bundle/files.hpp"
#include "src/os/find_program.hpp"
#include "src/os/words.hpp"

namespace hansa::images {
namespace {

// One of the program's streams, of which the end is kept.
struct ToolStream {
  ToolStream() {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return;
    ours = Fd(ends[0]);
    theirs = Fd(ends[1]);
  }

  void read_some() {
    constexpr std::size_t kept_bytes = 2u << 20;
    char piece[16'384];
    const auto count = ::read(ours.get(), piece, sizeof piece);
    if (count <= 0) return ours.reset();
    if (text.size() > 2 * kept_bytes) text.erase(0, kept_bytes);
    text.append(piece, static_cast<std::size_t>(count));
  }

  Fd ours;
  Fd theirs;
  std::string text;
};

Result<std::string> locate_tool(const std::string& name) {
  auto path = find_program(name, from_environment("PATH") + ":/usr/bin:/bin");
  if (path.empty()) return refusal({ReasonCode::image_tool_missing, {{"program", name}}});
  return path;
}

// setpriv does what posix_spawn can't, and a daemon with threads must not fork.
Result<std::vector<std::string>> command_line(const ToolRun& run) {
  const auto program = locate_tool(run.words.front());
  const auto setpriv = locate_tool("setpriv");
  if (!program || !setpriv) return program ? setpriv.error() : program.error();
  std::vector<std::string> words{*setpriv, "--no-new-privs", "--pdeathsig=KILL"};
  if (const auto id = std::to_string(run.user); run.user != 0)
    words.insert(words.end(), {"--reuid=" + id, "--regid=" + id, "--clear-groups"});
  words.push_back(*program);
  words.insert(words.end(), run.words.begin() + 1, run.words.end());
  return words;
}

Result<pid_t> spawn_tool(const ToolRun& run, Fd output, Fd errors) {
  const auto words = command_line(run);
  if (!words) return words.error();
  if (!output.valid() || !errors.valid()) return staging::file_error(ReasonCode::path_not_created, "pipe", EMFILE);
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, output.get(), 1);
  ::posix_spawn_file_actions_adddup2(&files, errors.get(), 2);
  ::posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0);
  ::posix_spawn_file_actions_addclosefrom_np(&files, 3);
  if (run.folder != ".") ::posix_spawn_file_actions_addchdir_np(&files, run.folder.c_str());
  pid_t pid = 0;
  const int error = ::posix_spawn(&pid, words->front().c_str(), &files, nullptr, c_strings(*words).data(),
                                  c_strings(run.environment).data());
  ::posix_spawn_file_actions_destroy(&files);
  if (error != 0) return staging::file_error(ReasonCode::path_not_read, words->front(), error);
  return pid;
}

bool has_ended(pid_t pid) {
  siginfo_t ended{};
  return ::waitid(P_PID, static_cast<id_t>(pid), &ended, WEXITED | WNOHANG | WNOWAIT) != 0 || ended.si_pid != 0;
}

// An agent that a credential helper started may keep the streams open after the program's end.
Status follow_tool(pid_t pid, const ToolRun& run, ToolStream& output, ToolStream& errors) {
  constexpr std::chrono::milliseconds period(100);
  auto watched = std::chrono::steady_clock::now();
  while (output.ours.valid() || errors.ours.valid()) {
    const bool is_over = has_ended(pid);
    pollfd waits[] = {{output.ours.get(), POLLIN}, {errors.ours.get(), POLLIN}};
    if (::poll(waits, 2, static_cast<int>(period.count())) == 0 && is_over) break;
    if (waits[0].revents != 0) output.read_some();
    if (waits[1].revents != 0) errors.read_some();
    if (std::chrono::steady_clock::now() < watched + period) continue;
    if (auto fine = run.watch(pid); !fine) return fine;
    watched = std::chrono::steady_clock::now();
  }
  return success();
}

}  // namespace

std::string last_message(std::string_view errors) {
  errors = errors.substr(0, errors.find_last_not_of(" \n") + 1);
  std::string line(errors.substr(errors.rfind('\n') + 1));
  if (const auto field = line.find(" msg=\""); field != std::string::npos)
    std::istringstream(line.substr(field + 5)) >> std::quoted(line);
  if (const auto cause = line.find("\": "); line.starts_with("Error parsing image name") && cause != std::string::npos)
    line.erase(0, cause + 3);  // skopeo begins with these words whatever went wrong
  line.erase(0, line.find_first_not_of(" ⨯"));
  return staging::shown_path(line, 600);
}

Result<ToolResult> run_tool(const ToolRun& run) {
  ToolStream output;
  ToolStream errors;
  const auto pid = spawn_tool(run, std::move(output.theirs), std::move(errors.theirs));
  if (!pid) return pid.error();
  const auto followed = follow_tool(*pid, run, output, errors);
  if (!followed) ::kill(*pid, SIGKILL);
  int status = -1;
  TEMP_FAILURE_RETRY(::waitpid(*pid, &status, 0));
  if (!followed) return followed.error();
  if (WIFSIGNALED(status)) errors.text = run.words.front() + ": signal " + std::to_string(WTERMSIG(status));
  return ToolResult{.succeeded = status == 0, .output = std::move(output.text), .complaint = last_message(errors.text)};
}

}  // namespace hansa::images
