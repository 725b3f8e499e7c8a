// The bytes of every message, kept for ever: what one release wrote, the next ones read.
//
// vN/NAME.hex is of protocol version N, and every version that this build speaks is written as recorded. Single values
// (what is signed or stored) have no version and are in v1.
//
// NAME.hex holds the frame of one counted value (tests/support/fill.hpp) of NAME. HANSA_REWRITE_GOLDEN=1 records what
// is missing or changed. After a release, a vector that is about to change is first copied to NAME.1.hex, and so on:
// the files of this folder are all read, whether or not their bytes are still written.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "protocol/wire/codec.hpp"
#include "tests/support/fill.hpp"
#include "tests/support/kept_fields.hpp"

namespace hansa {
namespace {

namespace fs = std::filesystem;

bool rewriting() {
  return std::getenv("HANSA_REWRITE_GOLDEN") != nullptr;
}

std::string as_hex(std::string_view bytes) {
  std::string text;
  for (std::size_t at = 0; at < bytes.size(); at += 32) {
    const auto line = bytes.substr(at, 32);
    text += to_hex(reinterpret_cast<const std::uint8_t*>(line.data()), line.size()) + '\n';
  }
  return text;
}

std::string from_hex(const std::string& text) {
  std::string bytes;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) {
    for (std::size_t i = 0; i + 1 < line.size(); i += 2) {
      bytes.push_back(static_cast<char>(std::stoi(line.substr(i, 2), nullptr, 16)));
    }
  }
  return bytes;
}

std::string contents(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

fs::path golden_folder(ProtocolVersion version) {
  return fs::path(HANSA_GOLDEN_DIR) / "wire" / ("v" + std::to_string(version));
}

void expect_golden(ProtocolVersion version, std::string_view name, const std::string& bytes) {
  const auto file = golden_folder(version) / (std::string(name) + ".hex");
  if (rewriting()) {
    fs::create_directories(file.parent_path());
    std::ofstream(file, std::ios::binary) << as_hex(bytes);
    return;
  }
  ASSERT_TRUE(fs::exists(file)) << "no golden for " << name << ": record it with HANSA_REWRITE_GOLDEN=1";
  EXPECT_EQ(contents(file), as_hex(bytes)) << name << " is written otherwise than before: is the change meant? Then "
                                           << "record it with HANSA_REWRITE_GOLDEN=1, and say so in "
                                           << "docs/operators/upgrading.md";
}

TEST(Golden, EveryMessageIsWrittenAsRecorded) {
  for (auto version = spoken_versions.oldest; version <= spoken_versions.newest; ++version) {
    for (const auto& message : test::every_message())
      expect_golden(version, name_of(message), encode_frame(version, {message}));
    for (const auto& message : test::every_bulk_message())
      expect_golden(version, name_of(message), encode_frame(version, message));
  }
}

TEST(Golden, EverySingleValueIsWrittenAsRecorded) {
  expect_golden(1, "SiteRecord", encode(test::counted<SiteRecord>()));
  expect_golden(1, "CapacityDigest", encode(test::counted<CapacityDigest>()));
  expect_golden(1, "JobPayload", encode(test::counted<JobPayload>()));
  expect_golden(1, "Manifest", encode(test::counted<Manifest>()));
  expect_golden(1, "JobRecord", encode(test::counted<JobRecord>()));
  expect_golden(1, "RunRecord", encode(test::counted<RunRecord>()));
}

// Counted values lack these fields, so that the recordings of release 0.5.0 hold byte for byte.
TEST(Golden, APoolsLimitsOnOneJobAreWrittenAsRecorded) {
  auto record = test::counted<SiteRecord>();
  record.pools.front().time_limit_max = std::chrono::hours(48);
  record.pools.front().nodes_max = 12;
  expect_golden(1, "SiteRecord.job_limits", encode(record));
}

TEST(Golden, TheNameAndOtherClockInAnAnswerAreWrittenAsRecorded) {
  auto answer = test::counted<InquiryAnswer>();
  answer.known_as = {"taihu"};
  answer.other_clock = {1'700'000'000'000};
  expect_golden(1, "InquiryAnswer.known_as", encode_frame(1, {Message{answer}}));
}

TEST(Golden, TheAddresseeOfAReportIsWrittenAsRecorded) {
  auto report = test::counted<CustodyReport>();
  report.addressee = test::counted<DaemonId>();
  expect_golden(3, "CustodyReport.addressee", encode_frame(3, {Message{report}}));
}

TEST(Golden, AJobsPublishedSystemIsWrittenAsRecorded) {
  auto record = test::counted<JobRecord>();
  record.request.edit().system = test::counted<JobSystem>();
  expect_golden(1, "JobRecord.system", encode(record));
}

TEST(Golden, AJobsMissesAreWrittenAsRecorded) {
  auto record = test::counted<JobRecord>();
  record.request.edit().home.edit().misses = test::counted<MissRules>();
  record.earlier.edit().missed = test::counted<MissedFiles>();
  record.state = Ended{.outcome = Outcome{.miss_list_bytes = 1}};
  expect_golden(1, "JobRecord.misses", encode(record));
}

TEST(Golden, WhatCentresAddIsWrittenAsRecorded) {
  auto record = test::counted<SiteRecord>();
  record.pools.front().behind = test::counted<PoolBehind>();
  expect_golden(1, "SiteRecord.behind", encode(record));
  auto digest = test::counted<CapacityDigest>();
  digest.passed = test::counted<PassedRunCounts>();
  expect_golden(1, "CapacityDigest.passed", encode(digest));
  auto run = test::counted<RunRecord>();
  run.request.edit().route = test::counted<JobRoute>();
  run.agreement.edit().centre_store = test::counted<StoreId>();
  expect_golden(1, "RunRecord.route", encode(run));
  const CallForBids call{.call = {}, .request = {}, .regions = {"cn/west"}, .centres = {1, 2}};
  expect_golden(3, "CallForBids.centres", encode_frame(3, {Message{call}}));
  const CallForBids with_system{.call = {}, .request = {}, .regions = {"cn/west"}, .regions_with_system = {"cn/west"}};
  expect_golden(3, "CallForBids.system", encode_frame(3, {Message{with_system}}));
  expect_golden(3, "Progress.silent", encode_frame(3, {Message{Progress{.run = {}, .host_is_silent = true}}}));
}

TEST(Golden, RetriesAndWhatAnOriginNotesOfFailuresAreWrittenAsRecorded) {
  auto job = test::counted<JobRecord>();
  job.request.edit().retries = test::counted<Retries>();
  job.checkpoint.edit().warned = Epoch{2};
  job.earlier.edit().complaint = test::counted<StoreComplaint>();
  expect_golden(1, "JobRecord.retries", encode(job));
}

TEST(Golden, TheDiskAndMemoryOfASessionAreWrittenAsRecorded) {
  StepsData data;
  data.use.edit() = {.disk_mib = 1, .disk_limit_mib = 2, .memory_share_mib = 3};
  expect_golden(3, "StepsData.session", encode_frame(3, BulkMessage{data}));
}

TEST(Golden, PaddingIsWrittenAsRecorded) {
  expect_golden(3, "Inquiry.padding", encode_frame(3, {Message{Inquiry{.number = 1, .padding = "..."}}}));
  expect_golden(3, "InquiryAnswer.padding", encode_frame(3, {Message{InquiryAnswer{.number = 1, .padding = "..."}}}));
  expect_golden(3, "LogGet.padding", encode_frame(3, BulkMessage{LogGet{.padding = "..."}}));
}

// Read and written again, the bytes say the same. A reader skips a field that it has no longer, so that reading alone
// would not show the loss.
template <class T>
bool keeps(std::string_view bytes) {
  const auto value = decode<T>(bytes);
  return value.ok() && test::keeps_fields(bytes, encode(*value));
}

// Whether bytes recorded under this name are understood as they were meant.
bool is_understood(const std::string& name, const std::string& bytes) {
  if (name == "SiteRecord") return keeps<SiteRecord>(bytes);
  if (name == "CapacityDigest") return keeps<CapacityDigest>(bytes);
  if (name == "JobPayload") return keeps<JobPayload>(bytes);
  if (name == "Manifest") return keeps<Manifest>(bytes);
  if (name == "JobRecord") return keeps<JobRecord>(bytes);
  if (name == "RunRecord") return keeps<RunRecord>(bytes);
  const auto frame = decode_frame(bytes);
  if (frame.ok() && frame->messages.size() == 1 && name_of(frame->messages[0]) == name)
    return test::keeps_fields(bytes, encode_frame(frame->version, frame->messages));
  const auto bulk = decode_bulk_frame(bytes);
  const auto version = static_cast<ProtocolVersion>(bytes[1]);  // a frame is an array that begins with it
  return bulk.ok() && name_of(*bulk) == name && test::keeps_fields(bytes, encode_frame(version, *bulk));
}

TEST(Golden, EverythingEverRecordedIsUnderstood) {
  for (auto version = spoken_versions.oldest; version <= spoken_versions.newest; ++version) {
    std::size_t files = 0;
    for (const auto& entry : fs::directory_iterator(golden_folder(version))) {
      const auto file = entry.path().filename().string();
      const auto name = file.substr(0, file.find('.'));
      EXPECT_TRUE(is_understood(name, from_hex(contents(entry.path())))) << entry.path();
      ++files;
    }
    EXPECT_GE(files, std::variant_size_v<Message> + std::variant_size_v<BulkMessage>);
  }
}

}  // namespace
}  // namespace hansa
