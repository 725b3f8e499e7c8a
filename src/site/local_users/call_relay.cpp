#include "src/site/local_users/call_relay.hpp"

#include <fcntl.h>
#include <sys/inotify.h>
#include <sys/stat.h>

#include "hansa/types/job_rights.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/files/chunk.hpp"
#include "src/files/files.hpp"
#include "src/node/run/run_call.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {
namespace {

// How long to wait for the origin to acknowledge a call. An origin of release 0.1.0 never does.
constexpr auto arrival_patience = std::chrono::seconds(20);

void write_response(const Fd& file, const std::string& response) {
  FieldText text;
  text.add("response", response);
  if (::ftruncate(file.get(), 0) == 0) write_all(file.get(), text.text());
}

// Opens only a regular file with one link, because under a batch system any user can put anything into the folder.
Fd open_call(const Fd& folder, const std::string& name, struct stat& facts) {
  Fd file(::openat(folder.get(), name.c_str(), O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (::fstat(file.get(), &facts) != 0 || !S_ISREG(facts.st_mode) || facts.st_nlink != 1) file.reset();
  return file;
}

std::string too_many_calls() {
  return failed_call("your jobs make too many calls at once: try again later");
}

std::string silence_of(const SiteName& origin) {
  return failed_call(origin.value + ", where this job was submitted, does not answer: try again later");
}

// Blames neither site, because the link is also down just after the host's own restart.
std::string no_link_between(const SiteName& host, const SiteName& origin) {
  return failed_call("there is no connection now between " + host.value + ", where this job runs, and " + origin.value +
                     ", where it was submitted: try again later");
}

// Does not name the host, because the job may print this into its log.
std::string no_way_through(const SiteName& centre) {
  return failed_call("the site where this job was submitted does not answer through the centre " + centre.value +
                     ": try again later");
}

Duration time_between_looks(const Fd& changes, const std::string& folder, bool other_machines) {
  const bool is_told = ::inotify_add_watch(changes.get(), folder.c_str(), IN_MOVED_TO) >= 0 && !other_machines;
  return std::chrono::milliseconds(is_told ? 5'000 : 250);
}

}  // namespace

CallRelay::CallRelay(SiteName self, RunFolders folders, bool other_machines, RunIndex& runs,
                     staging::BulkSender& sender, AdapterHost& adapters)
    : self_(std::move(self)),
      folders_(std::move(folders)),
      runs_(runs),
      sender_(sender),
      changes_(::inotify_init1(IN_CLOEXEC | IN_NONBLOCK)),
      adapter_(adapters,
               timer_adapter("calls of jobs", time_between_looks(changes_, folders_.calls(), other_machines), [this] {
                 is_look_due_ = false;
                 look();
                 give_up_late_calls();
                 return true;
               })) {}

void CallRelay::start(Serve serve, const std::vector<std::string>& trusted_hosts) {
  const std::lock_guard lock(mutex_);
  serve_ = std::move(serve);
  trusted_hosts_ = {trusted_hosts.begin(), trusted_hosts.end()};
  if (changes_.valid()) watcher_.watch(changes_, 1);
  watcher_.start([this](std::uint64_t) { look_soon(); });
  look_soon();
}

void CallRelay::look_soon() {
  char events[4096];
  while (::read(changes_.get(), events, sizeof events) > 0) continue;
  if (!is_look_due_.exchange(true)) adapter_.tell([](AdapterState& timer) { timer.tick(); });
}

void CallRelay::look() {
  const Fd folder = open_folder(folders_.calls());
  if (!folder.valid()) return;
  const auto names = staging::names_in(folder.get());
  const auto before = std::exchange(seen_, std::set<std::string>(names.begin(), names.end()));
  drop_abandoned_calls();
  for (const auto& name : names) {
    struct stat facts {};
    const Fd file = open_call(folder, name, facts);
    if (!file.valid()) continue;
    if (wall_ms() / 1000 - facts.st_ctime > 2 * call_patience.count()) {
      ::unlinkat(folder.get(), name.c_str(), 0);
    } else if (name.ends_with(".call") && !before.contains(name)) {
      take(file, name, facts.st_uid);
    }
  }
}

// The wrapper removes the file when its client has gone.
void CallRelay::drop_abandoned_calls() {
  const std::lock_guard lock(mutex_);
  std::erase_if(calls_, [this](const auto& each) { return !seen_.contains(each.second.file); });
}

// Checks the file's owner, because another user may have created a file of that name since the call was read.
void CallRelay::answer(const Call& call, const std::string& response) const {
  struct stat facts {};
  const Fd file = open_call(open_folder(folders_.calls()), call.file, facts);
  if (file.valid() && facts.st_uid == call.owner) write_response(file, response);
}

void CallRelay::take(const Fd& file, const std::string& name, uid_t owner) {
  std::string bytes;
  const auto call =
      staging::read_at(file.get(), 0, call_bytes_max + 1024, bytes) ? FieldText::parse(bytes) : std::nullopt;
  const auto run = call ? parse_run_file_name(call->find("run")) : std::nullopt;
  if (!run) return;
  const auto spec = RunSpec::from_text(read_file_at(open_folder(folders_.control_of(*run)).get(), "spec").value_or(""));
  const bool knows_secret =
      spec && !spec->secret.empty() && staging::chunk_hash(spec->secret) == staging::chunk_hash(call->find("secret"));
  const auto origin = runs_.origin_of(*run);
  if (!knows_secret || origin.empty()) return write_response(file, failed_call("this run is not known here"));
  const bool is_behind_centre = is_alias(run->job.store);
  ApiGet get{.run = *run, .http = std::string(call->find("request"))};
  fill_random(reinterpret_cast<std::uint8_t*>(&get.request), sizeof get.request);
  {
    const std::lock_guard lock(mutex_);
    auto share = as_host_.take(runs_.holder_of_run(*run).at(origin), get.http);
    if (!share) return write_response(file, too_many_calls());
    calls_[get.request] = {
        name, owner, std::move(share), origin, std::chrono::steady_clock::now() + arrival_patience, is_behind_centre};
  }
  if (origin == self_) return on_get(self_, std::move(get));
  if (sender_.send(origin, get)) return;
  on_data(origin, {get.request, is_behind_centre ? no_way_through(origin) : no_link_between(self_, origin)});
}

void CallRelay::give_up_late_calls() {
  const std::lock_guard lock(mutex_);
  std::erase_if(calls_, [this](const auto& each) {
    if (std::chrono::steady_clock::now() < each.second.until) return false;
    const auto& call = each.second;
    answer(call, call.is_behind_centre ? no_way_through(call.origin) : silence_of(call.origin));
    return true;
  });
}

void CallRelay::on_data(const SiteName& from, ApiData data) {
  const std::lock_guard lock(mutex_);
  const auto call = calls_.find(data.request);
  if (call == calls_.end() || call->second.origin != from) return;
  call->second.until = std::chrono::steady_clock::now() + call_patience;
  if (data.http.empty()) return;
  answer(call->second, data.http);
  calls_.erase(call);
}

CallFrom CallRelay::place_of(const SiteName& host) const {
  if (host == self_) return CallFrom::home;
  const bool is_trusted = trusted_hosts_.contains(host.value) || trusted_hosts_.contains("*");
  return is_trusted ? CallFrom::trusted_host : CallFrom::other_host;
}

void CallRelay::reply(const SiteName& to, ApiData data) {
  if (to == self_) return on_data(self_, std::move(data));
  if (data.http.size() > call_bytes_max)
    data.http = failed_call("the answer is too long for a job at another site: ask for fewer jobs");
  sender_.send(to, data);
}

void CallRelay::on_get(const SiteName& from, ApiGet get) {
  const auto job = runs_.find(get.run.job);
  const bool is_there =
      job && runs_.is_own(get.run.job) && job->accepted && !job->ended && runs_.is_host(from, get.run);
  if (!is_there) return reply(from, {get.request, failed_call("this run is over")});
  std::unique_lock lock(mutex_);
  const bool is_serving = serve_ != nullptr;
  const auto share = as_origin_.take(holder_of(*job->request).at(from), get.http);
  lock.unlock();
  if (!is_serving || !share) return reply(from, {get.request, is_serving ? too_many_calls() : silence_of(self_)});
  reply(from, {get.request, ""});
  // Trust in a centre is no trust in the hosts behind it.
  const auto place = from != self_ && get.http.contains(through_centre_header) ? CallFrom::other_host : place_of(from);
  serve_(caller_of_run(runs_.present_id(get.run.job), *job->request, place), std::move(get.http),
         [this, from, share, request = get.request](std::string response) {
           reply(from, {request, std::move(response)});
         });
}

}  // namespace hansa
