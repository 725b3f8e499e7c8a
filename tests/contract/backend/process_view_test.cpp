// What a job sees of the site it runs at: its own folders, and nothing of the site's or of other jobs'.
#include "src/node/shim/root/private_view.hpp"

#include <sched.h>
#include <sys/wait.h>

#include "src/backends/shared/mount_settings.hpp"
#include "tests/contract/backend/process_site_test.hpp"

namespace hansa {
namespace {

class ProcessViewTest : public ProcessBackendTest {
 protected:
  void SetUp() override {
    if (const auto why = PrivateView::why_not_here(); !why.empty()) GTEST_SKIP() << "not on this machine: " << why;
    std::ofstream(site_folder_.path() + "/identity.key") << "secret";
    begin_with({site_folder_.path()});
  }

  void begin_with(std::vector<std::string> hidden) {
    site->down();
    site->settings.hidden = std::move(hidden);
    site->up();
  }

  std::string output_in(const std::string& folder, const std::string& script) {
    auto start = start_of(run, {.script = script});
    start.request.edit().home.edit().folder = folder;
    perform(start);
    EXPECT_TRUE(site->await<RunEnded>(run));
    return site->output_of(run);
  }

  test::TemporaryFolder site_folder_{test::passable};
};

TEST_F(ProcessViewTest, AJobSeesNoneOfTheSitesFiles) {
  const auto output = output_of({.script = "ls -A " + site_folder_.path() + "\ncat " + site_folder_.path() +
                                           "/identity.key 2>/dev/null || echo not there"});
  EXPECT_EQ(output, "not there\n");
  EXPECT_EQ(BackendSite::read(site_folder_.path() + "/identity.key"), "secret");
}

TEST_F(ProcessViewTest, AJobSeesItsOwnFolderAloneAmongAllRuns) {
  const auto other = run_number(8);
  const auto others = *site->backend->folder_of(other);
  std::ofstream(others + "/result") << "of another";
  const RunFolders folders(site->folder.path());
  const auto output = output_of({.script = "echo mine > result; ls " + folders.root() + "; cat " + others + "/result"});
  EXPECT_EQ(output, file_name(run) + "\n");
  EXPECT_EQ(BackendSite::read(folders.work_of(run) + "/result"), "mine\n");
}

TEST_F(ProcessViewTest, AFolderHasItsPathThoughTheHostHasNoPartOfIt) {
  const auto top = "/" + random_name();
  EXPECT_EQ(output_in(top + "/my project", "pwd -P; echo 1 > result; touch ../x || ls -A " + site_folder_.path()),
            top + "/my project\n");
  EXPECT_EQ(BackendSite::read(*site->backend->folder_of(run) + "/result"), "1\n");
  EXPECT_FALSE(std::filesystem::exists(top));
}

TEST_F(ProcessViewTest, AFolderWithinAClosedOneOfTheHostShowsNothingOfThat) {
  const test::TemporaryFolder homes{test::passable};
  for (const auto* path : {"/ana/private", "/tools"}) std::filesystem::create_directories(homes.path() + path);
  std::filesystem::permissions(homes.path() + "/ana", std::filesystem::perms(0700));
  site->settings.own.of<MountSettings>().guest_folders = {homes.path()};
  begin_with({});
  EXPECT_EQ(output_in(homes.path() + "/ana/p", "ls ../..; ls .."),
            ::geteuid() == 0 ? "ana\ntools\np\n" : "ana\ntools\np\nprivate\n");
}

TEST_F(ProcessViewTest, DeclaredDataStaysInAFolderThatCannotBeListed) {
  const test::TemporaryFolder homes{test::passable};
  std::ofstream(homes.path() + "/data") << "seen";
  std::filesystem::permissions(homes.path(), std::filesystem::perms(0711));
  site->settings.own.of<MountSettings>().guest_folders = {homes.path(), homes.path() + "/data"};
  begin_with({});
  EXPECT_EQ(output_in(homes.path() + "/p", "cat ../data"), "seen");
}

TEST_F(ProcessViewTest, AFolderNeverCoversOneOfTheSystem) {
  EXPECT_EQ(output_in("/etc", "ls /etc/passwd; basename $PWD"), "/etc/passwd\nwork\n");
}

TEST_F(ProcessViewTest, NothingCanBeUncoveredOrWrittenOver) {
  const auto output =
      output_of({.script = "umount " + site_folder_.path() + " 2>/dev/null && echo uncovered\nunshare -Um umount " +
                           site_folder_.path() + " 2>/dev/null && echo uncovered\ntouch " + site_folder_.path() +
                           "/x 2>/dev/null && echo written\ntrue"});
  EXPECT_EQ(output, "");
}

TEST_F(ProcessViewTest, ASecretThatLiesElsewhereIsEmptyForAJob) {
  site->settings.own.of<MountSettings>().guest_folders = {site_folder_.path()};
  begin_with({site_folder_.path() + "/identity.key"});
  std::filesystem::permissions(site_folder_.path() + "/identity.key", std::filesystem::perms(0644));
  EXPECT_EQ(output_of({.script = "ls " + site_folder_.path() + "; cat " + site_folder_.path() + "/identity.key"}),
            "identity.key\n");
}

TEST_F(ProcessViewTest, DataThatLiesAmongTheSitesFilesStaysInSight) {
  std::filesystem::create_directories(site_folder_.path() + "/data/imagenet");
  std::ofstream(site_folder_.path() + "/data/imagenet/index") << "pictures";
  site->settings.datasets = {{"imagenet", site_folder_.path() + "/data/imagenet"}};
  begin_with({site_folder_.path()});
  EXPECT_EQ(output_of({.script = "cat " + site_folder_.path() + "/data/imagenet/index; ls " + site_folder_.path()}),
            "picturesdata\n");
}

TEST_F(ProcessViewTest, AFolderThatIsReachedByALinkIsKnownByBothNames) {
  const auto link = site_folder_.path() + "/state";
  std::filesystem::create_directory_symlink(site->folder.path(), link);
  site->settings.state_folder = link;
  begin_with({site_folder_.path()});
  EXPECT_EQ(output_of({.script = "pwd -P > where; cat where"}).find(link), 0u);
}

TEST_F(ProcessViewTest, WhereItIsNotWantedTheSiteSaysSo) {
  site->settings.own.of<ProcessSettings>().private_view = false;
  begin_with({site_folder_.path()});
  EXPECT_NE(site->backend->abilities().limits.find("jobs can see the site's files and each other's"),
            std::string::npos);
  EXPECT_EQ(output_of({.script = "ls " + site_folder_.path()}), "identity.key\n");
}

TEST_F(ProcessViewTest, WhereItIsTheSiteSaysSoToo) {
  EXPECT_NE(site->backend->abilities().limits.find("jobs see neither the site's files nor each other's"),
            std::string::npos);
}

// In a user namespace of their own, tests may set the limit to none.
std::string why_not_where_none_are_allowed() {
  int told[2];
  if (::pipe(told) != 0) return "no pipe";
  const pid_t child = ::fork();
  if (child == 0) {
    const auto write_to = [](const char* path, const std::string& text) { std::ofstream(path) << text; };
    const auto map = "0 " + std::to_string(::geteuid()) + " 1";
    ::unshare(CLONE_NEWUSER);
    write_to("/proc/self/uid_map", map);
    write_to("/proc/sys/user/max_mnt_namespaces", "0");
    const auto why = PrivateView::why_not_here();
    [[maybe_unused]] const auto written = ::write(told[1], why.data(), why.size());
    ::_exit(0);
  }
  ::close(told[1]);
  std::string why(512, ' ');
  why.resize(static_cast<std::size_t>(std::max<ssize_t>(0, ::read(told[0], why.data(), why.size()))));
  ::close(told[0]);
  ::waitpid(child, nullptr, 0);
  return why;
}

TEST_F(ProcessViewTest, AMachineThatAllowsNoMoreNamespacesIsNotSaidToHaveAFullDisk) {
  const auto why = why_not_where_none_are_allowed();
  EXPECT_NE(why.find("user.max_mnt_namespaces"), std::string::npos) << why;
}

// Run by tests/without_namespaces: backend.without_namespaces.
class ProcessWithoutViewTest : public ProcessBackendTest {
 protected:
  void SetUp() override {
    if (PrivateView::why_not_here().empty()) GTEST_SKIP() << "this machine makes namespaces";
    site->down();
    site->settings.hidden = {site_folder_.path()};
    site->up();
  }

  test::TemporaryFolder site_folder_{test::passable};
};

TEST_F(ProcessWithoutViewTest, JobsRunAllTheSame) {
  EXPECT_EQ(output_of({.script = "echo made > result; cat result"}), "made\n");
}

TEST_F(ProcessWithoutViewTest, TheSiteSaysWhatIsMissingAndWhy) {
  const auto limits = site->backend->abilities().limits;
  const std::string_view who = ::geteuid() == 0 ? "as far as the user nobody may" : "they run as the daemon's user";
  EXPECT_NE(limits.find("jobs can see the site's files and each other's"), std::string::npos) << limits;
  EXPECT_NE(limits.find(who), std::string::npos) << limits;
  EXPECT_NE(limits.find("creating a mount namespace failed: Operation not permitted"), std::string::npos) << limits;
}

TEST_F(ProcessWithoutViewTest, AKeyIsStillClosedToJobsThatRunAsAnotherUser) {
  if (::geteuid() != 0) GTEST_SKIP() << "jobs run as whoever runs this test";
  const auto key = site_folder_.path() + "/identity.key";
  std::ofstream(key) << "secret";
  std::filesystem::permissions(key, std::filesystem::perms(0600));
  EXPECT_EQ(output_of({.script = "cat " + key + " 2>/dev/null || echo closed"}), "closed\n");
}

}  // namespace
}  // namespace hansa
