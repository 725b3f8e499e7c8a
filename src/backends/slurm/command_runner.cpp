#include "src/backends/slurm/command_runner.hpp"

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "hansa/types/utf8.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/base/text/split.hpp"
#include "src/node/run/process_handle.hpp"
#include "src/node/shim/job_launch.hpp"

namespace hansa {
namespace {

int spawn(pid_t& pid, const Command& command, const Pipe& in, const Pipe& out, const Pipe& err) {
  if (!in.read.valid() || !out.read.valid() || !err.read.valid()) return EMFILE;
  Subprocess program{.words = command.words,
                     .environment = command.environment,
                     .descriptors = {in.read.get(), out.write.get(), err.write.get()}};
  if (command.open_files > 0) program.before_exec = [&] { take_limits_of_jobs(command.open_files); };
  pid = start_subprocess(program);
  return pid < 0 ? errno : 0;
}

// Takes what is there; false at the end of the stream.
bool take(const Fd& stream, std::string& text) {
  std::array<char, 65536> piece;
  while (true) {
    const auto count = ::read(stream.get(), piece.data(), piece.size());
    if (count > 0) {
      text.append(piece.data(), static_cast<std::size_t>(count));
    } else if (count == 0 || errno != EINTR) {
      return count < 0 && errno == EAGAIN;
    }
  }
}

}  // namespace

std::string CommandResult::problem() const {
  if (timed_out) return "no answer in time";
  auto text = err.empty() ? out : err;
  text.resize(trimmed_at_end(text).size());
  for (auto& c : text)
    if (c == '\n') c = ';';
  text = cut_to_bytes(text, 400);
  return text.empty() ? "exit code " + std::to_string(code) : text;
}

CommandRunner::~CommandRunner() = default;

void CommandRunner::run(Command command, Done done) {
  if (running_.size() >= at_once_max) return waiting_.emplace_back(std::move(command), std::move(done)), void();
  start(std::move(command), std::move(done));
}

void CommandRunner::start(Command command, Done done) {
  Pipe in, out, err;
  Running running;
  const int error = spawn(running.pid, command, in, out, err);
  if (error == 0) running.process = ProcessHandle(running.pid);
  if (error != 0 || !running.process.valid()) {
    if (error == 0) ::kill(running.pid, SIGKILL);
    // Not in this call: whoever asked does not expect its answer yet.
    alarms_.after(Duration{0}, [done = std::move(done), word = command.words[0], error] {
      done({.err = word + " can't be started: " + std::strerror(error)});
    });
    return;
  }
  if (!command.input.empty() && ::write(in.write.get(), command.input.data(), command.input.size()) < 0) {
    // It ended without reading: its exit code says why.
  }
  const auto number = ++last_;
  running.out = std::move(out.read);
  running.err = std::move(err.read);
  for (const auto* stream : {&running.out, &running.err}) ::fcntl(stream->get(), F_SETFL, O_NONBLOCK);
  running.done = std::move(done);
  loop_.watch(running.process.end(), number * 4);
  loop_.watch(running.out, number * 4 + 1);
  loop_.watch(running.err, number * 4 + 2);
  running_.emplace(number, std::move(running));
  alarms_.after(command.time_max, [this, number] { end(number); });
}

void CommandRunner::end(std::uint64_t number) {
  const auto found = running_.find(number);
  if (found == running_.end()) return;
  found->second.result.timed_out = true;
  ::kill(-found->second.pid, SIGKILL);  // its session; it is not reaped yet, so the number is still its own
  found->second.process.signal(SIGKILL);
}

bool CommandRunner::on_ready(std::uint64_t token) {
  if (token < 16) return false;
  const auto found = running_.find(token / 4);
  if (found == running_.end()) return true;
  auto& running = found->second;
  if (token % 4 == 0) {
    finish(found->first);
  } else {
    auto& stream = token % 4 == 1 ? running.out : running.err;
    if (!take(stream, token % 4 == 1 ? running.result.out : running.result.err)) {
      loop_.unwatch(stream);
      stream.reset();
    }
  }
  return true;
}

void CommandRunner::finish(std::uint64_t number) {
  auto running = std::move(running_.extract(number).mapped());
  loop_.unwatch(running.process.end());
  for (const auto& [stream, text] :
       {std::pair{&running.out, &running.result.out}, {&running.err, &running.result.err}}) {
    if (!stream->valid()) continue;
    take(*stream, *text);
    loop_.unwatch(*stream);
  }
  running.result.code = running.process.reap();
  while (!waiting_.empty() && running_.size() < at_once_max) {
    auto [command, done] = std::move(waiting_.front());
    waiting_.pop_front();
    start(std::move(command), std::move(done));
  }
  running.done(std::move(running.result));
}

}  // namespace hansa
