// MissFileSystem: answers the kernel's FUSE requests for one miss layer, and tells the recorder of misses.
//
// Every folder is empty in a listing, so a shown folder appears only to a job that asks for it by name. The kernel may
// cache every answer for ever, so only the first look-up of a name costs a request. No request is ever answered with
// EINTR, so a signal can't make a file look missing.
#pragma once

#include <ctime>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "src/node/shim/misses/job_processes.hpp"
#include "src/node/shim/misses/miss_recorder.hpp"

struct fuse_session;
struct fuse_buf;

namespace hansa {

class MissFileSystem {
 public:
  // `device` is the open /dev/fuse of a mount.
  MissFileSystem(const RunSpec& spec, HigherLayers layers, Fd device, MissRecorder& recorder, JobProcesses processes);
  MissFileSystem(const MissFileSystem&) = delete;
  MissFileSystem& operator=(const MissFileSystem&) = delete;
  ~MissFileSystem();

  const WatchedTree& tree() const { return tree_; }
  // The descriptor to poll, or -1 once the layer is unmounted.
  int device() const;
  // Answers one request, if there is one. Returns false if the device has failed.
  bool serve();

 private:
  struct Requests;

  const RunSpec& spec_;
  const WatchedTree tree_;
  MissRecorder& recorder_;
  JobProcesses processes_;
  const std::time_t started_ = std::time(nullptr);
  // The folders that the kernel has asked for, by inode number. A job can't add folders to the tree, so none is freed.
  std::vector<std::string> paths_{"", ""};
  std::unordered_map<std::string, std::uint64_t> inodes_;
  std::unique_ptr<fuse_buf> buffer_;
  fuse_session* session_ = nullptr;
};

}  // namespace hansa
