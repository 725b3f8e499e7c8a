#include "src/node/shim/use/use_watch.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>

#include "src/node/accelerators/use_file.hpp"

namespace hansa {

UseWatch::UseWatch(int control_folder, const RunSpec& spec, Cards cards)
    : control_(control_folder), spec_(spec), cards_(std::move(cards)) {
  if (cards_.size() > RunUse::cards_max) cards_.resize(RunUse::cards_max);
  // A session with an idle limit needs a detached sampler too: a descendant's CPU time would count as its work.
  if (!cards_.empty() || spec.launch.idle_s.value_or(0) > 0) start_sampler(true);
}

// The sampler keeps none of the wrapper's descriptors: a stream into the job would not end while it held one.
void UseWatch::start_sampler(bool is_detached) {
  has_tried_ = true;
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) return;
  line_ = Fd(ends[0]);
  const Fd far_end(ends[1]);
  const RunMarks marks{
      spec_.run, {::getpid(), process_facts(::getpid()).value_or(ProcessFacts{}).start_ticks, read_boot_id()}, {}};
  if (is_detached) ::prctl(PR_SET_CHILD_SUBREAPER, 0);
  const pid_t child = ::fork();
  if (child == 0) {
    if (is_detached && ::fork() != 0) ::_exit(0);
    ::setsid();  // a session of its own, so that it does not count as a process of the job
    constexpr int line = 3, control = 4;
    const int spare = ::fcntl(control_, F_DUPFD, control + 1);
    ::dup2(far_end.get(), line);
    ::dup2(spare, control);
    ::closefrom(control + 1);
    for (const int each : {line, control}) ::fcntl(each, F_SETFD, FD_CLOEXEC);
    run_sampler(line, control, spec_, marks, cards_);
    ::_exit(0);
  }
  if (is_detached && child > 0) ::waitpid(child, nullptr, 0);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
}

void UseWatch::send(const SamplerOrder& order) const {
  ::send(line_.get(), &order, sizeof order, MSG_NOSIGNAL | MSG_DONTWAIT);
}

const Card* UseWatch::ask_for_fault(int patience_ms) {
  if (cards_.empty() || !line_.valid()) return nullptr;
  send({.question = ++question_});
  std::array<std::uint8_t, 1 + RunUse::cards_max> answer{};
  const auto deadline_us = boottime_us() + std::int64_t{patience_ms} * 1'000;
  while (answer.front() != question_) {  // an earlier question's answer may come late
    pollfd wait{.fd = line_.get(), .events = POLLIN};
    const auto left_ms = static_cast<int>(std::max<std::int64_t>(0, deadline_us - boottime_us()) / 1'000);
    if (::poll(&wait, 1, left_ms) <= 0 || ::recv(line_.get(), answer.data(), answer.size(), 0) <= 0) break;
    for (std::size_t i = 0; i < cards_.size(); ++i) cards_[i].fault = static_cast<CardFault>(answer[i + 1]);
  }
  const auto faulty = std::ranges::find_if(cards_, [](const Card& card) { return card.fault != CardFault::none; });
  return faulty == cards_.end() ? nullptr : &*faulty;
}

// A card whose memory is in use is checked twice more, because a driver takes a moment to free the previous job's.
Reason UseWatch::check_before_start() {
  constexpr int patience_ms = 3'000;
  if (!spec_.cards.are_checked) return {};
  const auto* faulty = ask_for_fault(patience_ms);
  for (int tries = 0; tries < 2 && faulty != nullptr && faulty->fault == CardFault::filled; ++tries) {
    ::poll(nullptr, 0, 1'000);
    faulty = ask_for_fault(patience_ms);
  }
  return faulty == nullptr ? Reason() : why_faulty(*faulty, UseReport::read(control_).node);
}

void UseWatch::job_started(std::int64_t started_us) {
  started_us_ = started_us;
  if (line_.valid()) send({.job_started_us = started_us});
}

void UseWatch::tick() {
  if (has_tried_ || boottime_us() - started_us_ < 2'000'000) return;
  start_sampler(false);
  job_started(started_us_);
}

// The cards are also checked after a time limit, because a job may hang on a broken card until then.
void UseWatch::blame_cards(RunStatus& status) {
  constexpr int patience_ms = 10'000;
  // Also check a run that skipped the check at its start because the vendor's tool hung. Such a run still has `ids`.
  if (!spec_.cards.are_checked && spec_.cards.ids.empty()) return;
  const bool has_failed =
      (status.ending == RunEnding::exited && status.code != 0) || status.ending == RunEnding::time_limit;
  const auto* faulty = has_failed ? ask_for_fault(patience_ms) : nullptr;
  if (faulty == nullptr) return;
  status.ending = RunEnding::machine_restarted;
  status.reason = why_faulty(*faulty, UseReport::read(control_).node);
}

}  // namespace hansa
