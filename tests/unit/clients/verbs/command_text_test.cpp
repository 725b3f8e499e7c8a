// Text that is not UTF-8, wherever a user may give it but in a script: refused with the name of the option.
#include <gmock/gmock.h>

#include "tests/unit/clients/command_fixture.hpp"

namespace hansa {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

using CommandText = CommandTest;

struct Case {
  std::vector<std::string> words;
  std::string named;
};

TEST_F(CommandText, OfAnotherEncodingIsAUsageErrorThatNamesTheOption) {
  const Case cases[] = {
      {{"token", "create", "--user", "Ren\xe9"}, "--user: 'Ren\\xE9' is not UTF-8"},
      {{"token", "create", "--user=ana", "--role=\xff"}, "--role: '\\xFF'"},
      {{"token", "revoke", "3f\xff"}, "the argument: '3f\\xFF'"},
      {{"evict", "taihu", "--reason", "ferm\xe9"}, "--reason: 'ferm\\xE9'"},
      {{"evict", "taihu\xe9"}, "the argument: 'taihu\\xE9'"},
      {{"invite", "--site", "\xe9"}, "--site: '\\xE9'"},
      {{"invite", "--region", "cn/\xe9"}, "--region: 'cn/\\xE9'"},
      {{"federation", "create", "\xe9"}, "the argument: '\\xE9'"},
      {{"join", "hansa-join-1.\xe9"}, "the argument: 'hansa-join-1.\\xE9'"},
      {{"ban", "\xe9"}, "the argument: '\\xE9'"},
      {{"site", "forget", "\xe9"}, "the argument: '\\xE9'"},
      {{"site", "check", "\xe9"}, "the argument: '\\xE9'"},
      {{"queue", "-u", "Ren\xe9"}, "--user: 'Ren\\xE9'"},
      {{"history", "--name", "\xe9t\xe9"}, "--name: '\\xE9t\\xE9'"},
      {{"cancel", "--name", "\xe9"}, "--name: '\\xE9'"},
      {{"policy", "test", "--from", "\xe9"}, "--from: '\\xE9'"},
      {{"policy", "test", "--user", "\xe9"}, "--user: '\\xE9'"},
      {{"init", "site", "--site", "x", "--region", "\xe9"}, "--region: '\\xE9'"},
      {{"submit", "--label", "a\xe9", "--wrap", "true"}, "--label: 'a\\xE9'"},
      {{"submit", "--pool", "a,b\xe9", "--wrap", "true"}, "--pool: 'b\\xE9'"},
      {{"submit", "--export", "X=\xe9", "--wrap", "true"}, "--export: '\\xE9'"},
      {{"submit", "--idempotency-key", "\xe9", "--wrap", "true"}, "--idempotency-key: '\\xE9'"},
      {{"submit", "--hold", "--", "echo", "\xe9"}, "the argument: '\\xE9'"},
  };
  for (const auto& each : cases) {
    const auto ran = hansa(each.words);
    EXPECT_EQ(ran.code, 2) << each.named;
    EXPECT_THAT(ran.err, AllOf(HasSubstr("hansa: " + each.named), HasSubstr("write it in UTF-8")));
  }
  EXPECT_TRUE(api_.submissions().empty());
}

TEST_F(CommandText, SlurmsCommandsSayTheSameWithSlurmsExitCode) {
  const Case cases[] = {
      {{"-J", "\xe9", "--wrap=true"}, "-J: '\\xE9'"},
      {{"--job-name=\xe9", "--wrap=true"}, "--job-name: '\\xE9'"},
      {{"--constraint", "\xe9", "--wrap=true"}, "--constraint: '\\xE9'"},
  };
  for (const auto& each : cases) {
    const auto ran = alias("sbatch", each.words);
    EXPECT_EQ(ran.code, 1) << each.named;
    EXPECT_THAT(ran.err, HasSubstr("hansa-sbatch: " + each.named));
  }
  EXPECT_TRUE(api_.submissions().empty());
}

TEST_F(CommandText, AFileOfAnotherEncodingIsNamedWithItsLine) {
  write("job.sh", "#!/bin/sh\n#SBATCH -o \xe9t\xe9.log\n");
  write("draft.toml", "[[guest]]\n# 8 \x80 an hour\n");
  const auto submitted = hansa({"submit", "job.sh"});
  EXPECT_EQ(submitted.code, 2);
  EXPECT_THAT(submitted.err, AllOf(HasSubstr("hansa: -o '"), HasSubstr("is not UTF-8")));
  const auto tested = hansa({"policy", "test", "--policy", "draft.toml"});
  EXPECT_EQ(tested.code, 2);
  EXPECT_THAT(tested.err, HasSubstr("the policy is not UTF-8 in line 2: '# 8 \\x80 an hour'"));
}

TEST_F(CommandText, AScriptOfAnotherEncodingNamesADaemonThatIsTooOldForIt) {
  api_.refuse_next(usage_error("unknown field"));
  const auto ran = hansa({"submit", "--wrap", "echo \xe9"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_THAT(ran.err, HasSubstr("the script is not UTF-8, and this site's daemon (0.1.0) takes no other"));
}

TEST_F(CommandText, AVariableThatCannotTravelIsNamed) {
  environment_.push_back("AUTHOR=Ren\xe9");
  environment_.push_back("PLACE=太湖");
  const auto all = hansa({"submit", "--wrap", "true"});
  EXPECT_EQ(all.code, 0) << all.err;
  EXPECT_THAT(all.err, HasSubstr("the variable AUTHOR does not travel with the job: it is not UTF-8"));
  environment_.push_back("N\xe9=1");
  EXPECT_EQ(hansa({"submit", "--wrap", "true"}).err,
            "hansa: the variables AUTHOR, N\\xE9 do not travel with the job: they are not UTF-8\n");
  EXPECT_EQ(hansa({"submit", "--export", "NONE", "--wrap", "true"}).err, "");
  const auto named = hansa({"submit", "--export", "AUTHOR", "--wrap", "true"});
  EXPECT_EQ(named.code, 2);
  EXPECT_THAT(named.err, HasSubstr("the variable AUTHOR: 'Ren\\xE9' is not UTF-8"));
  environment_.push_back("SBATCH_JOB_NAME=\xe9t\xe9");
  EXPECT_THAT(hansa({"submit", "--wrap", "true"}).err, HasSubstr("the variable SBATCH_JOB_NAME: '\\xE9t\\xE9'"));
}

TEST_F(CommandText, LocalPathsMayHaveAnyBytes) {
  write("caf\xe9/job.sh", "#!/bin/sh\n");
  const auto ran = hansa({"submit", "caf\xe9/job.sh"});
  EXPECT_EQ(ran.code, 0) << ran.err;
}

TEST_F(CommandText, AnExceptionEndsWithASentenceAndAnExitCode) {
  environment_.push_back("TMPDIR=/does/not/exist");
  const auto ran = hansa({"site", "check", "wujiang"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_THAT(ran.err, HasSubstr("hansa: unexpected error: "));
}

}  // namespace
}  // namespace hansa
