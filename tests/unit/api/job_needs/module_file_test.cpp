#include "src/api/job_needs/module_file.hpp"

#include <gmock/gmock.h>

namespace hansa::client {
namespace {

constexpr const char* module_in_tcl = R"(#%Module
proc ModulesHelp { } {
  puts stderr {
    module load other
  }
}
set root [file join /apps [module-info name]]
if { ![ is-loaded zlib/1 ] } { module load zlib/1 }
setenv GCC_HOME "${root}"
prepend-path --delim ":" PATH $env(GCC_HOME)/bin
# prepend-path PATH /old
append-path LD_LIBRARY_PATH {/apps/gcc/12/lib}
)";

constexpr const char* module_in_lua = R"(help([==[ it's load("other") ]] ]==])
local root = pathJoin("/apps", myModuleName(),
                      myModuleVersion())
if not ( isloaded("zlib/1") ) then depends_on("zlib/1") end
setenv("GCC_HOME", root)
prepend_path("PATH", root .. '/bin', ":")
-- prepend_path("PATH", "/old")
append_path{"LD_LIBRARY_PATH", pathJoin(os.getenv("GCC_HOME"), "lib"), priority=1}
)";

TEST(ModuleFile, BothLanguagesTellTheSameFoldersAndModules) {
  for (const bool is_lua : {false, true}) {
    const auto effects = read_module_text(is_lua ? module_in_lua : module_in_tcl, "gcc/12", is_lua);
    EXPECT_THAT(effects.searched, testing::ElementsAre("/apps/gcc/12/bin", "/apps/gcc/12/lib"));
    EXPECT_THAT(effects.named, testing::ElementsAre("/apps/gcc/12"));
    EXPECT_THAT(effects.modules, testing::ElementsAre("zlib/1"));
    EXPECT_FALSE(effects.is_computed);
  }
}

TEST(ModuleFile, APrerequisiteIsNeededUnlessItHasAlternatives) {
  EXPECT_THAT(read_module_text("prereq zlib/1\nprereq gcc intel", "a", false).modules, testing::ElementsAre("zlib/1"));
}

TEST(ModuleFile, AFolderThatOnlyARunWouldShowIsNotGuessed) {
  EXPECT_TRUE(read_module_text("prepend-path PATH /apps/[exec uname -m]/bin", "a", false).is_computed);
  EXPECT_TRUE(read_module_text("prepend_path('PATH', os.getenv('TOP') .. '/bin')", "a", true).is_computed);
}

TEST(ModuleFile, TextThatNestsWithoutEndIsReadWithinLimits) {
  EXPECT_TRUE(read_module_text(std::string(50'000, '['), "a", false).searched.empty());
  EXPECT_TRUE(read_module_text(std::string(50'000, '('), "a", true).searched.empty());
}

}  // namespace
}  // namespace hansa::client
