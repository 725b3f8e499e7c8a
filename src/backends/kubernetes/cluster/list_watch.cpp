#include "src/backends/kubernetes/cluster/list_watch.hpp"

#include "src/backends/kubernetes/cluster/json_fields.hpp"
#include "src/backends/kubernetes/cluster/url.hpp"

namespace hansa::kubernetes {
namespace {

constexpr int status_gone = 410, status_timeout = 504;

class Follower {
 public:
  Follower(ApiClient& client, const std::vector<std::string>& paths, WatchedKind& kind, const StopFlag& stop,
           Duration ask_again)
      : client_(client), paths_(paths), kind_(kind), stop_(stop), ask_again_(ask_again) {}

  void run() {
    while (!stop_.is_raised()) {
      if (path_ != 0 && SteadyClock::now() - forbidden_at_ >= ask_again_) try_first_path();
      const auto began = SteadyClock::now();
      const bool lists = version_.empty();
      const auto reply = lists ? list() : watch();
      if (stop_.is_raised() || (lists && reply.ok())) continue;
      if (!lists && SteadyClock::now() - began > std::chrono::seconds(5)) pause_ = {};
      if (reply.status == status_forbidden && is_forbidden_for_good() && go_around()) continue;
      // List again if our resourceVersion has expired (410) or is ahead of the server's (504), as after a restore.
      if (reply.status == status_gone || reply.status == status_timeout) version_.clear();
      if (!reply.ok()) kind_.set_problem(reply.problem);
      sleep(pause_);
      const Duration longest = std::chrono::seconds(reply.status == status_gone ? 30 : 4);
      pause_ = std::clamp<Duration>(2 * pause_, std::chrono::milliseconds(125), longest);
    }
  }

 private:
  ApiReply list() {
    kind_.begin_list();
    auto reply = list_objects(client_, paths_[path_], stop_, [&](Json object) { kind_.add_listed(std::move(object)); });
    if (!reply.ok()) return reply;
    version_ = string_at(reply.body, {"metadata", "resourceVersion"});
    if (version_.empty()) return {.problem = "the API server's list has no resourceVersion"};
    kind_.end_list();
    return reply;
  }

  // Asks the server to end the watch after a minute, so that a watch that hangs is noticed.
  ApiReply watch() {
    const auto target = paths_[path_] + "?watch=true&allowWatchBookmarks=true&timeoutSeconds=60&resourceVersion=" +
                        query_escaped(version_);
    std::optional<ApiReply> error;
    const auto reply = client_.watch(target, std::chrono::seconds(75), stop_, [&](Json event) {
      if (string_at(event, {"type"}) != "ERROR") return hear(std::move(event)), true;
      const auto& code = json_at(event, {"object", "code"});
      error = {.status = code.is_number_integer() ? code.get<int>() : 0,
               .problem = "the API server ended a watch: " + string_at(event, {"object", "message"})};
      return false;
    });
    return error.value_or(reply);
  }

  void hear(Json event) {
    if (event.is_null()) {
      refusals_left_ = 10;
      return kind_.set_problem({});
    }
    const auto type = string_at(event, {"type"}), version = string_at(event, {"object", "metadata", "resourceVersion"});
    if (version.empty()) return;
    version_ = version;
    if (type != "BOOKMARK") kind_.change(std::move(event["object"]), type == "DELETED");
  }

  // Tolerates ten 403s after a working watch: a restarted server forbids everything until it has read its roles.
  bool is_forbidden_for_good() {
    if (refusals_left_ == 0) return true;
    --refusals_left_;
    return false;
  }

  // Returns to the preferred path if the right to read it has been granted meanwhile.
  void try_first_path() {
    forbidden_at_ = SteadyClock::now();
    if (!client_.get(paths_.front() + "?limit=1", stop_).ok()) return;
    path_ = 0;
    version_.clear();
    refusals_left_ = 0;
  }

  bool go_around() {
    forbidden_at_ = SteadyClock::now();
    version_.clear();
    path_ = (path_ + 1) % paths_.size();
    if (path_ != 0) return true;
    if (!kind_.do_without()) return false;
    kind_.set_problem({});
    sleep(ask_again_);
    return true;
  }

  void sleep(Duration time) const {
    const auto end = SteadyClock::now() + time;
    WaitLimit{end, {&stop_}}.sleep_until(end);
  }

  ApiClient& client_;
  const std::vector<std::string>& paths_;
  WatchedKind& kind_;
  const StopFlag& stop_;
  const Duration ask_again_;
  std::size_t path_ = 0;
  SteadyClock::time_point forbidden_at_;
  std::string version_;  // the resourceVersion to watch from; empty: list first
  Duration pause_{0};
  int refusals_left_ = 0;
};

}  // namespace

ApiReply list_objects(ApiClient& client, const std::string& path, const StopFlag& stop,
                      const std::function<void(Json)>& on_object) {
  for (std::string next;;) {
    auto reply = client.get(path + "?limit=500" + (next.empty() ? "" : "&continue=" + query_escaped(next)), stop);
    if (!reply.ok()) return reply;
    if (json_at(reply.body, {"items"}).is_array()) {
      for (auto& object : reply.body["items"]) on_object(std::move(object));
    }
    next = string_at(reply.body, {"metadata", "continue"});
    if (next.empty()) return reply;
  }
}

void list_and_watch(ApiClient& client, const std::vector<std::string>& paths, WatchedKind& kind, const StopFlag& stop,
                    Duration ask_again) {
  Follower(client, paths, kind, stop, ask_again).run();
}

}  // namespace hansa::kubernetes
