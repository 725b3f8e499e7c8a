// FolderStreams: the output files of a job that runs in its submission folder.
//
// The job's own process opens them, as its user, and passes them to the wrapper. The wrapper copies what they gain to
// the run's streams, where `hansa logs` and `hansa fetch` find it.
#pragma once

#include <array>

#include "src/node/run/run_spec.hpp"

namespace hansa {

class FolderStreams {
 public:
  // The descriptors are the run's own streams.
  FolderStreams(const RunSpec& spec, int output, int error);

  // For a job in a copy of its folder: it writes stream 0 or 1 to the end of this file.
  void write_to(std::size_t stream, Fd file);

  // In the job's process, between vfork and exec. A stream whose file can't be opened stays the run's, and says so.
  void open();
  // In the wrapper, after that.
  void take();

  bool empty() const { return !streams_[0].file.valid() && !streams_[1].file.valid(); }
  // A few MiB at most. False when nothing more can be copied now.
  bool copy_some();

 private:
  struct Stream {
    std::string path;
    std::string warning;
    int copy = -1;
    Fd file;
    off_t copied = 0;
  };
  int open_file(Stream& stream) const;

  const RunSpec& spec_;
  std::array<Stream, 2> streams_;
  Fd job_end_, wrapper_end_;
};

}  // namespace hansa
