// Surplus: which results stay at the host when they pass a limit, and how they are named.
//
// At each level of folders the small ones come whole, and those that don't fit share what is left. So `runs/best.pt`
// comes home beside a million pictures, wherever these lie.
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

  // A walk holds so many entries beyond the limit at most.
  static constexpr std::size_t walked_max = 300'000;

  explicit Surplus(const BundleLimits& limits) : limits_(limits) {}

  // Asked for each file of a walk. Far beyond the limit it only counts the further files of large folders, so that the
  // walk still reaches the small ones.
  bool skips(const std::string& path);

  // These leave entries out until the rest costs at most `room`. The two streams always stay, and so does the order.
  void fit(Entries& entries, std::uint64_t room, const Cost& cost, const Reason& why);
  void fit_bytes(Entries& entries, std::uint64_t room, const Reason& why);
  // Beside those that are `taken` already.
  void fit_limits(Entries& entries, const Manifest& taken = {});

  // Names what stayed: a few files one by one, and more by their folder.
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
