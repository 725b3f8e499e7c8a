#include "src/node/shim/misses/miss_file_system.hpp"

#define FUSE_USE_VERSION 35
#include <fuse3/fuse_lowlevel.h>

#include <array>
#include <cstdlib>

namespace hansa {

struct MissFileSystem::Requests {
  static constexpr double forever_s = 1e9;

  static MissFileSystem& of(fuse_req_t request) { return *static_cast<MissFileSystem*>(::fuse_req_userdata(request)); }

  static struct stat facts_of(const MissFileSystem& self, fuse_ino_t inode) {
    struct stat facts {};
    facts.st_ino = inode;
    facts.st_mode = S_IFDIR | self.tree_.folder_mode();
    facts.st_nlink = 2;
    facts.st_uid = self.spec_.switch_user ? self.spec_.uid : ::geteuid();
    facts.st_gid = self.spec_.switch_user ? self.spec_.gid : ::getegid();
    facts.st_atime = facts.st_mtime = facts.st_ctime = self.started_;
    return facts;
  }

  static void note(fuse_req_t request, MissKind kind, std::string path) {
    auto& self = of(request);
    if (!self.processes_.has_entered_later(::fuse_req_ctx(request)->pid))
      self.recorder_.note(kind, self.tree_, std::move(path));
  }

  // The kernel sizes its buffer for each listing by this limit. The usual 1 MiB makes a `find` much slower.
  static void agree(void* /*self*/, fuse_conn_info* connection) { connection->max_write = 4096; }

  // An entry with inode 0 means ENOENT, and the kernel caches it. The wrapper's own probes before the job get EACCES
  // instead. That is not cached, so the job's look-up of the same name still arrives here.
  static void look_up(fuse_req_t request, fuse_ino_t parent, const char* name) {
    auto& self = of(request);
    auto path = self.paths_.at(parent) + "/" + name;
    fuse_entry_param entry{.attr_timeout = forever_s, .entry_timeout = forever_s};
    const auto found = self.tree_.entry_at(path);
    if (found == WatchedTree::Entry::folder) {
      const auto [known, is_new] = self.inodes_.try_emplace(path, self.paths_.size());
      if (is_new) self.paths_.push_back(std::move(path));
      entry.ino = known->second;
      entry.attr = facts_of(self, entry.ino);
    } else if (found == WatchedTree::Entry::missing) {
      if (!self.processes_.has_started() && !self.tree_.is_writable()) return void(::fuse_reply_err(request, EACCES));
      note(request, MissKind::sought, std::move(path));
    }
    ::fuse_reply_entry(request, &entry);
  }

  static void get_attributes(fuse_req_t request, fuse_ino_t inode, fuse_file_info* /*file*/) {
    const auto facts = facts_of(of(request), inode);
    ::fuse_reply_attr(request, &facts, forever_s);
  }

  // ENOSYS tells the kernel to open folders without asking, and to cache their listings.
  static void open_listing(fuse_req_t request, fuse_ino_t /*inode*/, fuse_file_info* /*file*/) {
    ::fuse_reply_err(request, ENOSYS);
  }

  static void list(fuse_req_t request, fuse_ino_t inode, std::size_t /*bytes*/, off_t /*at*/,
                   fuse_file_info* /*file*/) {
    auto& self = of(request);
    const auto& path = self.paths_.at(inode);
    if (self.tree_.lacks_entries(path)) note(request, MissKind::listed, path);
    ::fuse_reply_buf(request, nullptr, 0);
  }

  // An overlay asks for a folder's flags when it copies the folder up. Some kernels fail the job's call on ENOSYS.
  static void control(fuse_req_t request, fuse_ino_t /*inode*/, unsigned /*command*/, void* /*argument*/,
                      fuse_file_info* /*file*/, unsigned /*flags*/, const void* /*input*/, std::size_t /*input_bytes*/,
                      std::size_t /*output_bytes*/) {
    ::fuse_reply_err(request, ENOTTY);
  }

  static constexpr fuse_lowlevel_ops all{.init = agree,
                                         .lookup = look_up,
                                         .getattr = get_attributes,
                                         .opendir = open_listing,
                                         .readdir = list,
                                         .ioctl = control};
};

// libfuse takes the path /dev/fd/N for a device that is mounted already. The session then owns that descriptor.
MissFileSystem::MissFileSystem(const RunSpec& spec, HigherLayers layers, Fd device, MissRecorder& recorder,
                               JobProcesses processes)
    : spec_(spec),
      tree_(spec, std::move(layers)),
      recorder_(recorder),
      processes_(std::move(processes)),
      buffer_(std::make_unique<fuse_buf>()) {
  std::string program = "hansa-shim";
  std::array<char*, 2> words{program.data(), nullptr};
  fuse_args arguments{.argc = 1, .argv = words.data(), .allocated = 0};
  session_ = ::fuse_session_new(&arguments, &Requests::all, sizeof Requests::all, this);
  ::fuse_opt_free_args(&arguments);
  if (session_ != nullptr && ::fuse_session_mount(session_, ("/dev/fd/" + std::to_string(device.get())).c_str()) == 0)
    device.release();
}

MissFileSystem::~MissFileSystem() {
  if (session_ != nullptr) ::fuse_session_destroy(session_);
  std::free(buffer_->mem);  // libfuse allocates it with malloc()
}

int MissFileSystem::device() const {
  return session_ == nullptr || ::fuse_session_exited(session_) != 0 ? -1 : ::fuse_session_fd(session_);
}

bool MissFileSystem::serve() {
  const int bytes = ::fuse_session_receive_buf(session_, buffer_.get());
  if (bytes > 0) ::fuse_session_process_buf(session_, buffer_.get());
  return bytes >= 0 || bytes == -EAGAIN || bytes == -EINTR;
}

}  // namespace hansa
