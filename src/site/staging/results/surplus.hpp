// Surplus: when results exceed a limit, chooses the files that stay at the host, and reports them as missing.
//
// At each level of the tree, small folders come home whole, and those that don't fit share the remaining room. So
// `runs/best.pt` comes home even if there are a million pictures in another folder.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "hansa/types/job.hpp"
#include "src/files/manifest_check.hpp"

namespace hansa::staging {

class Surplus {
 public:
  using Entries = std::vector<ManifestEntry>;
  using Cost = std::function<std::uint64_t(const ManifestEntry&)>;

  // A scan of a run's folder keeps at most this many entries beyond the file limit in memory.
  static constexpr std::size_t walked_max = 300'000;

  explicit Surplus(const BundleLimits& limits) : limits_(limits) {}

  // Whether a folder scan should leave this file out. Far beyond the limit, further files of large folders are only
  // counted, so that the scan still reaches the small folders.
  bool skips(const std::string& path);

  // Both remove entries until the rest costs at most `room`. They keep the order, and never remove stdout or stderr.
  void fit(Entries& entries, std::uint64_t room, const Cost& cost, const Reason& why);
  void fit_bytes(Entries& entries, std::uint64_t room, const Reason& why);
  // Applies the limits on count and size. The files in `taken` have used part of them already.
  void fit_limits(Entries& entries, const Manifest& taken = {});

  // Reports the files that were left out: a few one by one, and larger groups by their folder.
  void tell(MissingResults& missing, FolderChanges& changes);

 private:
  struct Group {
    Reason why;
    std::string folder;  // the deepest that holds them all
    std::uint64_t count = 0;
    std::vector<std::string> first;
  };
  void note(const std::string& path, const Reason& why);

  const BundleLimits limits_;
  const Reason too_many_{ReasonCode::too_many_files, {{"most", limits_.entries_max}}};
  std::size_t walked_ = 0;
  std::map<std::string, std::size_t> walked_in_;                      // by folder
  std::map<std::pair<std::string, std::string_view>, Group> groups_;  // by top folder and reason
};

}  // namespace hansa::staging
