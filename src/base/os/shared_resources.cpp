#include "src/base/os/shared_resources.hpp"

#include <algorithm>

namespace hansa {
namespace {

// Threads for work that can take hours. A company or user gets fewer as the pool fills, so some stay free for others.
constexpr ShareLimits long_work(std::uint64_t threads, std::uint64_t per_party) {
  return {.total = threads, .per_party = per_party, .percent = 25};
}

// Root's work has threads of its own, so that it goes on while the file systems of users hang.
constexpr ShareLimits with_root(ShareLimits limits) {
  limits.total += limits.per_party;
  limits.reserve = limits.per_party;
  limits.limits_operators = true;
  return limits;
}

// Limits each other site separately, and sets no limit for all sites together.
constexpr ShareLimits for_each_site(std::uint64_t per_site, std::uint64_t percent) {
  return {.total = UINT32_MAX, .per_site = per_site, .percent = percent};
}

using enum SharedResource;

constexpr SharedResourceRow table[] = {
    {long_requests, {"long requests", {.total = 5, .per_party = 1, .reserve = 1}, 8'192}},
    {volume_requests, {"requests about data sets", {.total = 12, .per_party = 3, .reserve = 1, .percent = 50}, 1'024}},
    {image_requests, {"submissions with images", {.total = 16, .per_party = 2, .reserve = 1, .percent = 25}, 256}},
    {password_checks, {"checks of passwords", {.total = 2, .per_party = 1}, 32}},
    {provider_calls, {"calls to the identity provider", {.total = 6, .per_party = 3}, 64}},
    {mails, {"mails", {.total = 1}}},

    {uploaded_chunks, {"uploads of input files", with_root({.total = 8, .per_party = 4, .percent = 50})}},
    {run_folders, {"packing and unpacking of jobs' files", with_root(long_work(24, 2))}},
    // One thread for each party keeps the copies in order: two jobs of an account may have changed the same file.
    {submission_folders, {"copies of submission folders", with_root(long_work(64, 1))}},
    // A helper process that hangs in a file system can't be killed, and keeps counting against the limit.
    {folder_helpers, {"helpers for submission folders", {.total = 1'024, .per_party = 8, .reserve = 8}}},
    {checkpoints, {"copies of checkpoints", with_root(long_work(16, 1))}},

    {stored_uploads, {"storing of uploaded folders", {.total = 9, .per_party = 1, .reserve = 1}, 16}},
    {image_fetches, {"fetches of images", {.total = 9, .per_party = 1, .reserve = 1}, 8}},
    {image_quotes, {"quotes for images", {.total = 16, .per_party = 2, .reserve = 1, .percent = 25}, 8}},
    {own_volumes, {"copies of own jobs' volumes", with_root(long_work(12, 2))}},
    {guest_volumes, {"transfers of guests' volumes", long_work(32, 3)}},
    {dataset_copies, {"copies of data sets", for_each_site(32, 50)}},
    {served_chunks, {"sending of volumes", long_work(12, 2), 128}},
    {output_volumes, {"transfers of output data sets", long_work(32, 2)}},
    {workspace_openings, {"opening of workspaces", long_work(4, 1)}},
    {workspace_saves, {"saves of workspaces", long_work(64, 4)}},
    {workspace_packings, {"packing of guests' workspaces", long_work(16, 2)}},

    // Four companies or users fit, each following the 512 logs that request_limit.hpp allows.
    {followed_logs, {"followed logs", {.total = 2'048, .percent = 50}}},
    {log_pieces, {"large pieces of logs from one host", long_work(16, 2)}},
    {file_requests, {"requests for files of runs", for_each_site(16, 75)}},
    {file_reads, {"reads of files of runs", {.total = 4, .per_party = 2, .percent = 50}}},
    {step_requests, {"questions about steps", {.total = 8, .per_party = 4, .percent = 50}}},
    {job_calls, {"calls of jobs to their origins", for_each_site(1'024, 50)}},
    // Counts streams to shells and commands. Streams to ports have limits that the operator sets (stream_shares.hpp).
    {streams, {"streams", {.total = 1'024, .per_person = 128, .percent = 50}}},
    {stream_openings, {"opening of streams", long_work(32, 4), 4'096}},
};

static_assert(std::ranges::all_of(table,
                                  [](const auto& row) { return &row - table == static_cast<int>(row.resource); }),
              "the rows must be in the order of the enum");
static_assert(std::size(table) == static_cast<std::size_t>(count), "each resource needs a row");

}  // namespace

const SharingRule& rule_of(SharedResource resource) {
  return table[static_cast<std::size_t>(resource)].rule;
}

std::span<const SharedResourceRow> shared_resources() {
  return table;
}

}  // namespace hansa
