// Submission folders are entered only by a process that has become their user.
//
// The daemon starts its own program as a helper process, which switches to the user's account and reads or writes the
// folder. Chunks pass through a socket, so the helper needs no access to the site's state. No thread of the daemon
// touches a folder, because a hanging file system would block that thread for ever.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <string_view>

#include "src/base/os/shared_resources.hpp"
#include "src/site/local_users/helper_process.hpp"
#include "src/site/staging/seams.hpp"

namespace hansa {

inline constexpr std::string_view folder_helper_name = "hansa-folder";

class FolderAccess final : public staging::UserFolders {
 public:
  // Lets results include files that run by themselves, such as .envrc. Call it before the first write().
  void allow_start_files() { is_strict_ = false; }

  Result<Manifest> read(const JobHome& home, const staging::BundleLimits& limits, staging::ChunkSink& sink,
                        bool reads_all) override;
  Result<staging::WrittenBack> write(const JobHome& home, const staging::WriteBack& plan,
                                     staging::ChunkSource& source) override;
  Result<ContentHash> pack(const JobHome& home, const std::string& path, const staging::VolumeLimits& limits,
                           staging::ChunkSink& sink) override;
  Result<ContentHash> read_mount(const JobHome& home, const std::string& path,
                                 const staging::VolumeReading& reading) override;
  Result<staging::FilesAtHome> find_missed(const JobHome& home, const std::string& records) override;
  void stop() override { stopping_ = true; }
  bool is_gone(const JobHome& home) override;
  // Returns the value for JobHome::folder_id. Fails if the folder is gone, or its file system hangs for 5 s.
  Result<std::string> identify(const JobHome& home);
  // Whether the account `writer` may write in the folder. Fails if its file system hangs for 5 s.
  Result<bool> is_writable_by(const std::string& writer, const JobHome& home);

 private:
  struct Helper {
    std::unique_ptr<HelperProcess> process;
    std::chrono::steady_clock::time_point started;
  };
  // The account that a helper serves, and whether it only inspects permissions and processes, as the daemon's user.
  using Purpose = std::pair<std::string, bool>;
  Result<Helper> helper_for(const Purpose& purpose);
  template <class Serve>
  Result<FieldText> ask_helper(const JobHome& home, FieldText order, Serve serve, bool only_looks = false,
                               bool is_urgent = false);

  bool is_strict_ = true;
  std::mutex mutex_;
  std::map<Purpose, Helper> idle_;
  Shares processes_{rule_of(SharedResource::folder_helpers).limits};
  std::atomic<bool> stopping_{false};
};

// The main function of the helper process. Returns its exit code.
int run_folder_helper();

}  // namespace hansa
