// Submission folders are entered only by a process that has become their user.
//
// The daemon starts its own program under another name. That process takes the account, and reads or writes the folder.
// Chunks pass through a socket, so it needs no rights to the site's state.
#pragma once

#include <atomic>
#include <string_view>

#include "src/staging/seams.hpp"

namespace hansa {

inline constexpr std::string_view folder_helper_name = "hansa-folder";

// The daemon's side.
class FolderAccess final : public staging::UserFolders {
 public:
  Result<Manifest> read(const JobHome& home, const staging::BundleLimits& limits, staging::ChunkSink& sink) override;
  Result<staging::WrittenBack> write(const JobHome& home, const staging::WriteBack& plan,
                                     staging::ChunkSource& source) override;
  void stop() override { stopping_ = true; }

 private:
  std::atomic<bool> stopping_{false};
};

// The other side: its exit code.
int run_folder_helper();

}  // namespace hansa
