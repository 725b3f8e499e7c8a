#include "src/backends/process/systemd_scope.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <systemd/sd-bus.h>
#include <unistd.h>

#include <cstdint>
#include <cstring>
#include <map>
#include <thread>
#include <vector>

#include "src/backends/process/cgroup_files.hpp"
#include "src/base/os/fd.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa {
namespace {

// Answers on a socket as systemd does, and notes what it is asked for. Its first scopes get these errors.
class FakeSystemd {
 public:
  explicit FakeSystemd(const std::string& path, std::vector<std::string> errors = {})
      : errors_(std::move(errors)), listener_(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    std::strncpy(address.sun_path, path.c_str(), sizeof address.sun_path - 1);
    EXPECT_EQ(::bind(listener_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
    EXPECT_EQ(::listen(listener_.get(), 1), 0);
    thread_ = std::thread([this] {
      while (serve()) continue;
    });
  }
  ~FakeSystemd() { stop(); }

  // Serves the open connection to its end.
  void stop() {
    if (!thread_.joinable()) return;
    ::shutdown(listener_.get(), SHUT_RDWR);
    thread_.join();
  }

  std::vector<std::string> methods;
  std::string name;
  std::map<std::string, std::string> properties;

 private:
  bool serve() {
    const int connection = ::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
    if (connection < 0) return false;
    sd_bus* bus = nullptr;
    sd_id128_t id{};
    sd_id128_randomize(&id);
    sd_bus_new(&bus);
    sd_bus_set_fd(bus, connection, connection);
    sd_bus_set_server(bus, 1, id);
    sd_bus_add_object(bus, nullptr, "/org/freedesktop/systemd1", on_call, this);
    int done = sd_bus_start(bus);
    while (done >= 0) {
      done = sd_bus_process(bus, nullptr);
      if (done == 0) done = sd_bus_wait(bus, 100'000);
    }
    sd_bus_close_unref(bus);
    return true;
  }

  static int on_call(sd_bus_message* message, void* self, sd_bus_error*) {
    return static_cast<FakeSystemd*>(self)->answer(message);
  }

  int answer(sd_bus_message* message) {
    methods.emplace_back(sd_bus_message_get_member(message));
    if (methods.back() != "StartTransientUnit") return sd_bus_reply_method_return(message, "");
    read_order(message);
    if (errors_.empty()) return sd_bus_reply_method_return(message, "o", "/org/freedesktop/systemd1/job/7");
    const auto error = errors_.front();
    errors_.erase(errors_.begin());
    return sd_bus_reply_method_errorf(message, error.c_str(), "No scope now.");
  }

  void read_order(sd_bus_message* message) {
    const char *unit = "", *mode = "", *property = "", *type = "";
    sd_bus_message_read(message, "ss", &unit, &mode);
    name = unit;
    sd_bus_message_enter_container(message, 'a', "(sv)");
    while (sd_bus_message_enter_container(message, 'r', "sv") > 0) {
      sd_bus_message_read(message, "s", &property);
      sd_bus_message_peek_type(message, nullptr, &type);
      sd_bus_message_enter_container(message, 'v', type);
      properties[property] = value_of(message, type);
      sd_bus_message_exit_container(message);
      sd_bus_message_exit_container(message);
    }
  }

  static std::string value_of(sd_bus_message* message, const std::string& type) {
    const char* text = "";
    int flag = 0;
    std::uint64_t number = 0;
    std::uint32_t process = 0;
    if (type == "s") return sd_bus_message_read(message, "s", &text), text;
    if (type == "b") return sd_bus_message_read(message, "b", &flag), flag != 0 ? "yes" : "no";
    if (type == "t") return sd_bus_message_read(message, "t", &number), std::to_string(number);
    if (type == "au") return sd_bus_message_read(message, "au", 1, &process), std::to_string(process);
    return "of type " + type;
  }

  std::vector<std::string> errors_;
  Fd listener_;
  std::thread thread_;
};

// This process is where it is; so the scope that is asked for has the name of the group that it is in already.
ScopeOrder order_for_this_process() {
  const auto group = cgroup_of("self", "");
  return {.process = ::getpid(), .name = group.substr(group.rfind('/') + 1), .description = "Hansa job wujiang-7"};
}

TEST(SystemdScope, IsOneThatItsProcessMayDivideInTheSliceOfAllJobs) {
  const test::TemporaryFolder folder;
  FakeSystemd systemd(folder / "private");
  const auto order = order_for_this_process();
  const auto entered = enter_new_scope(folder / "private", order);
  systemd.stop();
  ASSERT_TRUE(entered.ok()) << entered.error().text;
  EXPECT_EQ(*entered, cgroup_of("self", ""));
  EXPECT_EQ(systemd.name, order.name);
  EXPECT_EQ(systemd.properties["PIDs"], std::to_string(::getpid()));
  EXPECT_EQ(systemd.properties["Delegate"], "yes");
  EXPECT_EQ(systemd.properties["CPUWeight"], "100");
  EXPECT_EQ(systemd.properties["Slice"], "hansa.slice");
  EXPECT_EQ(systemd.properties["TasksMax"], "18446744073709551615");
  EXPECT_EQ(systemd.properties["Description"], "Hansa job wujiang-7");
}

// Else systemd 252 ends the whole job when one of its programs runs out of memory.
TEST(SystemdScope, IsAbandonedOnceItsProcessIsThere) {
  const test::TemporaryFolder folder;
  FakeSystemd systemd(folder / "private");
  ASSERT_TRUE(enter_new_scope(folder / "private", order_for_this_process()).ok());
  systemd.stop();
  EXPECT_EQ(systemd.methods, (std::vector<std::string>{"StartTransientUnit", "AbandonScope"}));
}

TEST(SystemdScope, ThatIsRefusedFailsWithSystemdsOwnWords) {
  const test::TemporaryFolder folder;
  FakeSystemd systemd(folder / "private", {SD_BUS_ERROR_ACCESS_DENIED});
  const auto entered = enter_new_scope(folder / "private", order_for_this_process());
  ASSERT_FALSE(entered.ok());
  EXPECT_EQ(entered.error().text, "No scope now.");
}

constexpr const char* unit_exists = "org.freedesktop.systemd1.UnitExists";

TEST(SystemdScope, WhoseAnswerCameTooLateIsEnteredAtTheNextAttempt) {
  const test::TemporaryFolder folder;
  FakeSystemd systemd(folder / "private", {SD_BUS_ERROR_TIMEOUT, unit_exists});
  EXPECT_FALSE(enter_new_scope(folder / "private", order_for_this_process()).ok());
  EXPECT_TRUE(enter_new_scope(folder / "private", order_for_this_process()).ok());
  systemd.stop();
  EXPECT_EQ(systemd.methods.back(), "AbandonScope");
}

TEST(SystemdScope, ThatExistsWithoutItsProcessIsNotEntered) {
  const test::TemporaryFolder folder;
  FakeSystemd systemd(folder / "private", {unit_exists});
  EXPECT_FALSE(enter_new_scope(folder / "private", {.process = ::getpid(), .name = "hansa-7.scope"}).ok());
}

TEST(SystemdScope, OfTheTrialAtTheStartWaitsForALateSystemdButNotForOneThatRefuses) {
  const test::TemporaryFolder folder;
  FakeSystemd systemd(folder / "private", {SD_BUS_ERROR_ACCESS_DENIED, SD_BUS_ERROR_TIMEOUT, unit_exists});
  EXPECT_FALSE(enter_new_scope_patiently(folder / "private", order_for_this_process()).ok());
  EXPECT_TRUE(enter_new_scope_patiently(folder / "private", order_for_this_process()).ok());
}

TEST(SystemdScope, FailsWhereNoSystemdListens) {
  const test::TemporaryFolder folder;
  EXPECT_FALSE(enter_new_scope(folder / "private", order_for_this_process()).ok());
}

}  // namespace
}  // namespace hansa
