#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "src/clients/command/jobs/job_numbers.hpp"
#include "src/clients/command/jobs/job_states.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/slurm/listing.hpp"

namespace hansa::client {
namespace {

nlohmann::json job() {
  return {{"id", "wujiang-1042"}, {"number", 1042},  {"task", nullptr},      {"name", "a/b"},
          {"user", "ann"},        {"host", "taihu"}, {"where", "a100[3,4]"}, {"array_waiting", ""}};
}

nlohmann::json task() {
  auto view = job();
  view["task"] = 7;
  return view;
}

TEST(FileNames, ArePatternsAsSlurmHasThem) {
  EXPECT_EQ(expand_file_name("slurm-%j.out", job()), "slurm-1042.out");
  EXPECT_EQ(expand_file_name("%A_%a.%j", task()), "1042_7.10420000007");
  EXPECT_EQ(expand_file_name("%6A-%4a", task()), "001042-0007");
  EXPECT_EQ(expand_file_name("%x/%u on %N%%", job()), "a_b/ann on a100-3%");
  EXPECT_EQ(expand_file_name("\\%j", job()), "%j") << "a backslash turns it off";
  EXPECT_EQ(expand_file_name("ends with %", job()), "ends with ");
}

TEST(JobNumbers, AreShownAsSqueueShowsThem) {
  EXPECT_EQ(slurm_shown_id(job()), "1042");
  EXPECT_EQ(slurm_shown_id(task()), "1042_7");
  auto array = job();
  array["array_waiting"] = "8-100%10";
  EXPECT_EQ(slurm_shown_id(array), "1042_[8-100%10]");
}

const Column<std::string> text_columns[] = {
    {'i', "JobID", "JOBID", [](const std::string& row) { return row; }},
    {'T', "State", "STATE", nullptr, "RUNNING"},
};

Result<Listing<std::string>> listing_of(const Result<LineFormat>& format) {
  return Listing<std::string>::of(text_columns, format);
}

TEST(LineFormat, WidthsCutAndFill) {
  EXPECT_EQ(listing_of(parse_format("%i|%.8i|%8i|%.2T|%x"))->line("iiiii"), "iiiii|   iiiii|iiiii   |RU|N/A\n");
  EXPECT_EQ(listing_of(parse_format("no field"))->line(""), "no field\n");
  EXPECT_FALSE(parse_format("%.1").ok());
}

TEST(LineFormat, CountsCharactersRatherThanBytes) {
  EXPECT_EQ(listing_of(parse_format("%.4i|%2i"))->line("grüß"), "grüß|gr\n");
}

TEST(LineFormat, LongNamesAreFieldsOfTwenty) {
  EXPECT_EQ(listing_of(parse_long_format("jobid:8,State"))->header(), "JOBID   STATE               \n");
  EXPECT_FALSE(listing_of(parse_long_format("Nonsense")).ok());
  EXPECT_FALSE(listing_of(parse_long_format(":8")).ok());
}

TEST(LineFormat, LongNamesMayBePartedByMarks) {
  EXPECT_EQ(listing_of(parse_long_format("JobID:6|,State:.6 <,JobID:3"))->header(), "JOBID | STATE <JOB\n");
}

TEST(LineFormat, AllMeansEveryColumnThatHasALetter) {
  EXPECT_EQ(listing_of(parse_format("<%all>"))->line("7"), "<7|RUNNING>\n");
}

TEST(LineFormat, SortsNumbersSizesTimesAndTasksByTheirValue) {
  using Places = std::vector<std::size_t>;
  const auto listing = *listing_of(parse_format("%i"));
  for (const auto& rows : std::vector<std::vector<std::string>>{
           {"10", "9", "a"}, {"2G", "500M", "3000M"}, {"1:00:00", "59:00", "1-00:00:00"}, {"9_10", "9_9", "10"}}) {
    EXPECT_EQ(listing.order(rows, "+i"), (Places{1, 0, 2})) << rows[0];
    EXPECT_EQ(listing.order(rows, "T,-jobid"), (Places{2, 0, 1})) << rows[0];
  }
  EXPECT_EQ(listing.order({"b", "a", "b"}, "#i"), (Places{0, 2, 1}));
}

TEST(Aliases, AreFoundByTheNameOfTheProgram) {
  EXPECT_EQ(find_alias("/usr/bin/hansa-squeue")->name, "squeue");
  EXPECT_EQ(find_alias("sbatch")->name, "sbatch");
  EXPECT_EQ(find_alias("hansa"), nullptr);
  EXPECT_EQ(find_alias("hansa-init"), nullptr);
  EXPECT_EQ(compact_state("RUNNING"), "R");
  EXPECT_EQ(full_state("PD"), "PENDING");
  EXPECT_EQ(full_state("suspended"), "SUSPENDED") << "in which no job is here";
  EXPECT_EQ(full_state("nonsense"), "");
}

}  // namespace
}  // namespace hansa::client
