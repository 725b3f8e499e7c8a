#include "src/site/streams/stream_service.hpp"

#include <sys/epoll.h>
#include <sys/socket.h>

#include <random>

#include "hansa/types/job_rights.hpp"
#include "hansa/types/site_abilities.hpp"
#include "messages/streams.hpp"

namespace hansa {

using streams::StreamRoute;
using streams::StreamTable;

// The origin closes an idle lane before the host does, so that it never opens a stream on a lane that is closing.
static constexpr std::chrono::seconds lane_kept_by_origin{120}, lane_kept_by_host{180};

static AdapterTimeout patience_with(const SiteName& site, std::chrono::seconds time) {
  return {time, unreachable({ReasonCode::stream_no_answer, {{"detail", site.value}}})};
}

StreamService::StreamService(Parts parts)
    : parts_(std::move(parts)),
      table_(parts_.adapters, {.name = "streams",
                               .make_state =
                                   [this] {
                                     StreamWorld& world = *this;
                                     return std::make_unique<StreamTable>(
                                         parts_.site, world, Handle{std::random_device{}()} << 31, parts_.limits);
                                   },
                               .tick_every = std::chrono::seconds(1)}),
      execs_(parts_.adapters, {.name = "execs", .sharing = rule_of(SharedResource::stream_openings)}),
      sockets_(::epoll_create1(EPOLL_CLOEXEC)) {
  watcher_.start([this](std::uint64_t) { tell_ready(); });
  watcher_.post([this] { watcher_.watch(sockets_, 1); });
}

// --- For the gateway ------------------------------------------------------------------------------------------------

// Only the job's user may open a stream. Operators may not, nor may another job, as its host can act in its name.
Result<StreamRoute> StreamService::route_for(const Caller& caller, const JobName& job) const {
  const auto id = job.site == parts_.site ? parts_.directory.resolve(job) : std::nullopt;
  const auto placed = id ? parts_.directory.find(*id) : std::nullopt;
  const auto name = format_job(job.site, {.number = job.number, .task = job.task});
  if (!id || !placed || !sees_job(caller, *id, *placed->request))
    return not_found({ReasonCode::stream_job_unknown, {{"detail", name}}});
  const auto& request = *placed->request;
  if (caller.job.number != 0 || caller.reads_only || !is_user_of(caller, request.user, *request.home)) {
    parts_.audit({.act = "reach",
                  .actor = caller.user,
                  .subject = name,
                  .allowed = false,
                  .text = "not its submitter",
                  .repeats = true});
    return refusal({ReasonCode::stream_not_yours, {{"detail", name}}});
  }
  if (placed->ended || placed->host.empty()) return refusal(ReasonCode::stream_job_not_running);
  return StreamRoute{placed->host, {*id, placed->epoch}, request.user};
}

Status StreamService::may_open(const Caller& caller, const JobName& job) const {
  const auto route = route_for(caller, job);
  return route ? success() : Status(route.error());
}

Result<std::shared_ptr<StreamService::Opening>> StreamService::begin(const Caller& caller, const JobName& job) {
  const auto route = route_for(caller, job);
  if (!route) return route.error();
  const auto share = openings_.take(holder_of_user(person_of(caller)));
  int ends[2];
  if (!share || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends) != 0)
    return overloaded({ReasonCode::stream_too_many, {{"detail", parts_.site.value}}});
  return std::make_shared<Opening>(Opening{*route, share, Fd(ends[0]), Fd(ends[1])});
}

Result<Fd> StreamService::open(const Caller& caller, const JobName& job) {
  const auto begun = begin(caller, job);
  if (!begun) return begun.error();
  auto near = std::move((*begun)->near);
  table_.tell([opening = *begun](StreamTable& table) {
    table.open(opening->route, std::move(opening->far), std::move(opening->share));
  });
  return near;
}

void StreamService::connect(const Caller& caller, const JobName& job, const std::string& port,
                            AnswerTo<PortStream> answer) {
  const auto begun = begin(caller, job);
  if (!begun) return answer(begun.error());
  const auto mark = std::make_shared<std::atomic<bool>>(false);
  table_.ask<Unit>(
      patience_with((*begun)->route.peer, std::chrono::seconds(40)),
      [opening = *begun, port, mark](StreamTable* table, AnswerTo<Unit> reply) {
        opening->share.reset();
        table->connect(opening->route, std::move(opening->far), port, mark, std::move(reply));
      },
      [opening = *begun, mark, answer = std::move(answer)](const Status& opened) {
        opened ? answer(PortStream{std::move(opening->near), mark}) : answer(opened.error());
      });
}

// --- For the transport ----------------------------------------------------------------------------------------------

void StreamService::on_frame(const SiteName& from, Lane lane, std::string_view frame) {
  if (lane == Lane::control && frame == streams::lane_wanted)
    return parts_.transport->keep_stream_lane(from, lane_kept_by_host);
  if (lane != Lane::stream) return parts_.other_lanes.on_frame(from, lane, frame);
  if (const auto room = unread_.take({.party = from.value}, streams::cost_of(frame)))
    table_.tell([from, room, bytes = std::string(frame)](StreamTable& table) { table.on_message(from, bytes); });
}

void StreamService::on_link(const SiteName& peer, Lane lane, bool up) {
  if (lane != Lane::stream) return parts_.other_lanes.on_link(peer, lane, up);
  table_.tell([peer, up](StreamTable& table) { table.on_lane(peer, up); });
}

// --- For the table --------------------------------------------------------------------------------------------------

bool StreamService::send(const SiteName& to, std::string message) {
  if (to != parts_.site) return parts_.transport->send(to, Lane::stream, std::move(message));
  table_.tell([to, bytes = std::move(message)](StreamTable& table) { table.on_message(to, bytes); });
  return true;
}

// Checks reach_label first, because an older site would treat the lane_wanted message as a protocol violation.
void StreamService::want_lane(const SiteName& host) {
  if (host == parts_.site) return;
  parts_.controller({.user = "", .is_operator = true}, ListSites{}, [this, host](const ApiReply& reply) {
    const auto* list = reply ? std::get_if<SiteList>(&*reply) : nullptr;
    if (list == nullptr) return;
    for (const auto& site : list->sites) {
      const auto& record = site.record.value;
      if (record.site != host) continue;
      if (std::ranges::count(record.labels, reach_label) == 0)
        return table_.tell([host](StreamTable& table) { table.on_unable(host); });
      parts_.transport->send(host, Lane::control, std::string(streams::lane_wanted), Haste::urgent);
      parts_.transport->keep_stream_lane(host, lane_kept_by_origin);
    }
  });
}

void StreamService::watch(int socket, Handle stream, std::uint32_t events) {
  epoll_event wish{.events = events | EPOLLONESHOT, .data = {.u64 = stream}};
  if (::epoll_ctl(sockets_.get(), EPOLL_CTL_MOD, socket, &wish) != 0)
    ::epoll_ctl(sockets_.get(), EPOLL_CTL_ADD, socket, &wish);
}

void StreamService::tell_ready() {
  constexpr int at_once = 64;
  std::vector<epoll_event> ready(at_once);
  ready.resize(static_cast<std::size_t>(std::max(0, ::epoll_wait(sockets_.get(), ready.data(), at_once, 0))));
  table_.tell([events = std::move(ready)](StreamTable& table) {
    for (const auto& each : events) table.on_ready(each.data.u64, each.events);
  });
}

void StreamService::open_exec(const StreamRoute& route, Handle stream) {
  execs_.ask_for<Fd>(
      patience_with(parts_.site, std::chrono::seconds(25)),
      [this, run = route.run]() -> Result<Fd> {
        const auto socket = parts_.backend.open_exec(run);
        if (!socket) return socket.error();
        return Fd(*socket);
      },
      [this, stream](Result<Fd> opened) {
        const auto exec = std::make_shared<Result<Fd>>(std::move(opened));
        table_.tell([stream, exec](StreamTable& table) { table.on_exec(stream, std::move(*exec)); });
      },
      holder_of_user(route.user).at(route.peer));
}

bool StreamService::is_current(const StreamRoute& route) {
  const auto placed = parts_.directory.find(route.run.job);
  return placed && !placed->ended && placed->host == route.peer && placed->epoch == route.run.epoch;
}

ShareHolder StreamService::holder_of_guest(const StreamRoute& route) {
  const bool is_behind_centre = parts_.directory.owner_name_of(route.run, route.peer) != route.peer;
  return is_behind_centre ? parts_.directory.holder_of_run(route.run) : StreamWorld::holder_of_guest(route);
}

// Only a run's origin may open a stream into it, so a host can't reach jobs at the sites that send it guests.
ReasonId StreamService::objection_to(const StreamRoute& route) {
  auto& runs = parts_.directory;
  const auto owner = runs.owner_name_of(route.run, route.peer);
  const bool is_its_user = route.peer == parts_.site ||
                           runs.user_of(route.run) == staging::guest_party(staging::hash_of_party(route.user), owner);
  if (runs.origin_of(route.run) != route.peer || !is_its_user || runs.life_of(route.run) != staging::RunLife::alive)
    return ReasonCode::stream_job_not_running;
  const auto policy = parts_.policy();
  return policy && policy->may_reach(owner, route.user) ? ReasonCode::none : ReasonCode::stream_not_allowed;
}

}  // namespace hansa
