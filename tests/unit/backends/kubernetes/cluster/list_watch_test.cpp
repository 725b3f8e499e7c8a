#include "src/backends/kubernetes/cluster/list_watch.hpp"

#include <condition_variable>

#include "src/backends/kubernetes/cluster/cluster_view.hpp"
#include "src/backends/kubernetes/cluster/json_fields.hpp"
#include "tests/unit/backends/kubernetes/cluster/mock_api.hpp"

namespace hansa::kubernetes {
namespace {

Json named_object(const std::string& name, const std::string& version = "1") {
  return {{"metadata", {{"name", name}, {"resourceVersion", version}}}};
}

std::string event_line(const std::string& type, const Json& object) {
  return Json{{"type", type}, {"object", object}}.dump() + "\n";
}

// Follows the replies until the object "last" is added.
class FollowedKind : public ::testing::Test, public WatchedKind {
 protected:
  void follow(std::vector<MockReply> replies, const std::vector<std::string>& paths = {"/pods"},
              Duration ask_again = std::chrono::hours(1)) {
    replies.push_back({.body = event_line("ADDED", named_object("last")), .end = MockReply::stays_open});
    api.answer_in_turn(std::move(replies));
    list_and_watch(*api.client(), paths, *this, stop, ask_again);
  }

  static std::string watch_at(const std::string& version, const std::string& path = "/pods") {
    return path + "?watch=true&allowWatchBookmarks=true&timeoutSeconds=60&resourceVersion=" + version;
  }

  void begin_list() override { told += "["; }
  void add_listed(Json object) override { told += string_at(object, {"metadata", "name"}); }
  void end_list() override { told += "]"; }
  void change(Json object, bool deleted) override {
    const auto name = string_at(object, {"metadata", "name"});
    if (name == "last") return stop.raise();
    told += (deleted ? "-" : "+") + name;
  }
  bool do_without() override { return false; }
  void set_problem(const std::string& text) override {
    if (!text.empty()) problems.push_back(text);
    has_problem = !text.empty();
  }

  MockApi api;
  StopFlag stop;
  std::string told;
  std::vector<std::string> problems;
  bool has_problem = false;
  const std::string list = "/pods?limit=500";
  const MockReply forbidden = mock_refusal(403, "forbidden");
};

TEST_F(FollowedKind, AWatchIsTakenUpAgainAtItsLastVersion) {
  follow({mock_list({named_object("a")}, "5"),
          {.body = event_line("ADDED", named_object("b", "6")) + R"({"type": "ADD)", .end = MockReply::cut},
          {.body = event_line("DELETED", named_object("a", "7")) + event_line("BOOKMARK", named_object("", "9"))}});
  EXPECT_EQ(told, "[a]+b-a");
  EXPECT_THAT(api.seen(), ElementsAre(list, watch_at("5"), watch_at("6"), watch_at("9")));
  EXPECT_THAT(problems, ElementsAre(HasSubstr("closed the connection")));
  EXPECT_FALSE(has_problem);
}

TEST_F(FollowedKind, After410AsAnEventOrAsAStatusItListsAgain) {
  follow({mock_list({named_object("a")}, "5"),
          {.body = event_line("ERROR", {{"code", 410}})},
          mock_list({named_object("b")}, "8"),
          {410},
          mock_list({}, "9")});
  EXPECT_EQ(told, "[a][b][]");
  EXPECT_THAT(api.seen(), ElementsAre(list, watch_at("5"), list, watch_at("8"), list, watch_at("9")));
}

TEST_F(FollowedKind, AListWhoseNextPageHasExpiredBeginsAgain) {
  const auto first_page = mock_list({named_object("a")}, "5", "x=/");
  follow({first_page, {410}, first_page, mock_list({named_object("b")}, "5")});
  EXPECT_EQ(told, "[a[ab]");
  EXPECT_EQ(api.seen().at(3), list + "&continue=x%3D%2F");
}

TEST_F(FollowedKind, AServerThatRestartsOrIsBusyIsNotListedAgain) {
  follow({mock_list({}, "5"), {.body = ""}, {503}, forbidden, {429}}, {"/pods", "/own"});
  EXPECT_EQ(told, "[]");
  EXPECT_EQ(api.seen().back(), watch_at("5"));
}

TEST_F(FollowedKind, AForbiddenPathGivesWayToTheNext) {
  follow({forbidden, mock_list({}, "5")}, {"/pods", "/own"});
  EXPECT_THAT(api.seen(), ElementsAre(list, "/own?limit=500", watch_at("5", "/own")));
  EXPECT_TRUE(problems.empty());
}

TEST_F(FollowedKind, ARightThatIsGrantedLaterIsUsed) {
  follow({forbidden, forbidden, mock_list({named_object("a")}), mock_list({}), mock_list({named_object("b")}, "7")},
         {"/pods", "/own"}, Duration{0});
  EXPECT_EQ(told, "[[a][b]");
  EXPECT_EQ(api.seen().back(), watch_at("7"));
}

class ViewOfCluster : public ::testing::Test {
 protected:
  // Returns the first load that `is_awaited`.
  LoadReported view_until(const std::function<bool(const LoadReported&)>& is_awaited) {
    const auto client = api.client();
    std::mutex mutex;
    std::condition_variable changed;
    const PodPool pool{.pool = {.name = "cpu", .nodes = 1, .per_node = {.cores = 8}}};
    const ClusterView view(*client, SiteName{"taihu"},
                           {.on_pods = [&](std::map<std::string, Json> pods) { own = std::move(pods); },
                            .on_pod = [](const Json&, bool) {},
                            .on_load_changed =
                                [&] {
                                  const std::lock_guard told(mutex);
                                  changed.notify_all();
                                }},
                           {Duration{0}, std::chrono::hours(1)});
    std::unique_lock lock(mutex);
    LoadReported load;
    changed.wait(lock, [&] { return is_awaited(load = view.load({pool})); });
    return load;
  }

  // Lists that are not named are forbidden.
  void serve(std::map<std::string, std::vector<Json>> lists,
             MockReply watch = {.body = "", .end = MockReply::stays_open}) {
    api.answer([all = std::move(lists), watched = std::move(watch)](const MockRequest& request) {
      const auto found = all.find(request.target.substr(0, request.target.find('?')));
      if (found == all.end()) return mock_refusal(403, "forbidden");
      return !request.target.contains("watch=") ? mock_list(found->second) : watched;
    });
  }

  MockApi api;
  std::map<std::string, Json> own;
};

TEST_F(ViewOfCluster, ATenantSeesItsOwnPodsAndItsQuota) {
  serve({{"/api/v1/namespaces/hansa/pods",
          {mock_pod("hansa", "n", "cpu: 1", "name: ours, labels: {hansa/site: taihu}"),
           mock_pod("hansa", "n", "cpu: 2", "name: theirs, labels: {hansa/site: huqiu}")}},
         {"/api/v1/namespaces/hansa/resourcequotas", {mock_quota("cpu: 4")}}});
  const auto load = view_until([](const LoadReported& each) { return each.problem.empty(); });
  EXPECT_THAT(own, ElementsAre(::testing::Key("ours")));
  const auto cores = [](const PoolLimit& limit) { return limit.most.resources.cores; };
  EXPECT_THAT(load.pools.at(0).limits, ::testing::Contains(::testing::ResultOf(cores, 1u)));
}

TEST_F(ViewOfCluster, AServerThatFailsBecomesTheLoadsProblem) {
  serve({{"/api/v1/pods", {}}}, mock_refusal(500, "etcd is down"));
  EXPECT_FALSE(view_until([](const LoadReported& each) { return each.problem == "etcd is down"; }).given_up);
}

}  // namespace
}  // namespace hansa::kubernetes
