#include "src/platform/dev_machines/machine_watch.hpp"

#include "hansa/types/sessions/idle.hpp"
#include "hansa/types/sessions/notice.hpp"
#include "hansa/types/sessions/workspace.hpp"
#include "messages/sessions.hpp"
#include "src/api/stream_frames/frames.hpp"

namespace hansa::dev_machines {
namespace {

constexpr std::int64_t look_again_ms = 2'000;
constexpr std::int64_t rest_ms_max = 60'000;  // the longest sleep, as a job may end early or the clock may jump
// Cancel this long before the user's chosen stop time, because the run is charged until its host has stopped it.
constexpr std::int64_t stop_lead_ms = 5'000;
constexpr std::uint32_t starts_max = 4;

Caller owner_of(const JobView& job) {
  return {.user = job.user, .kind = job.request->home->by_token ? UserKind::token : UserKind::local};
}

// A shell line that prints `warning` on the user's terminals, like `wall`. `warning` must hold no single quote.
std::string line_that_tells_terminals(const Reason& warning) {
  return R"(for t in /dev/pts/[0-9]*; do [ -O "$t" ] && printf '\r\nhansa: %s\r\nhansa: %s\r\n' ')" +
         to_text(warning, Language::en) + "' '" + to_text(warning, Language::zh) + R"(' >"$t"; done)";
}

// If the machine stops at its job's time limit, the host warns the user, so the watch sends no second warning.
bool stops_at_its_limit(const MachineRecord& machine, const JobView& job) {
  return std::chrono::seconds(machine.time_s) >= job.time_limit &&
         std::ranges::count(job.request->resources.labels, idle_stop_label) > 0;
}

}  // namespace

bool is_job_of(const Workspace& machine, const JobView& job) {
  return job.user == machine.owner && workspace_name_in(job.request->volumes) == machine.name;
}

WallTime stop_of(const MachineRecord& machine, const JobView& job) {
  return job.started.known() ? WallTime{job.started.unix_ms + static_cast<std::int64_t>(machine.time_s) * 1'000}
                             : WallTime{};
}

bool has_run_out_of_time(const MachineRecord& machine, const JobView& job) {
  if (!job.outcome || !job.started.known()) return false;
  return job.state == "TIMEOUT" ||
         (job.state == "CANCELLED" && job.outcome->ended.unix_ms >= stop_of(machine, job).unix_ms - (2 * stop_lead_ms));
}

class MachineWatch::Timers final : public AdapterState {
 public:
  explicit Timers(const MachineWatch& watch) : watch_(watch) {
    for (const auto& each : around_.volumes.list_workspaces({.is_operator = true}, false)) follow(each);
  }

  void follow(const Workspace& machine) {
    if (machine.machine) timers_[machine.machine->job] = {machine, *machine.machine};
  }

  bool tick() override {
    const auto now = around_.clock().unix_ms;
    for (auto& [number, timer] : timers_) {
      if (now < timer.due_ms && timer.due_ms <= now + rest_ms_max) continue;
      timer.due_ms = now + rest_ms_max;
      around_.api.call(daemon_, GetJob{{around_.site, number}}, [&watch = watch_, job = number](const ApiReply& reply) {
        watch.adapter_.tell([job, reply](Timers& timers) { timers.answered(job, reply); });
      });
    }
    return !timers_.empty();
  }

 private:
  struct Timer {
    Workspace workspace;
    MachineRecord machine;
    std::int64_t due_ms = 0;
    bool has_warned = false;
    Fd warning{};  // the stream that prints the warning; closing it would end that command
  };

  void answered(std::uint64_t number, const ApiReply& reply) {
    const auto timer = timers_.find(number);
    if (timer == timers_.end()) return;
    const auto* job = reply ? std::get_if<JobView>(&*reply) : nullptr;
    const bool is_over = job != nullptr ? job->outcome || !is_job_of(timer->second.workspace, *job)
                                        : !reply && reply.error().kind == ErrorKind::not_found;
    if (is_over) return (void)timers_.erase(timer);
    timer->second.due_ms = around_.clock().unix_ms + look_again_ms;
    if (job != nullptr && job->started.known()) act_on(timer->second, *job);
    if (job != nullptr && !job->started.known()) give_up_if_refused(*job);
  }

  // Its user waits for it, and its money is set aside, so a machine does not go from host to host for ever.
  void give_up_if_refused(const JobView& job) const {
    if (job.reason.code != ReasonCode::returned || job.epoch < starts_max) return;
    const ActOnJob cancel{.act = JobAct::cancel, .job = {around_.site, job.id.number}, .reason = to_text(job.reason)};
    around_.api.call(daemon_, cancel, [](const ApiReply&) {});
  }

  void act_on(Timer& timer, const JobView& job) {
    const auto now = around_.clock().unix_ms;
    const auto stop = stop_of(timer.machine, job).unix_ms;
    const auto warning = stop - session_notice_ms(stop - job.started.unix_ms);
    const JobName name{around_.site, job.id.number};
    if (now >= stop - stop_lead_ms) {
      timer.due_ms = now + rest_ms_max / 4;
      return around_.api.call(daemon_, ActOnJob{.act = JobAct::cancel, .job = name}, [](const ApiReply&) {});
    }
    if (now >= warning && !std::exchange(timer.has_warned, true) && !stops_at_its_limit(timer.machine, job))
      warn(timer, job, (stop - now) / 1'000);
    timer.due_ms = std::min({now + rest_ms_max, stop - stop_lead_ms, timer.has_warned ? stop : warning});
  }

  void warn(Timer& timer, const JobView& job, std::int64_t left_s) const {
    using namespace streams;
    around_.mail_warning(job);
    auto stream = around_.streams.open(owner_of(job), {around_.site, job.id.number});
    if (!stream) return;
    const StreamRequest request{.line = line_that_tells_terminals({ReasonCode::machine_ending, {{"left_s", left_s}}})};
    write_all(stream->get(), frame_of(FrameKind::open, request.to_text()) + frame_of(FrameKind::end));
    timer.warning = std::move(*stream);
  }

  const MachineWatch& watch_;
  const Surroundings& around_ = watch_.around_;
  const Caller daemon_{.user = "hansad", .is_operator = true};
  std::map<std::uint64_t, Timer> timers_;  // by the job's number
};

MachineWatch::MachineWatch(const Surroundings& around)
    : around_(around),
      adapter_(around.adapters, {.name = "dev_machines",
                                 .make_state = [this] { return std::make_unique<Timers>(*this); },
                                 .tick_every = std::chrono::milliseconds(500)}) {}

void MachineWatch::begin() const {
  adapter_.tell([](Timers& timers) { timers.tick(); });
}

void MachineWatch::follow(const Workspace& machine) const {
  adapter_.tell([machine](Timers& timers) { timers.follow(machine); });
}

}  // namespace hansa::dev_machines
