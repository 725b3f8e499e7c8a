// Reads the folder of a run for the run's origin: a listing in pages, and slices of files.
//
// Both are stateless: nothing is copied or kept, so files of any size can be read, even from a full disk or a running
// job. A page has a time limit, so that even a folder of millions of files is answered in time. Whatever the job may
// have planted (links that lead out, pipes, other users' files) is not followed or opened.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "hansa/types/run_files.hpp"
#include "hansa/types/time.hpp"
#include "src/site/staging/seams.hpp"

namespace hansa::staging {

struct PageLimits {
  std::size_t files_max = 5'000;
  std::size_t text_bytes_max = 1u << 20;
  Duration look_max = std::chrono::seconds(1);  // then the page ends, whatever it holds
};

// Lists the paths after `after` that match `patterns`, or all without patterns. stdout and stderr come first.
Result<RunFilePage> list_folder(RunFolders& folders, const RunKey& run, const std::vector<std::string>& patterns,
                                const std::string& after, const PageLimits& limits = {});

// Each slice is consistent: a file that changes during the read is read again, and after five attempts the slice gets
// an error. A call reads at most slices_max slices and slice_bytes_max bytes.
Result<FileSlices> read_slices(RunFolders& folders, const RunKey& run, const std::vector<FileSlice>& slices);

}  // namespace hansa::staging
