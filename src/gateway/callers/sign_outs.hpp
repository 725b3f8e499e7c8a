// SignOuts: the sessions that were ended before their time, kept in a file until they expire. Any thread.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"
#include "src/gateway/access/page_access.hpp"

namespace hansa::gateway {

class SignOuts {
 public:
  using Listener = std::function<void(const SignOut&)>;

  // Call this first. With an empty path, sign-outs are kept in memory only. The listener is called for each add().
  Status load(std::string path, Listener listener = {});
  // The sign-out is on disk when this returns. If the disk fails, the session still stays ended until the daemon stops.
  Status add(std::string_view session, std::string_view user, WallTime until, WallTime now);
  Status restore(const SignOut& sign_out);
  bool contains(std::string_view session) const;

 private:
  struct Entry {
    std::string user_hash;
    WallTime until;
  };

  Status save() const;

  std::string path_;
  Listener listener_;
  std::mutex writing_;  // separate from mutex_, so that contains() never waits for the disk
  mutable std::mutex mutex_;
  std::map<std::string, Entry> entries_;  // by the session's hash
};

}  // namespace hansa::gateway
