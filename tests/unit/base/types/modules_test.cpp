#include "hansa/types/modules.hpp"

#include <gmock/gmock.h>

#include "hansa/types/resources.hpp"

namespace hansa {
namespace {

TEST(Modules, AreFoundHoweverAScriptLoadsThem) {
  EXPECT_THAT(modules_loaded_by("module purge; module load gcc/12.2 \\\n  'cuda' # not this\n"
                                "if true; then module -q add R && ml -old bio/samtools/1.9 cuda; fi\n"),
              ::testing::ElementsAre("gcc/12.2", "cuda", "R", "bio/samtools/1.9"));
}

TEST(Modules, WhatIsNotLoadedDoesNotCount) {
  EXPECT_THAT(
      modules_loaded_by("#module load a\necho module load b\nmodule unload c\nml rm d\necho 'e; ml f'\nml -g\nml = 3"),
      ::testing::IsEmpty());
}

TEST(Modules, ThoseBeyondTheLimitAreUnknown) {
  std::string script = "ml";
  for (int i = 0; i < 1'000; ++i) script += " m" + std::to_string(i);
  EXPECT_THAT(modules_loaded_by(script), ::testing::AllOf(::testing::SizeIs(65), ::testing::Contains(unknown_module)));
}

TEST(Modules, ANameWithoutAVersionMeansAny) {
  const std::vector<std::string> site{module_label("gcc/12.2"), module_label("bio/samtools/1.9")};
  EXPECT_TRUE(labels_meet(site, labels_for_module("gcc")));
  EXPECT_TRUE(labels_meet(site, {labels_for_module("bio/samtools")[1]}));
  for (const auto& label : labels_for_module("gcc/9")) EXPECT_FALSE(labels_meet(site, {label}));
}

}  // namespace
}  // namespace hansa
