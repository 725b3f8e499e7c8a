#include "src/api/job_needs/job_needs.hpp"

#include <gmock/gmock.h>

#include <fstream>

#include "hansa/types/modules.hpp"
#include "src/api/job_needs/elf_file.hpp"
#include "src/api/job_needs/python_environment.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::client {
namespace {

struct JobNeedsTest : testing::Test {
  JobNeedsTest() {
    for (const auto* name : {"data/in", "tools/solver", "tools/srun", "lib/shared.py", "my project/.env"})
      put(name, "");
    put_in_folder("data/in", "1\n");
  }

  void put(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories((base / name).parent_path());
    std::ofstream(base / name) << text;
    std::filesystem::permissions(base / name, std::filesystem::perms::owner_all);
  }
  void put_in_folder(const std::string& name, const std::string& text) {
    put("my project/" + name, text);
    around.sent_files.insert(name);
  }
  JobNeeds needs_of(const std::string& body) const { return find_needs({.script = "#!/bin/bash\n" + body}, around); }
  std::string finding_in(const std::string& body) const {
    const auto found = needs_of(body).findings;
    return found.empty() ? "" : found.front().text;
  }
  std::string finding_in_python(const std::string& code) {
    put_in_folder("src/train.py", code);
    return finding_in("srun -n 2 python3 src/train.py");
  }

  test::TemporaryFolder base;
  std::string home = base.path();
  Surroundings around{.folder = home + "/my project",
                      .home = home,
                      .variables = {{"PATH", home + "/tools:/usr/bin:/bin"},
                                    {"DATA", home + "/data"},
                                    {"PYTHONPATH", home + "/lib"},
                                    {"TMPDIR", home},
                                    {"EPOCHS", "3"}}};
};

TEST_F(JobNeedsTest, AScriptThatReachesOutOfItsFolderHasAFinding) {
  for (const auto* body : {"cat ../data/in",
                           "echo 1 >../new",
                           "cd \"$SLURM_SUBMIT_DIR/..\" && ls",
                           "cd ..",
                           "cd",
                           "ls ~",
                           "run --in=~/x",
                           "ls \"${HOME}\"",
                           "ls ~ann/x",
                           "cat $DATA/in",
                           "ls ${UNSET:-../x}",
                           "solver",
                           "X=1 srun -n 2 time solver",
                           "x=$(solver)",
                           "if true; then solver; fi",
                           "P=solver; $P",
                           "(cd data; ls); cat ../x",
                           "cc -I../include a.c",
                           "ls $(dirname $PWD)",
                           "sh -c 'cat ../x'",
                           "python3 -c 'open(\"../x\")'",
                           "python3 - <<E\nimport shared\nE",
                           "cat <<E >x\nin: ../x\nE",
                           "source .env",
                           "conda activate ml",
                           "curl http://localhost:1/done",
                           "worker --to tcp://10.1.2.3:8786",
                           "ssh $SLURM_SUBMIT_HOST true",
                           "for f in ../*.csv; do :; done",
                           "grep x ../data/in",
                           "dask worker"})
    EXPECT_NE(finding_in(body), "") << body;
}

TEST_F(JobNeedsTest, AScriptThatOnlyLooksLikeItHasNone) {
  put_in_folder("README.md", "copy ~/data and ../data/in\n");
  put_in_folder("unused.sh", "cat ~/x\n");
  put_in_folder("bin/run", "#!/bin/sh\nHERE=$(cd \"$(dirname \"$0\")\" && pwd)\ncat \"$HERE/../data/in\"\n");
  for (const auto* body : {"  # cat ../x ~/y\ntrue # $HOME",
                           "for i in {1..5}; do echo \"wait... ~5 min ..\"; done",
                           "git log HEAD~1 a..b",
                           "[[ $x =~ ^a ]]",
                           "awk '$1 ~ /data/' data/in",
                           "sed 's/../x/' data/in",
                           "mkdir build; cd build; cmake ..; cd ..",
                           "for d in a b; do cd $d; cat ../data/in; cd ..; done",
                           "cat data/../data/in",
                           "cd \"$SLURM_SUBMIT_DIR\"; ls $PWD/data",
                           "echo $EPOCHS $PATH $HOMEWORK solver",
                           "cp x $TMPDIR/y; cd $TMPDIR",
                           "srun hostname >/dev/null 2>&1",
                           "wc README.md",
                           "apptainer exec -B data:/data/bound a.sif cat /data/bound/in",
                           "bin/run",
                           "export HOME=$PWD; ls ~/x",
                           "export MASTER_ADDR=localhost",
                           "serve & curl localhost:1",
                           "wget https://example.org/data/x",
                           "echo $((6 /2)) 10.1.2.3",
                           "scontrol requeue $SLURM_JOB_ID"}) {
    EXPECT_EQ(finding_in(body), "") << body;
    EXPECT_FALSE(needs_of(body).same_path) << body;
  }
}

TEST_F(JobNeedsTest, PathsAreThoseThatOtherMachinesMayLack) {
  std::vector<std::string> paths;
  const auto needs = needs_of("#SBATCH -o /data/log\nrun --in=\"/data/a/\"*.csv ~/x >/dev/null\ncd /scratch/$USER\n");
  for (const auto& finding : needs.findings) paths.push_back(finding.path);
  EXPECT_THAT(paths, testing::ElementsAre("/data/a", home + "/x", "/scratch"));
}

TEST_F(JobNeedsTest, ProgramsInPythonAreReadByTheirTexts) {
  for (const auto* code :
       {"open('../x')", "log(__file__)\nread_csv('../data/in').split(',')", "os.path.expanduser('~')",
        "p = Path.home() / 'x'", "os.environ['DATA']", "f\"{os.environ['HOME']}/x\"", "os.path.join(\n  '..', 'x')",
        "Path(__file__).parents[2]", "import os, shared", "os.system('solver -v')", "subprocess.run(['solver', 'x'])",
        "print(open('/data/x').read())"})
    EXPECT_NE(finding_in_python(code), "") << code;
  for (const auto* code : {"x = a[..., ~mask] # ~/x", "\"\"\"Usage:\n train ../data/in\n\"\"\"", "from ..a import b",
                           "print('..', end='')", "os.path.join(os.path.dirname(__file__), '..', 'data')",
                           "Path(__file__).parent.parent", "open(out + '/data/x')", "'/'.join(x)", "DATA = 1"})
    EXPECT_EQ(finding_in_python(code), "") << code;
}

TEST_F(JobNeedsTest, FilesAreFollowedHoweverTheyWereSaved) {
  put_in_folder("step", "python3 -m model.train\n. step\n");
  put_in_folder("model/train.py",
                "\xEF\xBB\xBF"
                "from . import reader\r\n");
  put_in_folder("model/reader.py", "load('run.yaml')\r\n");
  put_in_folder("run.yaml", "seed: ~\r\nout: ../results\r\n");
  EXPECT_EQ(finding_in("bash -e step"), "names '../results' in run.yaml");
}

TEST_F(JobNeedsTest, UnsentFilesCountByTheirFolderAndByPatternsUnlessTheJobMakesThem) {
  put("my project/big/a.csv", "");
  for (const auto* body : {"train --data big", "wc big/*.csv", "cd big", "cat */a.csv"})
    EXPECT_EQ(finding_in(body), "names the unsent file 'big/a.csv'") << body;
  for (const auto* body :
       {"mkdir -p big; train --out big", "wc big/*.txt data/* $UNSET", "date >big/a.csv; cat big/a.csv"})
    EXPECT_EQ(finding_in(body), "") << body;
}

TEST_F(JobNeedsTest, AFileThatAnEarlierJobWritesDuringTheSubmissionKeepsNoJobAtHome) {
  around.left_out.emplace();
  for (const auto* name : {"my project/number.txt", "my project/out/1.txt"}) put(name, "");
  for (const auto* body : {"read n <number.txt", "cat *.txt", "wc out/*.txt", "report --from out"})
    EXPECT_EQ(finding_in(body), "") << body;
}

TEST_F(JobNeedsTest, AFileThatWasLeftOutCountsBesideNewOnesAndBehindALink) {
  around.left_out = std::set<std::string>{"big", "2.csv"};
  for (const std::string name : {"big/a", "1.csv", "2.csv", "3.csv"}) put("my project/" + name, "");
  std::filesystem::create_symlink("big", base / "my project/latest");
  around.sent_files.insert("latest");
  EXPECT_EQ(finding_in("cat big/a"), "names the unsent file 'big/a'");
  EXPECT_EQ(finding_in("cat latest/a"), "names the unsent file 'latest/a'");
  EXPECT_EQ(finding_in("cat *.csv"), "names the unsent file '2.csv'");
}

TEST_F(JobNeedsTest, PatternsRecipesTrapsAndGitAreFollowed) {
  put_in_folder("run_1.sh", "solver\n");
  put_in_folder("makefile", "all:\n\t@solver $(FLAGS)\n");
  put(".git/HEAD", "");
  for (const auto* body : {"bash run_$SLURM_ARRAY_TASK_ID.sh", "for s in *.sh; do ./$s; done", "make",
                           "trap solver EXIT", "git rev-parse HEAD"})
    EXPECT_NE(finding_in(body), "") << body;
  put_in_folder(".git/HEAD", "");
  EXPECT_EQ(finding_in("git commit -am $UNSET"), "");
}

TEST_F(JobNeedsTest, ArgumentsCountAndAVariableIsNamed) {
  EXPECT_EQ(find_needs({.script = "#!/bin/sh\n", .arguments = {"--in=../x"}}, around).findings.size(), 1u);
  EXPECT_EQ(find_needs({.arguments = {"solver"}}, around).findings.size(), 1u);
  EXPECT_EQ(finding_in("ls $DATA"), "names '" + home + "/data' (by $DATA)");
}

TEST_F(JobNeedsTest, TheFoldersOwnPathAsksOnlyForTheSamePath) {
  put_in_folder("list.txt", around.folder + "/data/in\n");
  for (const auto& body :
       {"cat '" + around.folder + "/data/in'", std::string("cd ~/my\\ project"), std::string("run list.txt")}) {
    EXPECT_EQ(finding_in(body), "") << body;
    EXPECT_TRUE(needs_of(body).same_path) << body;
  }
}

TEST_F(JobNeedsTest, AScriptThatGrowsOrNestsWithoutEndIsReadWithinLimits) {
  std::string body = "cat ../x; A=ab\n";
  for (int i = 0; i < 100; ++i) body += "A=$A$A\n";
  for (int i = 0; i < 10'000; ++i) body += "$(";
  EXPECT_EQ(finding_in(body), "names '../x'");
}

TEST_F(JobNeedsTest, ACompiledProgramTellsItsLibraries) {
  const auto shell = read_elf("/bin/sh").value_or(ElfFile());
  EXPECT_THAT(shell.libraries, testing::Contains("libc.so.6"));
  EXPECT_GE(shell.glibc_minor, 17u);
  EXPECT_FALSE(read_elf(around.folder + "/data/in"));
}

TEST_F(JobNeedsTest, AnEnvironmentHasItsBaseAndItsEditableInstallsAsParts) {
  put("python/bin/python3", "");
  put("venv/pyvenv.cfg", "home = " + home + "/python/bin\n");
  put("venv/lib/python3.11/site-packages/a.pth", "import os\n" + home + "/lib\n" + around.folder + "\n");
  put("venv/lib/python3.11/site-packages/__editable___b_finder.py", "MAPPING = {'b': '" + home + "/tools'}\n");
  std::filesystem::create_symlink(home + "/python/bin/python3", home + "/venv/python");
  std::filesystem::create_symlink(home + "/data/in", home + "/venv/weights");
  const auto environment = inspect_environments({home + "/venv"}, around);
  std::vector<std::string> parts;
  for (const auto& part : environment.parts) parts.push_back(part.folder.substr(home.size()));
  EXPECT_THAT(parts, testing::ElementsAre("/venv", "/python", "/tools", "/lib"));
  ASSERT_EQ(environment.findings.size(), 1u);
  EXPECT_EQ(environment.findings[0].path, home + "/data/in");
  EXPECT_TRUE(filter_of(environment.parts.back(), around.folder)(".env", false));
  EXPECT_FALSE(filter_of(environment.parts.front(), around.folder)("certifi/cacert.pem", false));
}

TEST_F(JobNeedsTest, TheCommandAndTheSiteFindTheSameModulesInEverySpelling) {
  for (const auto* body :
       {"module load a/1 b 2>/dev/null", "ml \"a\"/1 -c 'b' >log 2>&1 # d", "module \\\r\n add a/\\\r\n1 b\r\n",
        "if ! module -q try-load a/1; then (ml load b); fi", "module swap a/0 a/1 && X=1 ml b", "echo $# '#'; ml a/1 b",
        "f() { ml a/1; }; function g { ml b; }", "case $1 in x) ml a/1 b;; esac", "srun bash <<E\nmodule load a/1 b\nE",
        "cat <<E | bash\nml a/1 b\nE", "bash <<< 'ml a/1 b'", "eval \"$($LMOD_CMD bash load a/1 b)\"",
        "eval \"$(modulecmd bash load a/1 b)\"", "eval `${MODULES_CMD} sh load a/1 b`", "module\u00a0load a/1 b",
        "srun bash -lc 'module load a/1; ml b'", "eval $(/usr/bin/modulecmd bash load a/1 b)",
        "cat <<E\nit's\nE\n# c \\\nml a/1 b"}) {
    EXPECT_THAT(needs_of(body).modules, testing::ElementsAre("a/1", "b")) << body;
    EXPECT_EQ(modules_loaded_by(body), needs_of(body).modules) << body;
  }
  for (const auto* body : {"module load a/$UNSET", "ml $(cat list)", "module restore mine", "module load ./file"}) {
    EXPECT_THAT(needs_of(body).modules, testing::ElementsAre(unknown_module)) << body;
    EXPECT_EQ(modules_loaded_by(body), needs_of(body).modules) << body;
  }
}

TEST_F(JobNeedsTest, TheCommandAndTheSiteFindAnEnvironmentThatIsChosenByName) {
  for (const auto* body :
       {"conda activate ml", "conda\u00a0activate ml", "conda activate\u00a0ml", "\u3000. activate ml",
        "spack load gromacs", "eval $(spack env activate --sh e)", "srun -n 2 conda run -n ml train",
        "srun bash <<E\nconda activate ml\nE", "conda create -n other; conda activate ml"}) {
    EXPECT_THAT(needs_of(body).findings, testing::Contains(testing::Field(&Finding::kind, NeedKind::environment)))
        << body;
    EXPECT_NE(environment_chosen_by(body), "") << body;
  }
  for (const auto* body :
       {"conda create -n ml; conda activate ml", "conda env create -f e.yml; conda activate ml",
        "python3 -m venv ~/v; . ~/v/bin/activate", "spack install a; spack load a", "echo conda activate ml"})
    EXPECT_EQ(environment_chosen_by(body), "") << body;
}

TEST_F(JobNeedsTest, ModulesAreFollowedThroughVariablesAndScripts) {
  put_in_folder("setup", "module load a/3 \\\r\n b\r\n");
  put("tools/setup", "ml a/3 b\n");
  for (const auto* body :
       {". ./setup", "srun bash setup", "./setup", "source ~/tools/setup", "ml a/$EPOCHS ${UNSET:-b}",
        "M='a/3 b'; module load $M", "M=(a/3); M+=(\"b\"); ml \"${M[@]}\"", "for m in a/3 b; do module load $m; done",
        "if x; then M=a/3; else M=b; fi; ml $M", "L='module load'; $L a/3 b"})
    EXPECT_THAT(needs_of(body).modules, testing::UnorderedElementsAre("a/3", "b")) << body;
}

TEST_F(JobNeedsTest, CondasBaseDoesNotHoldWhatIsLeftOutOfIt) {
  for (const std::string name : {"bin/conda", "bin/train", "bin/activate", "envs/ml/bin/train"})
    put("conda/" + name, "");
  const auto conda = home + "/conda";
  around.variables = {{"CONDA_PREFIX", conda}, {"CONDA_EXE", conda + "/bin/conda"}, {"PATH", conda + "/bin:/bin"}};
  const auto environment = inspect_environments({conda}, around);
  const auto is_sent = [&](const char* body) {
    return std::ranges::all_of(needs_of(body).findings, [&](const Finding& f) { return environment.holds(f.path); });
  };
  for (const auto* body :
       {"~/conda/envs/ml/bin/train", "source ~/conda/bin/activate ml", ". activate ml", "srun conda run -n ml train",
        "$CONDA_EXE run --name=ml train", "micromamba -n ml run train", "conda run -p ~/conda/envs/ml train",
        "PATH=$CONDA_PREFIX/envs/$1/bin:$PATH", "$(conda info --base)/envs/ml/bin/train",
        "${CONDA_EXE%/bin/conda}/envs/ml/bin/train", "cd ~/conda; envs/ml/bin/train",
        "eval \"$(conda shell.bash activate ml)\"", "cat ~/conda/.condarc", "ls ~/conda/pkgs/x"})
    EXPECT_FALSE(is_sent(body)) << body;
  for (const auto* body : {"train -n 2", "conda run -n base train", ". ~/conda/bin/activate 2>&1; train envs/a"})
    EXPECT_TRUE(is_sent(body)) << body;
  EXPECT_TRUE(inspect_environments({conda, conda + "/envs/ml"}, around).holds(conda + "/envs/ml/bin/train"));
  std::filesystem::create_symlink("../envs/ml/bin/train", conda + "/bin/other");
  EXPECT_EQ(inspect_environments({conda}, around).findings.size(), 1u);
}

TEST_F(JobNeedsTest, APathThatIsBuiltFromPartsIsNeededWithoutTheFoldersAboveIt) {
  put_in_folder("a.py",
                "Path.home() / 'data' / 'in'\nos.path.join(os.environ['HOME'], 'data', 'in')\njoin('..', 'data/in')");
  for (const auto* body : {"python3 a.py", "TOP=~/data; cat $TOP/in"}) {
    EXPECT_NE(finding_in(body), "") << body;
    EXPECT_THAT(needs_of(body).findings, testing::Each(testing::Field(&Finding::path, home + "/data/in"))) << body;
  }
}

TEST_F(JobNeedsTest, PyTorchsCacheCountsOnlyForCodeThatLoadsModels) {
  EXPECT_EQ(finding_in_python("import torchvision"), "");
  put(".cache/torch/hub/checkpoints/a.pth", "");
  EXPECT_EQ(finding_in_python("import torch"), "");
  for (const auto* code : {"from torchvision import models", "from torch import hub", "torch.hub.load(a, b)"})
    EXPECT_THAT(finding_in_python(code), testing::HasSubstr("/.cache/torch/hub")) << code;
}

TEST_F(JobNeedsTest, ACacheThatTheScriptNamesIsNeededWithoutItsToken) {
  for (const auto* name : {"models/token", "models/hub/w"}) put(name, "");
  EXPECT_THAT(needs_of("export HF_HOME=~/models").findings,
              testing::ElementsAre(testing::Field(&Finding::path, home + "/models/hub")));
}

TEST_F(JobNeedsTest, AnImageHasItsSoftwareButNeitherTheUsersFilesNorWhatIsMounted) {
  put(".conda/envs/mine/conda-meta/history", "");
  const auto has_all = [&](const char* body) {
    return std::ranges::all_of(needs_of(body).findings, [&](const Finding& f) { return belongs_to_image(f, around); });
  };
  for (const auto* body :
       {"cat ~/new", "cat ../x", "ls $DATA", "python3 -m shared", "conda activate mine",
        "srun --container-mounts .:/a,/opt/x:/b:ro true", "A='--container-mounts=/raid7:/b'; srun $A true"})
    EXPECT_FALSE(has_all(body)) << body;
  for (const auto* body : {". /opt/conda/bin/activate ml", "cd /workspace; ls /var/lib /home/of-image",
                           "srun --container-mounts=$PWD:/workspace,/dev/shm:/dev/shm true"})
    EXPECT_TRUE(has_all(body)) << body;
}

}  // namespace
}  // namespace hansa::client
