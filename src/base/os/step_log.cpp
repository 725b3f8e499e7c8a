#include "src/base/os/step_log.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <map>
#include <sstream>

#include "hansa/types/utf8.hpp"
#include "src/base/os/fd.hpp"

namespace hansa {
namespace {

constexpr std::size_t step_field_bytes_max = 256;
constexpr off_t step_log_bytes_max = 1 << 20;                        // only this much of the log's end is read
constexpr Duration step_cpu_max = forever / (2 * logged_steps_max);  // the sum over all steps must fit into a message
constexpr std::int64_t step_time_ms_max = std::int64_t{1} << 43;

std::string as_step_field(std::string_view text) {
  auto field = shown_as_utf8(cut_to_bytes(text, step_field_bytes_max));
  std::replace_if(
      field.begin(), field.end(), [](unsigned char c) { return c < ' '; }, ' ');
  return field;
}

bool read_step_time(std::istream& in, WallTime& time) {
  return in >> time.unix_ms && time.unix_ms >= 0 && time.unix_ms < step_time_ms_max;
}

std::optional<StepEnd> read_step_end(std::istream& in) {
  StepEnd end;
  std::int64_t cpu_us = 0;
  if (!read_step_time(in, end.at) ||
      !(in >> end.code >> end.signal >> end.out_of_memory >> cpu_us >> end.memory_peak_kib))
    return std::nullopt;
  end.cpu = std::clamp(Duration(cpu_us), Duration{0}, step_cpu_max);
  return end;
}

std::optional<RunStep> read_step_line(std::string_view line) {
  std::istringstream in{std::string(line)};
  RunStep step;
  for (auto* field : {&step.name, &step.nodes}) {
    std::getline(in, *field, '\t');
    *field = as_step_field(*field);
  }
  if (!(in >> step.number >> step.tasks >> step.cores) || !read_step_time(in, step.started)) return std::nullopt;
  step.end = read_step_end(in);
  return step;
}

// The job's user may replace the log with a link or a pipe, which must not mislead or block the daemon.
std::string tail_of_step_log(const std::string& log) {
  const Fd file(::open(log.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  struct stat facts {};
  if (!file.valid() || ::fstat(file.get(), &facts) != 0 || !S_ISREG(facts.st_mode)) return {};
  const auto size = std::min(facts.st_size, step_log_bytes_max);
  std::string text(static_cast<std::size_t>(size), '\0');
  return ::pread(file.get(), text.data(), text.size(), facts.st_size - size) == size ? text : "";
}

}  // namespace

std::string steps_as_text(const RunSteps& steps) {
  std::ostringstream out;
  for (const auto& step : steps) {
    out << as_step_field(step.name) << '\t' << as_step_field(step.nodes) << '\t' << step.number << ' ' << step.tasks
        << ' ' << step.cores << ' ' << step.started.unix_ms;
    if (const auto& end = step.end) {
      out << ' ' << end->at.unix_ms << ' ' << end->code << ' ' << end->signal << ' ' << end->out_of_memory << ' '
          << end->cpu.count() << ' ' << end->memory_peak_kib;
    }
    out << '\n';
  }
  return out.str();
}

RunSteps steps_in_text(std::string_view text) {
  std::map<std::uint32_t, RunStep> found;
  for (auto end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    if (const auto step = read_step_line(text.substr(0, end))) found[step->number] = *step;
    text.remove_prefix(end + 1);
  }
  RunSteps steps;
  for (auto& [number, step] : found) steps.push_back(std::move(step));
  return steps;
}

void log_step(const std::string& log, const RunStep& step) {
  const Fd file(::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC, 0600));
  write_all(file.get(), steps_as_text({step}));
}

RunSteps read_step_log(const std::string& log) {
  auto steps = steps_in_text(tail_of_step_log(log));
  if (steps.size() > logged_steps_max) steps.erase(steps.begin(), steps.end() - logged_steps_max);
  return steps;
}

RunSteps with_ended_steps(RunSteps running, const std::string& log) {
  for (auto& step : read_step_log(log)) {
    if (!step.end) continue;
    std::erase_if(running, [&](const RunStep& other) { return other.number == step.number; });
    running.push_back(std::move(step));
  }
  return running;
}

}  // namespace hansa
