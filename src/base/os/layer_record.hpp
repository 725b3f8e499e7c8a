// LayerRecord: the file `layer` in a run's folder. It says that the run's work folder holds only a part of its inputs.
//
// The other inputs lie in a layer, a folder of the site's cache that many runs share. Staging writes the record before
// the start. The wrapper shows the layer beneath the work folder, and afterwards lists what the job changed in it.
// docs/contributors/internals/shared-folders.md has the whole way.
#pragma once

#include <cstdint>
#include <fstream>
#include <optional>
#include <set>
#include <string>

#include "src/base/os/replace_file.hpp"

namespace hansa {

struct LayerRecord {
  std::string layer;        // the path of the layer
  std::uint64_t bytes = 0;  // the disk space that a copy of the layer would take
  std::uint64_t files = 0;  // with its folders
  // The inputs for which the work folder counts: one that is missing there was deleted. All others are unchanged.
  std::set<std::string> listed{};

  static std::string path_beside(const std::string& work_folder) {
    return work_folder.substr(0, work_folder.rfind('/')) + "/layer";
  }
  static bool exists_beside(const std::string& work_folder) {
    return ::access(path_beside(work_folder).c_str(), F_OK) == 0;
  }
  static void remove_beside(const std::string& work_folder) { ::unlink(path_beside(work_folder).c_str()); }

  // The file has two numbers and then paths. Each path ends with a NUL, and an empty path ends the file.
  bool write_beside(const std::string& work_folder) const {
    auto text = std::to_string(bytes) + ' ' + std::to_string(files) + ' ' + layer + '\0';
    for (const auto& path : listed) text.append(path).push_back('\0');
    return replace_file(path_beside(work_folder), text + '\0', {});
  }

  // Returns nullopt if the file is missing or torn.
  static std::optional<LayerRecord> read_beside(const std::string& work_folder) {
    std::ifstream file(path_beside(work_folder));
    LayerRecord record;
    std::getline((file >> record.bytes >> record.files).ignore(), record.layer, '\0');
    for (std::string path; std::getline(file, path, '\0');) {
      if (path.empty()) return record;
      record.listed.insert(record.listed.end(), path);
    }
    return std::nullopt;
  }
};

}  // namespace hansa
