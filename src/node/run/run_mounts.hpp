// What a run has mounted beside the files of its host, or in their place. A part of its spec.
#pragma once

#include <string>
#include <vector>

#include "src/node/run/run_files.hpp"

namespace hansa {

struct Bind {
  // Numbers are on disk: append only.
  enum Kind {
    writable,   // as far as the source is
    read_only,  // and without set-uid programs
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

  bool has_layer = false;               // above its image, into which it writes
  std::vector<std::string> entrypoint;  // of its image, if it asked for that

  std::string user;      // the account's name, for an image's /etc/passwd
  std::string commands;  // the folder of Slurm's commands

  bool empty() const { return start.empty(); }

  void add_to(FieldText& out) const;
  static RunMounts from(const FieldText& in);
};

}  // namespace hansa
