// The miss layer: a guest's wrapper lists the files that the job looks for in vain, and the job notices nothing.
#include <gmock/gmock.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>

#include "src/backends/shared/sandbox.hpp"
#include "src/base/os/layer_record.hpp"
#include "src/base/os/miss_list.hpp"
#include "src/node/shim/remnants.hpp"
#include "tests/contract/backend/process_site_test.hpp"

namespace hansa {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

class ProcessMissesTest : public ProcessBackendTest {
 protected:
  void SetUp() override {
    if (!Fd(::open("/dev/fuse", O_RDWR | O_CLOEXEC)).valid()) GTEST_SKIP() << "needs access to /dev/fuse";
    site->down();
    site->settings.own.of<SandboxSettings>().enabled = true;
    site->up();
    if (!site->backend->abilities().runs_guest_commands) GTEST_SKIP() << "needs namespaces for the sandbox";
    ASSERT_TRUE(announces(misses_label));
  }

  bool announces(const std::string& label) const {
    return std::ranges::count(site->backend->abilities().labels, label) > 0;
  }
  // Only then is the job's folder an overlay.
  bool has_guest_disks() const { return site->backend->abilities().takes_layers; }

  StartRun checked(const std::string& script, std::vector<std::string> shown = {}) const {
    auto start = start_of(run, {.script = script, .stderr_path = ""});
    auto& home = start.request.edit().home.edit();
    home.folder = "/home/ana/work/project";
    home.users_home = "/home/ana";
    home.misses = MissRules{.are_checked = true, .shown_folders = std::move(shown)};
    return start;
  }

  // Returns the job's output.
  std::string finish(const StartRun& start) {
    perform(start);
    const auto ended = site->await<RunEnded>(start.run);
    EXPECT_TRUE(ended) << folder_text(control());
    outcome = ended ? ended->outcome : Outcome{};
    return site->output_of(start.run);
  }

  std::string work() const { return *site->backend->folder_of(run); }
  std::string list() const { return BackendSite::read(miss_list_beside(site->backend->home_of(run))); }
  // The records that begin with one of these texts, since programs also seek their own optional files.
  std::vector<std::string> records(std::vector<std::string> beginnings = {""}) const {
    std::vector<std::string> found;
    std::istringstream all(list());
    for (std::string record; std::getline(all, record, '\0');) {
      if (std::ranges::any_of(beginnings, [&](const auto& each) { return record.starts_with(each); }))
        found.push_back(record);
    }
    return found;
  }

  static void write(const std::filesystem::path& path, const std::string& text) {
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << text;
  }

  pid_t miss_server() const {
    for (const auto pid : all_processes()) {
      const auto facts = process_facts(pid);
      const auto name = BackendSite::read("/proc/" + std::to_string(pid) + "/comm");
      if (facts && facts->parent == claim().wrapper.pid && name == "hansa-misses\n") return pid;
    }
    return 0;
  }

  Outcome outcome;
};

TEST_F(ProcessMissesTest, EachMissIsListedOnceUnderItsNameAtHomeEvenTheLastOne) {
  const auto output =
      finish(checked("cat /scratch/ana/a /scratch/ana/a ~/.ncbirc ~/.config/b/c ../.git 2>&1 | "
                     "grep -c 'No such file'; echo $GIT_DISCOVERY_ACROSS_FILESYSTEM\n"
                     "test -e /home/ana/.config/d; test -e /usr/none; test -e /data/e/f; exit 0",
                     {"/scratch/ana", "~/.config"}));
  EXPECT_EQ(output, "5\n1\n");
  EXPECT_THAT(records(), UnorderedElementsAre("s/scratch/ana/a", "s~/.ncbirc", "s~/.config/b", "s/home/ana/work/.git",
                                              "s/home/ana/.config/d", "s/data"));
  EXPECT_EQ(outcome.state, FinalState::completed);
  EXPECT_EQ(outcome.miss_list_bytes, list().size());
  site->restart();
  EXPECT_EQ(look()->outcome.miss_list_bytes, outcome.miss_list_bytes);
}

TEST_F(ProcessMissesTest, AMissInAFolderThatEveryMachineHasNamesWhatWasSoughtThere) {
  finish(checked("test -e /opt/gurobi/lib; test -e /srv/data; test -e /mnt/disk; test -e /var/lib/gems; exit 0"));
  EXPECT_THAT(records(), UnorderedElementsAre("s/opt/gurobi", "s/srv/data", "s/mnt/disk", "s/var/lib/gems"));
}

TEST_F(ProcessMissesTest, AListingOutsideTheFolderIsRecordedAndANameBesideAMountIsWhole) {
  const test::TemporaryFolder volume{test::passable};
  write(volume.path() + "/index", "human");
  std::filesystem::permissions(volume.path(), std::filesystem::perms(0755));
  auto start = checked(
      "cat /mnt/blast/human/index /mnt/blast/mouse.nal 2>/dev/null; echo /scratch/* ../* ~/* | wc -w\n"
      "ls . / /usr >/dev/null",
      {"/scratch"});
  start.volumes = {{{.kind = VolumeKind::environment, .mount = "/mnt/blast/human"}, volume.path()}};
  EXPECT_EQ(finish(start), "human3\n");
  EXPECT_THAT(records({"l", "s/mnt"}),
              UnorderedElementsAre("s/mnt/blast/mouse.nal", "l/scratch", "l/home/ana/work", "l~/"));
}

TEST_F(ProcessMissesTest, AFolderOfTheSystemOrOfTheSiteOrWithoutAPlainPathIsNotShown) {
  const auto output =
      finish(checked("ls -d /run/x /var/log /a /b /c /etc/passwd ~/d " + site->folder.path() + "/x 2>/dev/null",
                     {"/run/x", "/var/log", "/a/../b", "c", "", "/", "~/../d", "/etc/passwd/x", std::string("/a\0b", 4),
                      site->folder.path() + "/x"}));
  EXPECT_EQ(output, "/etc/passwd\n");
}

TEST_F(ProcessMissesTest, AJobSeesAndLeavesTheSameFilesAsWithoutTheLayer) {
  const std::string script =
      "stat -c '%n %a %U' / /home/ana .. . ~/work in in/a | sed \"s,$HOME,~,\"; touch /x ../x; ls -A ~; ls -A ..\n"
      "mv in moved; rm -r old; mkdir -p new/deep; mv new newer; echo 1 >newer/b\n"
      "mkdir -p ~/.config/tool ~/.local ~/draft; echo 2 >~/.config/tool/rc; mv ~/draft ~/final; rmdir ~/.local";
  const auto all_of = [&](const StartRun& start) {
    const auto folder = *site->backend->folder_of(start.run);
    for (const auto* path : {"/in/a", "/old/b"}) write(folder + path, "input");
    std::multiset<std::string> seen{finish(start)};
    for (const auto& top : {folder, site->backend->home_of(start.run)}) {
      for (const auto& entry : std::filesystem::recursive_directory_iterator(top))
        seen.insert(entry.path().string().substr(top.size()) + " " +
                    std::to_string(static_cast<int>(entry.symlink_status().permissions())));
    }
    return seen;
  };
  auto plain = checked(script);
  plain.run = run_number(8);
  plain.request.edit().home.edit().misses = MissRules{};
  const auto without_layer = all_of(plain);
  EXPECT_EQ(outcome.miss_list_bytes, 0U);
  EXPECT_THAT(without_layer, Contains("/newer/b 420"));
  EXPECT_EQ(all_of(checked(script, {"~/.config", "~/.local/share", "~/unused"})), without_layer);
  // The job can't be seen inside its own folder in ~/.config, so that folder is listed.
  EXPECT_THAT(records({"s~", "s./"}), ElementsAre("s~/.config/tool"));
}

TEST_F(ProcessMissesTest, InTheFolderOnlyNamesThatWereNeitherSentNorMadeAreMisses) {
  if (!has_guest_disks()) GTEST_SKIP() << "needs root and loop devices";
  const test::TemporaryFolder layer{test::passable};
  write(layer.path() + "/shared/deep/a", "shared ");
  write(work() + "/own/b", "own ");
  ASSERT_TRUE((LayerRecord{.layer = layer.path(), .listed = {"own", "own/b"}}.write_beside(work())));
  EXPECT_EQ(finish(checked("cat shared/deep/a own/b shared/deep/c own/d e 2>/dev/null\n"
                           "mv own renamed; cat own/b 2>/dev/null; rm renamed/b; echo 1 >result; mkdir made")),
            "shared own ");
  EXPECT_THAT(records({"s.", "l."}), UnorderedElementsAre("s./shared/deep/c", "s./own/d", "s./e"));
  EXPECT_TRUE(LayerRecord::read_beside(work()));
  EXPECT_EQ(BackendSite::read(work() + "/result"), "1\n");
  EXPECT_FALSE(std::filesystem::exists(work() + "/own"));
}

// An overlay stands in for NFS, since neither can be the upper layer of another overlay.
TEST_F(ProcessMissesTest, AHomeOnAFileSystemThatCannotBeAnUpperLayerIsWatchedAndKeptToo) {
  if (::unshare(CLONE_NEWNS) != 0) GTEST_SKIP() << "needs root";
  const test::TemporaryFolder parts;
  for (const auto* name : {"/upper", "/work"}) std::filesystem::create_directory(parts.path() + name);
  const auto state = site->folder.path();
  const auto options = "lowerdir=" + state + ",upperdir=" + parts.path() + "/upper,workdir=" + parts.path() + "/work";
  site->down();
  ASSERT_EQ(::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr), 0);
  ASSERT_EQ(::mount("overlay", state.c_str(), "overlay", 0, options.c_str()), 0);
  site->settings.own.of<ProcessSettings>().guest_disks = false;
  site->up();
  EXPECT_EQ(finish(checked("cd; cat .ncbirc 2>/dev/null; echo 1 >.config/rc; chmod 400 .config/rc; rmdir .local\n"
                           "echo 2 >.cache/model; ls -A",
                           {"~/.config", "~/.local"})),
            ".cache\n.config\nwork\n");
  EXPECT_THAT(records({"s~"}), UnorderedElementsAre("s~/.ncbirc", "s~/.config/rc"));
  const auto home = site->backend->home_of(run);
  EXPECT_EQ(BackendSite::read(home + "/.config/rc") + BackendSite::read(home + "/.cache/model"), "1\n2\n");
  EXPECT_FALSE(std::filesystem::exists(home + "/.local"));
  site->down();
  EXPECT_EQ(::umount2(state.c_str(), MNT_DETACH), 0);
}

// A look-up that a signal could interrupt would make dash take an existing folder for missing.
TEST_F(ProcessMissesTest, SignalsMakeNoFolderLookMissing) {
  std::vector<std::string> shown;
  for (int number = 1; number <= 60; ++number) shown.push_back("/in/" + std::to_string(number) + "/a/b/c/d/e/f/g/h");
  EXPECT_EQ(finish(checked("trap : USR1; while kill -USR1 $$; do :; done & found=0\n"
                           "for i in /in/1 $(trap '' USR1; seq -f /in/%g 2 60); do\n"
                           "  if [ -d $i/a/b/c/d/e/f/g/h ]; then found=$((found + 1)); true & fi\n"
                           "done; echo $found",
                           shown)),
            "60\n");
}

TEST_F(ProcessMissesTest, AMissIsListedWhileTheJobRunsAndAKilledServerEndsTheRunWithABrokenList) {
  perform(checked("trap '' TERM; kill -STOP -1; test -e /data; echo looked; sleep 600"));
  first_line();
  const auto deadline = std::chrono::steady_clock::now() + patience;
  while (list().empty() && std::chrono::steady_clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  ASSERT_GT(miss_server(), 0);
  ASSERT_EQ(::kill(miss_server(), SIGKILL), 0);
  const auto ended = site->await<RunEnded>(run);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->outcome.state, FinalState::failed);
  EXPECT_EQ(ended->outcome.reason.why().code, ReasonCode::misses_not_checked);
  site->restart();
  EXPECT_EQ(look()->outcome.miss_list_bytes, list().size());
  EXPECT_THAT(records(), ElementsAre("s/data", "b"));
}

TEST_F(ProcessMissesTest, AFullListEndsTheRunAndIsBroken) {
  std::string deep;
  while (deep.size() < 1'700) deep += "/" + std::string(250, 'x');
  finish(
      checked("cd " + deep + "; i=0; while :; do i=$((i + 1)); test -e " + std::string(240, 'y') + "$i; done", {deep}));
  EXPECT_EQ(outcome.reason.why().code, ReasonCode::misses_not_checked);
  EXPECT_LE(outcome.miss_list_bytes, miss_list_bytes_max + 2);
  EXPECT_TRUE(list().ends_with(miss_record(MissKind::broken, "")));
}

TEST_F(ProcessMissesTest, AKilledWrapperLeavesABrokenList) {
  perform(checked("echo started; sleep 600"));
  first_line();
  ASSERT_EQ(::kill(claim().wrapper.pid, SIGKILL), 0);
  const auto ended = site->await<RunEnded>(run);
  ASSERT_TRUE(ended);
  EXPECT_THAT(records(), ElementsAre("b"));
  EXPECT_EQ(ended->outcome.miss_list_bytes, 2U);
}

TEST_F(ProcessMissesTest, AStoppedRunHasAWholeList) {
  perform(checked("test -e /data; echo looked; sleep 600"));
  first_line();
  perform(StopRun{run});
  ASSERT_TRUE(site->await<RunEnded>(run));
  EXPECT_THAT(records(), ElementsAre("s/data"));
}

TEST_F(ProcessMissesTest, ARunThatCannotHaveAListDoesNotStart) {
  work();
  std::filesystem::create_directory(control() + "/" + miss_list_file);
  perform(checked("echo ran"));
  const auto failed = site->await<StartFailed>(run);
  ASSERT_TRUE(failed);
  EXPECT_EQ(failed->why.code, ReasonCode::own_files_not_mounted);
  EXPECT_EQ(site->output_of(run), "");
}

TEST_F(ProcessMissesTest, MissesInAPublishedSystemAreListedButNotTheWrappersOwnProbes) {
  if (!std::filesystem::exists("/bin/busybox")) GTEST_SKIP() << "needs busybox-static";
  const test::TemporaryFolder system{test::passable};
  std::filesystem::permissions(system.path(), std::filesystem::perms(0755));
  for (const auto* path : {"/usr/share/proj/proj.db", "/opt/tool/a", "/bin/.keep"}) write(system.path() + path, "1");
  for (int number = 0; number < 70; ++number) write(system.path() + "/etc/" + std::to_string(number) + "/a", "2");
  std::filesystem::copy_file("/bin/busybox", system.path() + "/bin/sh");
  auto start = checked("", {"/opt/ana"});
  start.payload = start_of(run, {.script = "cat /usr/share/proj/proj.db /etc/7/a; touch /usr/x 2>/dev/null || echo ro\n"
                                           "for path in /usr/share/proj/grid /etc/rc /etc/7/b /opt/tool/b /opt/ana/c "
                                           "/opt/sought; do test -e $path; done; ls /usr/share >/dev/null",
                                 .environment = {{"MANPATH", "/opt/sought:/opt/unused"}}})
                      .payload;
  start.volumes = {{{.kind = VolumeKind::environment, .mount = "/"}, system.path()}};
  start.request.edit().system = JobSystem{.volumes = {start.volumes.front().volume}};
  EXPECT_EQ(finish(start), "12ro\n");
  EXPECT_THAT(records({"s/usr/share", "s/etc/rc", "s/etc/7", "s/opt"}),
              UnorderedElementsAre("s/usr/share/proj/grid", "s/etc/rc", "s/etc/7/b", "s/opt/tool/b", "s/opt/ana/c",
                                   "s/opt/sought"));
  EXPECT_THAT(records({"l"}), IsEmpty());
}

TEST_F(ProcessBackendTest, ASiteWithoutTheLabelRunsACheckedJobWithoutAList) {
  EXPECT_EQ(std::ranges::count(site->backend->abilities().labels, misses_label), 0);
  auto start = start_of(run, {.script = "test -e /data"});
  start.request.edit().home.edit().misses = MissRules{.are_checked = true};
  perform(start);
  ASSERT_TRUE(site->await<RunEnded>(run));
  EXPECT_FALSE(std::filesystem::exists(control() + "/" + miss_list_file));
}

}  // namespace
}  // namespace hansa
