// Which files and modules of a compute node may leave with its system.
#include "src/clients/command/system/file_filter.hpp"

#include <gmock/gmock.h>

#include "src/clients/command/system/system_modules.hpp"
#include "src/clients/command/system/system_root.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::client {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

// The node's folder is open to everybody, as are the files that a test adds.
struct NodeFiles : testing::Test {
  NodeFiles() { std::filesystem::permissions(node.path(), test::passable); }
  ~NodeFiles() override { ::umask(mask); }

  bool passes(const std::string& name, const std::string& text) {
    node.write(name, text);
    return filter.passes(node.path(name));
  }
  void install(const std::string& name, const std::string& more = "") const {
    node.write("apps/" + name + "/bin/program", "#!/bin/sh\n");
    node.write("modules/" + name, "#%Module\n" + more + "\nprepend-path PATH " + node.path("apps/" + name) + "/bin\n");
  }
  std::set<std::string> files_in(SystemRoot& root) const {
    std::set<std::string> files;
    const auto walked = staging::walk_volume(root.source(), [&](const staging::VolumeEntry& entry, const struct stat&) {
      if (entry.kind != EntryKind::folder) files.insert(entry.path.substr(node.path().size()));
      return success();
    });
    EXPECT_TRUE(walked);
    return files;
  }

  const mode_t mask = ::umask(022);
  test::TemporaryFolder node{"/tmp"};
  FileFilter filter;
};

TEST_F(NodeFiles, APublicCertificateLeavesAndAPrivateKeyDoesNot) {
  const std::string certificate = "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n";
  const std::string key = "-----BEGIN RSA PRIVATE KEY-----\nMIIE\n-----END RSA PRIVATE KEY-----\n";
  EXPECT_TRUE(passes("share/certifi/cacert.pem", certificate));
  EXPECT_TRUE(passes("etc/ssl/certs/ca-certificates.crt", certificate + certificate));
  EXPECT_TRUE(passes("share/examples/beam.key", "*KEYWORD\n"));
  EXPECT_TRUE(passes("etc/magick/mime.xml", "<mime magic='-----BEGIN PGP PRIVATE KEY BLOCK-----'/>\n"));
  EXPECT_FALSE(passes("share/server/both.pem", certificate + key));
  EXPECT_FALSE(passes("share/server/web.key", key));
  EXPECT_FALSE(passes("etc/tool/identity", key));
  EXPECT_FALSE(passes("share/tool/.netrc", "machine example.org\n"));
}

TEST_F(NodeFiles, SettingsWithAPasswordStayButNotThoseThatOnlyComputeOne) {
  for (const std::string line : {"export API_TOKEN=abc123", "DB_PASSWORD='abc123'\r", "setenv HF_TOKEN hf_abc",
                                 "password = abc123", "export https_proxy=http://ana:abc123@proxy:3128"}) {
    filter = {};
    EXPECT_FALSE(passes("etc/profile.d/site.sh", "umask 022\n" + line + "\n")) << line;
    EXPECT_THAT(filter.left_out(), ElementsAre(Pair(node.path("etc/profile.d/site.sh"), FileFilter::Why::secret)));
  }
  for (const std::string line : {"export API_TOKEN=$(cat ~/.token)", "export TOKEN_FILE=/run/token",
                                 "export OMP_NUM_THREADS=1", "challengePassword\t= A challenge password"}) {
    filter = {};
    EXPECT_TRUE(passes("etc/profile.d/site.sh", line + "\n")) << line;
  }
  EXPECT_TRUE(passes("share/doc/example.conf", "password = example\n")) << "packages are full of examples";
}

TEST_F(NodeFiles, WhatNotEverybodyMayReadStaysAlsoIfTheReaderMay) {
  node.write("group/file", "");
  node.write("own", "");
  std::filesystem::permissions(node / "group", std::filesystem::perms(0750));
  std::filesystem::permissions(node / "own", std::filesystem::perms(0640));
  EXPECT_FALSE(filter.passes_whole(node.path("group/file")));
  EXPECT_FALSE(filter.passes(node.path("own")));
  EXPECT_THAT(filter.left_out(), ElementsAre(Pair(node.path("group"), FileFilter::Why::closed),
                                             Pair(node.path("own"), FileFilter::Why::closed)));
}

TEST_F(NodeFiles, AKeptPathStaysUnderEachOfItsNames) {
  for (const auto* name : {"soft/matlab-1/run", "soft/matlab-2/run", "soft/vasp-6/run", "soft/free/run"})
    node.write(name, "");
  node.link("soft/vasp", "vasp-6");
  EXPECT_TRUE(filter.keep_matching(node.path("soft/matlab-*")));
  EXPECT_TRUE(filter.keep_matching(node.path("soft/vasp/")));
  EXPECT_FALSE(filter.keep_matching(node.path("soft/Matlab")));
  SystemRoot root(filter, {});
  root.add(node.path("soft"));
  EXPECT_THAT(files_in(root), ElementsAre("soft/free/run"));
}

TEST_F(NodeFiles, ALinkLeavesWithoutThePrivateFolderThatItLeadsTo) {
  node.write("home/ana/thesis", "");
  node.write("soft/module/run", "");
  node.link("soft/shortcut", node.path("home/ana"));
  node.link("soft/accounts", "/etc/passwd");
  SystemRoot root(filter, {node.path("soft/module")});
  root.add(node.path("soft"));
  EXPECT_THAT(root.trees(), ElementsAre(node.path("soft")));
  EXPECT_THAT(files_in(root), ElementsAre("soft/accounts", "soft/shortcut"));
}

TEST_F(NodeFiles, AModuleStaysIfItIsKeptOrWouldNotWorkElsewhere) {
  node.write("databases/nt", "");
  install("free/1");
  install("Paid/2");
  install("blast/3", "setenv BLASTDB " + node.path("databases"));
  install("secret/4", "setenv API_TOKEN abc123");
  const SystemModules modules({node.path("modules")}, {"paid"}, filter);
  EXPECT_THAT(modules.published(), ElementsAre("free/1"));
  EXPECT_THAT(modules.software(), ElementsAre(node.path("apps/free/1")));
  EXPECT_THAT(modules.staying(),
              ElementsAre(Pair("Paid/2", HasSubstr("modules_kept")), Pair("blast/3", HasSubstr("databases")),
                          Pair("secret/4", HasSubstr("module file"))));
  EXPECT_FALSE(filter.passes_whole(node.path("apps/Paid/2/bin/program")));
  EXPECT_FALSE(filter.passes(node.path("modules/Paid/2")));
}

}  // namespace
}  // namespace hansa::client
