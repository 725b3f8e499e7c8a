// What a run has mounted beside the files of its host, or in their place. A part of its spec.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "src/node/run/run_files.hpp"

namespace hansa {

struct Bind {
  // These values are stored on disk: add new ones only at the end.
  enum Kind {
    writable,   // writable if the source is
    read_only,  // also mounted nosuid
    link,       // a symbolic link to `source`
    empty,      // a folder without a source
  };
  Kind kind = writable;
  std::string source;
  std::string path;

  bool operator==(const Bind&) const = default;
};

struct RunMounts {
  std::string image;    // its root folder; empty: the job sees the host's files
  std::string runtime;  // the path of bwrap or apptainer
  std::string start;    // where the job starts, as it sees that folder

  std::vector<Bind> brought;     // the job's folder and its environments, at the paths of their origin
  std::vector<Bind> of_host;     // left out where the job's user does not find the source
  std::vector<Bind> drivers;     // devices and libraries for an image; they must exist
  std::vector<Bind> home_links;  // from the temporary home to what was brought from the user's
  // Folders that the wrapper adds to an image's cache of libraries, before and after the image's own.
  std::vector<std::string> first_libraries;
  std::vector<std::string> last_libraries;

  // `image` is the published system of the job's own site. The wrapper mounts it by itself, without a runtime.
  bool is_system = false;
  std::uint32_t cpu_level = 0;  // that its modules may need

  bool has_layer = false;               // the job writes into an overlay above its image
  std::vector<std::string> entrypoint;  // the image's entrypoint, if the job asked to run it

  std::string user;      // the account's name, for an image's /etc/passwd
  std::string commands;  // the folder of Slurm's commands

  bool empty() const { return start.empty(); }

  void add_to(FieldText& out) const;
  static RunMounts from(const FieldText& in);
};

}  // namespace hansa
