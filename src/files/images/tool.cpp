#include "src/files/images/tool.hpp"

#include <pwd.h>

#include <iomanip>
#include <sstream>

#include "src/base/os/find_program.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/base/text/split.hpp"
#include "src/files/files.hpp"

namespace hansa::images {
namespace {

Result<std::string> locate_tool(const std::string& name) {
  auto path = find_program(name, from_environment("PATH") + ":/usr/bin:/bin");
  if (path.empty())
    return refusal({ReasonCode::image_tool_missing, {{"program", name == "unsquashfs" ? "squashfs-tools" : name}}});
  return path;
}

// The user is changed by setpriv: the child itself must not do that while it still shares the daemon's memory.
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

}  // namespace

// Avoids the user `nobody` (65534), because guests run as that user. The ids just below it are normally unused.
uid_t user_without_account() {
  uid_t user = 65'533;
  passwd entry{};
  passwd* found = nullptr;
  char texts[4'096];
  while (::getpwuid_r(user, &entry, texts, sizeof texts, &found) == 0 && found != nullptr && user > 60'000) --user;
  return user;
}

std::string last_message(std::string_view errors) {
  errors = trimmed_at_end(errors);
  std::string line(errors.substr(errors.rfind('\n') + 1));
  if (const auto field = line.find(" msg=\""); field != std::string::npos)
    std::istringstream(line.substr(field + 5)) >> std::quoted(line);
  if (const auto cause = line.find("\": "); line.starts_with("Error parsing image name") && cause != std::string::npos)
    line.erase(0, cause + 3);  // skopeo begins with these words whatever went wrong
  line.erase(0, line.find_first_not_of(" ⨯"));
  return staging::shown_path(line, 600);
}

Result<ToolResult> run_tool(const ToolRun& run) {
  const auto words = command_line(run);
  if (!words) return words.error();
  const Subprocess program{.words = *words, .environment = run.environment, .folder = run.folder};
  auto watched = success();
  auto end = run_subprocess(program, [&](pid_t pid) { return (watched = run.watch(pid)).ok(); });
  if (end.start_error != 0) return staging::file_error(ReasonCode::path_not_read, words->front(), end.start_error);
  if (!watched) return watched.error();
  if (end.signal != 0) end.err = run.words.front() + ": signal " + std::to_string(end.signal);
  return ToolResult{.succeeded = end.code == 0, .output = std::move(end.out), .complaint = last_message(end.err)};
}

}  // namespace hansa::images
