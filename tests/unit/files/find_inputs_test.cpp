// What becomes of links, odd names and special files when a folder is submitted.
#include <gmock/gmock.h>

#include "tests/support/temporary_folder.hpp"
#include "tests/unit/files/memory_chunks.hpp"

namespace hansa::staging {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class FindInputs : public ::testing::Test {
 protected:
  // "data", "data/a=1", "l->a": folders, files with their bytes, links.
  std::vector<std::string> sent(const std::vector<std::string>& inputs = {"."}, const InputOptions& options = {}) {
    MemoryChunks chunks;
    auto packed = pack_inputs(folder_.path(), inputs, options, chunks);
    problem_ = packed.ok() ? "" : packed.error().text;
    left_out_.clear();
    std::vector<std::string> names;
    if (!packed.ok()) return names;
    for (const auto& refused : packed->left_out) left_out_ += to_text(refused.why) + "\n";
    const PackedChunks again(folder_.path(), packed->manifest, packed->followed);
    for (const auto& entry : packed->manifest.entries) {
      auto name = entry.path;
      if (entry.kind == EntryKind::link) name += "->" + entry.target;
      if (entry.kind == EntryKind::file) name += "=";
      for (const auto& hash : entry.chunks) name += again.read(hash).value();
      names.push_back(std::move(name));
    }
    test::TemporaryFolder to;
    EXPECT_TRUE(unpack(packed->manifest, to.path(), chunks, {}).ok());
    return names;
  }

  test::TemporaryFolder folder_, outside_;
  std::string problem_, left_out_;
};

TEST_F(FindInputs, ALinkThatLeavesTheFolderBecomesWhatItLeadsTo) {
  outside_.write("model", "weights");
  outside_.write("data/a", "1");
  outside_.link("data/b", "a");
  outside_.link("data/model", "../model");
  folder_.link("model", outside_.path("model"));
  folder_.link("data", outside_.path("data"));
  EXPECT_THAT(sent(), ElementsAre("data", "data/a=1", "data/b->a", "data/model=weights", "model=weights"));
  EXPECT_EQ(left_out_, "");
  EXPECT_THAT(sent({"data/a"}), ElementsAre("data/a=1")) << "by way of the link";
  EXPECT_THAT(sent({"."}, {.links = LinkPolicy::keep}), IsEmpty());
  EXPECT_THAT(left_out_, HasSubstr("'model' is a link to '" + outside_.path("model") + "', which leaves the folder"));
  sent({"."}, {.strict = true});
  EXPECT_THAT(problem_, HasSubstr("which leaves the folder"));
}

TEST_F(FindInputs, ALinkWithinTheFolderStaysALinkHoweverItIsWritten) {
  folder_.write("ck/epoch9", "w");
  folder_.link("ck/latest", folder_.path("ck/epoch9"));
  folder_.link("by-name", "../" + std::filesystem::path(folder_.path()).filename().string() + "/ck");
  folder_.link("later", "made-by-the-job");
  EXPECT_THAT(sent(), ElementsAre("by-name->ck", "ck", "ck/epoch9=w", "ck/latest->epoch9", "later->made-by-the-job"));
  EXPECT_THAT(sent({"."}, {.links = LinkPolicy::skip}), ElementsAre("ck", "ck/epoch9=w"));
}

TEST_F(FindInputs, ALinkToWhatIsNotSelectedBringsItAlong) {
  folder_.write("epoch9/w", "w");
  folder_.link("latest", "epoch9");
  EXPECT_THAT(sent({"latest"}), ElementsAre("latest", "latest/w=w"));
  EXPECT_THAT(sent({"latest/w"}), ElementsAre("latest/w=w"));
  EXPECT_THAT(sent({"*/w"}), ElementsAre("epoch9/w=w", "latest/w=w"));
  EXPECT_THAT(sent({"**/w"}), ElementsAre("epoch9/w=w"));
  EXPECT_THAT(sent({"latest"}, {.links = LinkPolicy::keep}), ElementsAre("latest->epoch9"));
  EXPECT_THAT(sent({"latest", "epoch9"}), ElementsAre("epoch9", "epoch9/w=w", "latest->epoch9"));
}

TEST_F(FindInputs, ACircleEnds) {
  folder_.write("a", "1");
  folder_.link("up", "..");
  folder_.link("root", "/");
  folder_.link("self", "self");
  outside_.write("x", "2");
  outside_.link("back", folder_.path());
  folder_.link("other", outside_.path());
  EXPECT_THAT(sent(), ElementsAre("a=1", "other", "other/x=2"));
  EXPECT_THAT(left_out_, HasSubstr("'up' leads to"));
  EXPECT_THAT(left_out_, HasSubstr("'root' leads to '/', which holds the link itself"));
  EXPECT_THAT(left_out_, HasSubstr("'self' is a link to 'self', which leads back to it"));
  EXPECT_THAT(left_out_, HasSubstr("'other/back' leads to"));
}

TEST_F(FindInputs, ALinkToMoreThanIsAllowedIsLeftOutAlone) {
  folder_.write("a", "1");
  for (const auto* name : {"many/1", "many/2", "many/3", "many/4"}) outside_.write(name, "x");
  outside_.write("large", std::string(100, 'x'));
  folder_.link("large", outside_.path("large"));
  folder_.link("many", outside_.path("many"));
  EXPECT_THAT(sent({"."}, {.limits = {.bytes_max = 50, .entries_max = 4}}), ElementsAre("a=1"));
  EXPECT_THAT(left_out_, HasSubstr("'large' leads to"));
  EXPECT_THAT(left_out_, HasSubstr("'many' leads to"));
}

TEST_F(FindInputs, WhatCannotTravelStopsNothing) {
  folder_.write("a", "1");
  folder_.write("new\nline", "2");
  folder_.write("..x", "3");
  folder_.write("bad\xff", "4");
  folder_.write(".hansa/stdout", "5");
  ASSERT_EQ(0, ::mkfifo(folder_.path("pipe").c_str(), 0600));
  folder_.link("null", "/dev/null");
  folder_.link("gone", "/no/such/file");
  EXPECT_THAT(sent(), ElementsAre("..x=3", "a=1", "new\nline=2"));
  for (const auto* text : {"'pipe' is a pipe", "it is not UTF-8", "'.hansa'", "'null' leads to '/dev/null'",
                           "'gone' is a link to '/no/such/file', which does not exist"}) {
    EXPECT_THAT(left_out_, HasSubstr(text));
  }
  EXPECT_THAT(sent({"..x"}), ElementsAre("..x=3"));
  sent({"pipe"});
  EXPECT_THAT(left_out_, HasSubstr("'pipe' is a pipe"));
}

TEST_F(FindInputs, AnIgnoreFileLeavesOutWhatItNames) {
  folder_.write(".hansaignore", "*.o\n/big/\n/linked/\n");
  for (const auto* name : {"a.c", "a.o", "big/x", "lib/b.o", "lib/big/y"}) folder_.write(name, "1");
  outside_.write("x.o", "1");
  outside_.write("x.c", "1");
  folder_.link("linked", outside_.path());
  folder_.link("src", outside_.path());
  EXPECT_THAT(sent(), ElementsAre(".hansaignore=*.o\n/big/\n/linked/\n", "a.c=1", "lib", "lib/big", "lib/big/y=1",
                                  "src", "src/x.c=1"));
  EXPECT_EQ(left_out_, "");
  EXPECT_THAT(sent({"a.o"}), IsEmpty());
  EXPECT_THAT(problem_, HasSubstr("matches nothing in"));
  EXPECT_THAT(problem_, HasSubstr("that .hansaignore does not leave out"));
}

TEST_F(FindInputs, AnIgnoreFileThatCannotBeReadIsNotPassedOver) {
  folder_.write(".hansaignore", std::string("\xFF\xFE*\0", 4));
  sent();
  EXPECT_THAT(problem_, HasSubstr("save it as UTF-8"));
}

TEST_F(FindInputs, AFolderMayBeNamedByAnotherPath) {
  folder_.write("a", "1");
  outside_.link("alias", folder_.path());
  EXPECT_THAT(sent({outside_.path("alias/a")}), ElementsAre("a=1"));
}

}  // namespace
}  // namespace hansa::staging
