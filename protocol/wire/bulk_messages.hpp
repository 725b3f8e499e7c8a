// What travels on the bulk lane: chunks of bundles, pieces of logs, files of a run's folder, its steps and signals to
// it. Never read by the brain.
//
// A site reads only what belongs to a run it has to do with: a host its run's inputs, an origin its jobs' outputs and
// logs. Tags are append only, as on the control lane. Contract: docs/contributors/protocol/05-staging.md.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/run_files.hpp"
#include "hansa/types/run_steps.hpp"
#include "hansa/types/run_use.hpp"
#include "hansa/types/stated_reason.hpp"
#include "hansa/types/volume.hpp"

namespace hansa {

enum class BundleSide : std::uint8_t { inputs, outputs };

// Answered by ChunkData or ChunkMissing with the same request number.
struct ChunkGet {
  static constexpr std::uint8_t tag = 1;
  std::uint64_t request = 0;
  RunKey run;
  BundleSide side = BundleSide::inputs;
  ContentHash hash;

  HANSA_FIELDS(request, run, side, hash)
  bool operator==(const ChunkGet&) const = default;
};

struct ChunkData {
  static constexpr std::uint8_t tag = 2;
  std::uint64_t request = 0;
  ContentHash hash;
  std::string zstd;  // one zstd frame of at most chunk_bytes_max uncompressed bytes

  HANSA_FIELDS(request, hash, zstd)
  bool operator==(const ChunkData&) const = default;
};

struct ChunkMissing {
  static constexpr std::uint8_t tag = 3;
  std::uint64_t request = 0;
  ContentHash hash;
  StatedReason reason;

  HANSA_FIELDS(request, hash, reason.sentence, appended_group, reason.coded)
  bool operator==(const ChunkMissing&) const = default;
};

enum class LogStream : std::uint8_t { out, err, misses };

// Answered by LogData; with nothing new yet, after at most `wait_ms`.
struct LogGet {
  static constexpr std::uint8_t tag = 4;
  std::uint64_t request = 0;
  RunKey run;
  LogStream stream = LogStream::out;
  std::uint64_t offset = 0;
  std::uint32_t bytes_max = 0;
  std::uint32_t wait_ms = 0;
  std::string padding = {};  // only in a probe (files_probe.hpp)

  HANSA_FIELDS(request, run, stream, offset, bytes_max, wait_ms, appended_group, padding)
  bool operator==(const LogGet&) const = default;
};

struct LogData {
  static constexpr std::uint8_t tag = 5;
  std::uint64_t request = 0;
  std::uint64_t offset = 0;
  std::string bytes;
  bool complete = false;  // the run has ended and nothing follows these bytes
  std::string error;      // not empty: why there is no log to read

  HANSA_FIELDS(request, offset, bytes, complete, error)
  bool operator==(const LogData&) const = default;
};

// Answered by FolderData with the same request number.
struct FolderGet {
  static constexpr std::uint8_t tag = 6;
  std::uint64_t request = 0;
  RunKey run;
  std::vector<std::string> patterns;  // as in JobPayload::outputs; empty: everything
  std::string after;                  // RunFilePage::next of the page before

  HANSA_FIELDS(request, run, patterns, after)
  bool operator==(const FolderGet&) const = default;
};

struct FolderData {
  static constexpr std::uint8_t tag = 7;
  std::uint64_t request = 0;
  RunFilePage page;
  std::string error;  // not empty: why there is no page

  HANSA_FIELDS(request, page, error)
  bool operator==(const FolderData&) const = default;
};

// Answered by FileData with the same request number.
struct FileGet {
  static constexpr std::uint8_t tag = 8;
  std::uint64_t request = 0;
  RunKey run;
  std::vector<FileSlice> slices;

  HANSA_FIELDS(request, run, slices)
  bool operator==(const FileGet&) const = default;
};

struct FileData {
  static constexpr std::uint8_t tag = 9;
  std::uint64_t request = 0;
  std::vector<SliceFacts> facts;
  ContentHash hash;   // of the slices' bytes, one behind the other
  std::string zstd;   // these bytes as one zstd frame; empty when there are none
  std::string error;  // not empty: why nothing was read

  HANSA_FIELDS(request, facts, hash, zstd, error)
  bool operator==(const FileData&) const = default;
};

// A request of a running job to the API of its origin. Answered by ApiData with the same request number.
struct ApiGet {
  static constexpr std::uint8_t tag = 10;
  std::uint64_t request = 0;
  RunKey run;
  std::string http;

  HANSA_FIELDS(request, run, http)
  bool operator==(const ApiGet&) const = default;
};

struct ApiData {
  static constexpr std::uint8_t tag = 11;
  std::uint64_t request = 0;
  std::string http;  // empty: the request has arrived, and its response follows

  HANSA_FIELDS(request, http)
  bool operator==(const ApiData&) const = default;
};

// Answered by StepsData with the same request number.
struct StepsGet {
  static constexpr std::uint8_t tag = 12;
  std::uint64_t request = 0;
  RunKey run;
  bool with_ended = false;  // an older origin would show them as running
  bool wants_use = false;   // in place of the steps

  HANSA_FIELDS(request, run, with_ended, appended_group, wants_use)
  bool operator==(const StepsGet&) const = default;
};

// Answered by StepsData without steps. It is never sent twice.
struct SignalSend {
  static constexpr std::uint8_t tag = 13;
  std::uint64_t request = 0;
  RunKey run;
  RunSignal signal;

  HANSA_FIELDS(request, run, signal)
  bool operator==(const SignalSend&) const = default;
};

struct StepsData {
  static constexpr std::uint8_t tag = 14;
  std::uint64_t request = 0;
  RunSteps steps;
  std::string error;  // not empty: why nothing was done
  Rare<RunUse> use = {};

  HANSA_FIELDS(request, steps, error, appended_group, use)
  bool operator==(const StepsData&) const = default;
};

// A chunk of a volume. Answered by ChunkData or ChunkMissing with the same request number.
struct VolumeGet {
  static constexpr std::uint8_t tag = 15;
  std::uint64_t request = 0;
  RunKey run;  // that names the volume; empty: the volume was offered
  ContentHash volume;
  ContentHash hash;

  HANSA_FIELDS(request, run, volume, hash)
  bool operator==(const VolumeGet&) const = default;
};

// Asks a site to fetch a data set into its cache. Each repetition is answered by a VolumeState.
struct VolumeOffer {
  static constexpr std::uint8_t tag = 16;
  std::string user;
  Volume volume;

  HANSA_FIELDS(user, volume)
  bool operator==(const VolumeOffer&) const = default;
};

struct VolumeState {
  static constexpr std::uint8_t tag = 17;
  ContentHash volume;
  std::uint64_t bytes = 0;  // that are there
  bool is_whole = false;
  StatedReason problem{};  // not empty: why it is not fetched

  HANSA_FIELDS(volume, bytes, is_whole, problem.sentence, appended_group, problem.coded)
  bool operator==(const VolumeState&) const = default;
};

// Asks a host to pack a run's workspace as it is now. It is repeated until WorkspaceData with the same number comes.
struct WorkspaceGet {
  static constexpr std::uint8_t tag = 18;
  std::uint64_t request = 0;
  RunKey run;

  HANSA_FIELDS(request, run)
  bool operator==(const WorkspaceGet&) const = default;
};

struct WorkspaceData {
  static constexpr std::uint8_t tag = 19;
  std::uint64_t request = 0;
  RunKey run;
  ContentHash volume{};    // zero: the run has not got its workspace
  StatedReason problem{};  // not empty: why it was not packed

  HANSA_FIELDS(request, run, volume, problem.sentence, appended_group, problem.coded)
  bool operator==(const WorkspaceData&) const = default;
};

using BulkMessage = std::variant<ChunkGet, ChunkData, ChunkMissing, LogGet, LogData, FolderGet, FolderData, FileGet,
                                 FileData, ApiGet, ApiData, StepsGet, SignalSend, StepsData, VolumeGet, VolumeOffer,
                                 VolumeState, WorkspaceGet, WorkspaceData>;

}  // namespace hansa
