#include "src/clients/command/watch/strace_log.hpp"

#include <algorithm>
#include <climits>
#include <deque>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "hansa/types/mount_path.hpp"
#include "src/api/job_needs/installed_programs.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_options/shell_words.hpp"

namespace hansa::client {
namespace {

struct TracedCall {
  std::string name;
  std::vector<std::string> paths;  // a relative path is prefixed with the folder of the descriptor before it
  std::string descriptor;          // the path of the last descriptor that no file name followed
  std::string flags;               // all other text between the brackets
  std::string result;              // the return value's digits; empty if the call failed with ENOENT
  bool made_nothing = false;       // a mkdir() of a folder that exists

  bool has(const char* flag) const { return flags.contains(flag); }
};

// `rest` begins behind the backslash. Bytes beyond ASCII are written in octal.
char take_escaped_byte(std::string_view& rest) {
  constexpr std::string_view letters = "tnvfr";
  const auto digits = std::min({rest.find_first_not_of("01234567"), rest.size(), std::size_t{3}});
  const auto letter = letters.find(rest.front());
  const int value = digits > 0                         ? std::stoi(std::string(rest.substr(0, digits)), nullptr, 8)
                    : letter != std::string_view::npos ? '\t' + static_cast<int>(letter)
                                                       : rest.front();
  rest.remove_prefix(std::max<std::size_t>(1, digits));
  return static_cast<char>(value);
}

std::string take_text_until(char end, std::string_view& rest) {
  std::string text;
  while (!rest.empty()) {
    const char c = rest.front();
    rest.remove_prefix(1);
    if (c == end) break;
    text += c == '\\' && !rest.empty() ? take_escaped_byte(rest) : c;
  }
  return text;
}

// Returns nothing for a line that is no call, and for a failed call that says nothing about what the run needs.
std::optional<TracedCall> parse_traced_call(std::string_view rest) {
  TracedCall call;
  call.name = take_text_until('(', rest);
  while (!rest.empty() && !rest.starts_with(" = ")) {
    const char c = rest.front();
    rest.remove_prefix(1);
    if (c == '<' && rest.starts_with('/')) {
      call.descriptor = take_text_until('>', rest);
    } else if (c == '"') {
      auto name = take_text_until('"', rest);
      const auto folder = std::exchange(call.descriptor, {});
      if (!name.empty() && !name.starts_with('/') && !folder.empty()) name.insert(0, folder + "/");
      call.paths.push_back(std::move(name));
    } else {
      call.flags += c;
    }
  }
  if (rest.empty()) return std::nullopt;
  if (rest.starts_with(" = -1 ENOENT")) return call;
  call.made_nothing = call.name.starts_with("mkdir") && rest.starts_with(" = -1 EEXIST");
  call.result = call.made_nothing ? "0" : rest.substr(3, rest.find_first_not_of("0123456789", 3) - 3);
  return call.result.empty() ? std::nullopt : std::optional(std::move(call));
}

class StraceReader {
 public:
  StraceReader(std::string folder, RunTrace& trace) : first_folder_(std::move(folder)), trace_(trace) {}

  // A call that another process interrupts is written in two lines.
  void read(const std::string& line) {
    constexpr std::string_view unfinished = " <unfinished ...>", resumed = " resumed>";
    const auto id = line.substr(0, line.find(' '));
    auto text = line.substr(std::min(line.size(), line.find_first_not_of(' ', id.size())));
    auto& process = processes_[id];
    if (text.starts_with("io_uring_setup(")) trace_.asked_for_io_uring = true;
    if (text.ends_with(unfinished)) {
      process.unfinished = text.substr(0, text.size() - unfinished.size());
      return;
    }
    if (const auto mark = text.find(resumed); text.starts_with("<... ") && mark != std::string::npos)
      text.replace(0, mark + resumed.size(), std::exchange(process.unfinished, {}));
    process.waiting.push_back(std::move(text));
    if (process.folder || processes_.size() == 1 || process.waiting.size() > lines_waiting_max) follow(id);
  }

  void finish() {
    while (!processes_.empty()) {
      const auto id = processes_.begin()->first;
      follow(id);
      processes_.erase(id);
    }
  }

 private:
  // Caps the lines that wait for fork() to name their process. In a PID namespace, fork()'s id never matches strace's.
  static constexpr std::size_t lines_waiting_max = 1'000;

  struct Process {
    std::shared_ptr<std::string> folder;  // the current folder, shared by threads; null until fork() has returned
    std::deque<std::string> waiting;      // the calls that were logged while `folder` was null
    std::string unfinished;
    std::string program;
  };

  void follow(const std::string& first) {
    for (ready_ = {first}; !ready_.empty(); ready_.pop_front()) {
      auto& process = processes_[ready_.front()];
      if (!process.folder) process.folder = std::make_shared<std::string>(first_folder_);
      bool has_ended = false;
      for (const auto& text : std::exchange(process.waiting, {})) {
        has_ended = text.starts_with("+++ ");
        if (const auto call = parse_traced_call(text)) follow(*call, process);
      }
      if (has_ended) processes_.erase(ready_.front());
    }
  }

  void follow(const TracedCall& call, Process& process) {
    if (!call.result.empty() && is_among(call.name, " clone clone3 fork vfork ")) {
      auto& child = processes_[call.result];
      child.folder = call.has("CLONE_FS") ? process.folder : std::make_shared<std::string>(*process.folder);
      child.program = process.program;
      ready_.push_back(call.result);
    }
    if (call.name == "fchdir" && !call.descriptor.empty()) *process.folder = call.descriptor;
    if (call.paths.empty() || call.paths.front().empty()) return;
    const auto absolute = [&](const std::string& name) {
      return (name.starts_with('/') ? name : *process.folder + "/" + name).substr(0, PATH_MAX);
    };
    const auto path = absolute(call.paths.front());
    if (call.result.empty()) {
      if (!is_hansas_own(process.program)) trace_.missing.insert(path);
      return;
    }
    if (call.name == "chdir") *process.folder = real_path(path);
    if (call.name.starts_with("execve")) process.program = path.substr(path.rfind('/') + 1);
    if (call.name.starts_with("rename") && process.program != "mv")
      trace_.renames.emplace(path, absolute(call.paths.back()));
    if (is_hansas_own(process.program)) return;
    note(call, path, absolute(call.paths.back()));
    if (call.name.starts_with("open") && (!path_is_within(path, *process.folder) || path.find("/../") != path.npos))
      uses_[path].is_from_afar = true;
  }

  void note(const TracedCall& call, const std::string& path, const std::string& last_path) {
    const auto& name = call.name;
    if (call.made_nothing) return void(uses_[path].may_be_new = true);
    if (is_among(name, " open openat openat2 ")) note_open(call, uses_[path]);
    if (is_among(name, " execve execveat ")) uses_[path].is_run = true;
    if (is_among(name, " access faccessat faccessat2 stat lstat newfstatat statx link linkat "))
      uses_[path].is_tested_for_writing |= call.has("W_OK");
    if (is_among(name, " rename renameat renameat2 unlink unlinkat rmdir truncate ")) uses_[path].is_written = true;
    if (is_among(name, " creat mkdir mkdirat rename renameat renameat2 link linkat symlink symlinkat "))
      uses_[last_path].is_written = uses_[last_path].is_made = true;
  }

  static void note_open(const TracedCall& call, FileUse& use) {
    if (call.has("O_PATH") || call.has("O_TMPFILE")) return;
    use.is_made = use.is_made || call.has("O_TRUNC") || call.has("O_EXCL");
    use.may_be_new = use.may_be_new || call.has("O_CREAT");
    use.is_written = use.is_written || !call.has("O_RDONLY");
    if (!use.is_made && !call.has("O_WRONLY")) (call.has("O_DIRECTORY") ? use.is_listed : use.is_read) = true;
  }

  const std::string first_folder_;
  RunTrace& trace_;
  FileUses& uses_ = trace_.uses;
  std::map<std::string, Process> processes_;
  std::deque<std::string> ready_;  // processes whose folder has become known
};

}  // namespace

void read_strace_log(std::istream& log, const std::string& folder, RunTrace& trace) {
  StraceReader reader(folder, trace);
  for (std::string line; std::getline(log, line);) reader.read(line);
  reader.finish();
}

}  // namespace hansa::client
