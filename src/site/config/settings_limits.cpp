// The keys that bound what a site takes on, and say how long it keeps what is over.
#include "src/site/config/setting.hpp"

#include "messages/allowed.hpp"

namespace hansa {
namespace {

using Seconds = std::chrono::seconds;

constexpr std::uint64_t mib = 1ull << 20;
constexpr std::uint64_t tib = 1ull << 40;
constexpr Seconds ten_years{315'360'000};

}  // namespace

std::vector<Setting> limit_settings() {
  return {
      size_setting({"volumes", "bytes_max", "The most bytes of one image, environment or version of a data set."},
                   HANSA_AT(volumes.bytes_max), mib, 100 * tib),
      number_setting({"volumes", "files_max", "The most files, folders and links in one environment or data set."},
                     HANSA_AT(volumes.files_max), 1, 100'000'000),
      size_setting(
          {"volumes", "quota_bytes", "The most disk space for all volumes that one user of this site has uploaded."},
          HANSA_AT(volumes.quota_bytes), mib, 100 * tib),
      size_setting({"volumes", "cache_bytes_max",
                    "The most disk space for the volumes that jobs read here. The least recently used go first."},
                   HANSA_AT(volumes.cache_bytes_max), mib, 100 * tib),
      duration_setting<Seconds>(
          {"volumes", "workspace_save_s", "How often the workspaces of this site's running jobs are saved."},
          HANSA_AT(volumes.workspace_save), Seconds(1), Seconds(86'400)),
      list_setting({"volumes", "public",
                    "Cached volumes that count as present for all sites, not only for the one that sent them."},
                   HANSA_AT(volumes.public_names), ReasonCode::allows_volumes,
                   [](std::string_view text) { return !text.empty(); }),
      size_setting({"limits", "bundle_bytes_max", "The most bytes of one job's input files."},
                   HANSA_AT(limits.bundle_bytes_max), mib, 100 * tib),
      size_setting(
          {"limits", "folder_bytes_max",
           "The most bytes of a submission folder that travels by itself. With a larger one the job stays here."},
          HANSA_AT(limits.folder_bytes_max), mib, 100 * tib),
      number_setting({"limits", "bundle_files_max", "The most files in one job's inputs, and in one run's outputs."},
                     HANSA_AT(limits.bundle_files_max), 1, 60'000),
      size_setting({"limits", "output_bytes_max", "The most bytes of one run's output files."},
                   HANSA_AT(limits.output_bytes_max), mib, 100 * tib),
      size_setting(
          {"limits", "chunk_store_bytes_max", "The most disk space for the cache of compressed chunks of bundles."},
          HANSA_AT(limits.chunk_store_bytes_max), 64 * mib, 1000 * tib),
      number_setting(
          {"limits", "upload_share_percent",
           "The part of the chunk cache that one user's uploads may fill, in percent of the space that everything else "
           "leaves free. With 100, one user may fill the cache, and nothing is reserved for operators."},
          HANSA_AT(limits.upload_share_percent), 1, 100),
      switch_setting({"limits", "follow_disks",
                      "Let the default limits of results, chunks and volumes grow with the size of their disks. A "
                      "limit that you set in this file stays as it is. It is off if this key is left out."},
                     HANSA_AT(limits.follow_disks)),
      switch_setting({"limits", "chunks_present_for_all",
                      "A stored chunk counts as present for every user and site. That saves transfers, but anybody who "
                      "knows a chunk's hash can read it."},
                     HANSA_AT(limits.chunks_present_for_all)),
      size_setting({"limits", "script_bytes_max",
                    "The most bytes of a job's script and environment together; they travel in one message."},
                   HANSA_AT(limits.script_bytes_max), 1024, 3 * mib),
      number_setting({"limits", "submissions_per_request_max", "The most jobs in one request to the API."},
                     HANSA_AT(limits.submissions_per_request_max), 1, 100'000),
      number_setting({"limits", "array_tasks_max", "The most tasks of one job array."},
                     HANSA_AT(limits.array_tasks_max), 1, 1'000'000),
      size_setting(
          {"limits", "request_memory_bytes",
           "The memory that the daemon may use to read one request, in addition to twenty times the request's size. "
           "The directives of a script that is sent to the API may have up to 1/1024 of this many bytes."},
          HANSA_AT(limits.request_memory_bytes), 32 * mib, tib),
      number_setting({"limits", "user_share_percent",
                      "How much one user may hold of the event streams, and of the memory for uploads and downloads, "
                      "that the other users leave free."},
                     HANSA_AT(limits.user_share_percent), 25, 100),
      number_setting({"limits", "port_connections_max",
                      "The most connections to ports of jobs, such as requests to services. Those of this site's users "
                      "and those to runs here are counted apart. One organisation gets at most half."},
                     HANSA_AT(limits.port_connections_max), 16, 65'536),
      number_setting({"limits", "port_connections_per_job_max",
                      "The most connections to the ports of one job. Each takes two processes at its host. Shells are "
                      "not counted."},
                     HANSA_AT(limits.port_connections_per_job_max), 1, 4'096),
      number_setting({"limits", "queue_length_max",
                      "The most unfinished jobs submitted here. Each takes about 1 KB of memory. The site refuses "
                      "submissions beyond this."},
                     HANSA_AT(limits.queue_length_max), 1, 100'000'000),
      size_setting({"limits", "disk_free_bytes_min",
                    "With less free space than this on the disk of the state folder, the site refuses submissions and "
                    "makes no bids."},
                   HANSA_AT(limits.disk_free_bytes_min), mib, 100 * tib),
      number_setting(
          {"limits", "run_files_free_percent",
           "With less free space than this share of the disk, the files of ended runs are deleted as soon as "
           "their results are home, the oldest first."},
          HANSA_AT(limits.run_files_free_percent), 0, 100),
      duration_setting<Seconds>({"limits", "retention_s",
                                 "How long a finished guest's record is kept after its origin has acknowledged the "
                                 "result. Files that jobs deleted in submission folders are kept as long."},
                                HANSA_AT(limits.retention), Seconds(60), ten_years),
      duration_setting<Seconds>({"limits", "history_s", "How long a finished job of this site stays in the history."},
                                HANSA_AT(limits.history), Seconds(60), ten_years),
      duration_setting<Seconds>(
          {"limits", "outputs_kept_s",
           "How long outputs are kept for an origin that does not fetch them, at least retention_s."},
          HANSA_AT(limits.outputs_kept), Seconds(60), ten_years),
      duration_setting<Seconds>(
          {"limits", "checkpoint_every_s",
           "How often the site looks for a new checkpoint of a running job, which the job's origin then copies. 0: the "
           "origin copies a checkpoint only after the run has died."},
          HANSA_AT(limits.checkpoint_every), Seconds(0), ten_years),
  };
}

}  // namespace hansa
