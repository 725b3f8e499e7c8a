// FolderStreams: the output files of a job that runs in its submission folder.
//
// The job's own process opens them, as its user, and passes them to the wrapper. The wrapper copies what they gain to
// the run's streams, where `hansa logs` and `hansa fetch` find it.
#pragma once

#include <array>
#include <optional>
#include <string>

#include "src/node/run/run_spec.hpp"

namespace hansa {

class FolderStreams {
 public:
  // `output` and `error` are the run's streams, to which the files are copied.
  FolderStreams(const RunSpec& spec, int output, int error);

  // For a job in a copy of its folder: makes the job append its stdout (`stream` 0) or stderr (1) to `file`.
  // The run's stream stands for that file, so it starts again if the job truncates the file, as `>/dev/stderr` does.
  void write_to(std::size_t stream, Fd file);

  // Runs in the job's process, between vfork and exec. Output for a file that can't be opened goes to the run's stream.
  void open();
  // Runs in the wrapper after open(), and receives the files that the job's process has opened.
  void take();

  bool empty() const { return !streams_[0].file.valid() && !streams_[1].file.valid(); }
  // Copies up to 4 MiB of each file to the run's streams. Returns false when nothing more can be copied now.
  bool copy_some();

 private:
  struct Stream {
    std::string path;
    std::string warning;
    int copy = -1;
    Fd file;
    off_t copied = 0;
    std::optional<std::string> tail{};  // only after write_to(): the last bytes before `copied`
  };
  static bool copy_piece(Stream& stream);
  int open_file(Stream& stream) const;

  const RunSpec& spec_;
  std::array<Stream, 2> streams_;
  Fd job_end_, wrapper_end_;
};

}  // namespace hansa
