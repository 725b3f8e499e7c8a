// MissLayer: lets the wrapper see which files its job looks for in vain (src/base/os/miss_list.hpp).
//
// A miss layer is an empty FUSE file system, mounted as the lowest layer of an overlay. Only a look-up that every
// higher layer has failed reaches it. One process serves all of a run's miss layers and appends to the list. That
// process is outside the guest's namespaces and cgroups, so the guest can't signal it.
// docs/contributors/internals/miss-layer.md has the whole design.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <memory>
#include <string>

#include "src/node/shim/misses/watched_tree.hpp"

namespace hansa {

class MissLayer {
 public:
  explicit MissLayer(const RunSpec& spec) : spec_(spec) {}
  MissLayer(const MissLayer&) = delete;
  MissLayer& operator=(const MissLayer&) = delete;
  ~MissLayer() { end(); }

  // Starts the server if the spec asks for a list. Returns an empty reason on success.
  Reason start(int control_folder);
  bool exists() const { return server_ > 0; }
  // The server is a child of the wrapper, but wait() does not report it.
  pid_t server() const { return server_; }
  // This descriptor becomes readable when the server has died. It is -1 without a server.
  int death_notice() const { return line_.get(); }

  // Mounts a miss layer at `point`, to lie beneath these layers. The wrapper and the job's process may both call it, as
  // root or in a user namespace. Returns false with errno set.
  bool mount(const HigherLayers& layers, const std::string& point) const;
  // Call it in the job's process when the wrapper's own probes of the new root are over.
  void count_from_now() const;

  // Call it when the job is dead. Returns whether the list has all of the job's misses.
  bool finish() const;
  // Ends the server. Look-ups through the overlays fail from then on.
  void end();

 private:
  const RunSpec& spec_;
  pid_t server_ = 0;
  Fd line_;
  Fd device_;                                   // /dev/fuse as a path, because the job's view hides it
  std::shared_ptr<std::atomic<pid_t>> leader_;  // its number in the job's PID namespace; 0 until the job starts
};

// `device` is an open /dev/fuse. Returns false with errno set.
bool mount_fuse(const Fd& device, const std::string& point);

// The reason for the end of a run whose list can't be whole.
inline Reason why_misses_are_lost(const RunSpec& spec) {
  return {ReasonCode::misses_not_checked, {{"site", spec.variable("HANSA_SITE")}}};
}

}  // namespace hansa
