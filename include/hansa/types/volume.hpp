// Volumes: large read-only sets of files that jobs name by a hash. Contract: docs/contributors/protocol/09-volumes.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/crypto.hpp"
#include "hansa/types/fields.hpp"
#include "hansa/types/ids.hpp"

namespace hansa {

inline constexpr const char* volumes_label = "hansa:volumes";  // announced by sites that stage volumes
inline constexpr const char* makes_datasets_label = "hansa:makes-datasets";
inline constexpr std::size_t output_datasets_max = 16;
inline constexpr std::size_t volumes_per_job_max = 128;

enum class VolumeKind : std::uint8_t { image, environment, dataset };

constexpr std::string_view to_word(VolumeKind kind) {
  constexpr std::string_view words[] = {"image", "environment", "dataset"};
  return words[static_cast<std::size_t>(kind)];
}

struct Volume {
  VolumeKind kind = VolumeKind::dataset;
  ContentHash hash{};
  std::string name{};          // an image's reference, or a data set's name
  std::string mount{};         // the absolute path of an environment, or of a user's mount
  std::string model{};         // the accelerator model on which the job uses it; empty: all
  std::string architecture{};  // empty: any

  // The origin fills these in at the submission.
  std::uint32_t version = 0;  // only for a data set
  std::uint64_t bytes = 0;
  std::uint64_t files = 0;
  // The first 8 bytes of the hashes of evenly spaced chunks. A host estimates from them how much of the volume it has.
  std::vector<std::uint64_t> samples{};

  HANSA_FIELDS(kind, hash, name, mount, model, architecture, version, bytes, files, samples)
  bool operator==(const Volume&) const = default;
};

// A read-only mount is a data set without a name. Its hash is zero until the origin has read the files.
inline bool is_mount_volume(const Volume& volume) {
  return volume.kind == VolumeKind::dataset && volume.name.empty() && !volume.mount.empty();
}

inline std::uint64_t total_bytes(const std::vector<Volume>& volumes) {
  std::uint64_t sum = 0;
  for (const auto& volume : volumes) sum += volume.bytes;
  return sum;
}

// A subfolder of the job's folder that becomes a version of a data set when the job completes.
struct OutputDataset {
  std::string name;
  std::string folder;

  HANSA_FIELDS(name, folder)
  bool operator==(const OutputDataset&) const = default;
};

// How data sets pass from a job to the jobs that depend on it.
struct JobDatasets {
  std::vector<OutputDataset> outputs;
  std::vector<Volume> made;          // the versions of `outputs` that the origin has stored
  std::vector<std::string> awaited;  // input data sets whose version is chosen once the job's dependencies are met

  HANSA_FIELDS(outputs, made, awaited)
  bool operator==(const JobDatasets&) const = default;
};

// A volume in this site's cache.
struct StagedVolume {
  Volume volume;
  std::string folder;  // holds its files, or an unpacked image; empty: it is gone, and the run must not start

  bool operator==(const StagedVolume&) const = default;
};

// What a host's cache would have to fetch from an origin.
struct VolumeEstimate {
  std::uint64_t missing_bytes = 0;
  std::uint64_t bytes_per_second = 0;  // as measured; 0: not measured yet
};

// What a bid needs to know of the volume cache. Answers come from memory, without I/O.
class VolumeEstimator {
 public:
  virtual ~VolumeEstimator() = default;
  // An Error when the volumes are beyond this site's limits.
  virtual Result<VolumeEstimate> estimate(const SiteName& origin, const std::vector<Volume>& volumes) const = 0;
  // The bytes that the cache could free on the disk that holds the site's state.
  virtual std::uint64_t idle_bytes() const { return 0; }
};

}  // namespace hansa
