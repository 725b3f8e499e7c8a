// A disk in memory that fails as real ones do, by a seed.
//
// Writes fail or find the disk full, reads come back damaged, syncs fail and lose what was not on disk. A power loss
// leaves what was synced, and of the rest any part. Whether a call fails depends on the seed, the file and how often it
// was called for it, not on the order of threads.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "src/site/staging/store/disk.hpp"

namespace hansa::staging {

// Of a thousand calls. Over after `calls` of any kind, so that every story ends.
struct DiskFaults {
  unsigned write = 0;
  unsigned full = 0;  // of periods of eight writes
  unsigned sync = 0;
  unsigned damage = 0;  // of reads
  std::uint64_t calls = ~0ull;
};

class FaultDisk final : public Disk {
 public:
  explicit FaultDisk(std::uint64_t seed = 1) : seed_(seed) {}

  void set_faults(const DiskFaults& faults);
  // After so many further calls nothing reaches the disk any more: its daemon or its machine has died.
  void die_after(std::uint64_t calls);
  bool is_dead() const;
  // A new daemon on the same machine, or on one that lost its power.
  void restart(bool power_was_lost);

  Status make_folder(const std::string& path) override;
  std::vector<File> files_in(const std::string& folder) override;
  Result<std::string> read(const std::string& path, std::size_t bytes_max) override;
  Status write(const std::string& path, std::string_view bytes) override;
  void remove(const std::string& path) override;
  Status sync(const std::string& path) override;

 private:
  struct Content {
    std::string bytes;
    bool on_disk = false;
  };
  using Node = std::shared_ptr<Content>;

  bool call();
  std::uint64_t roll(std::string_view kind, const std::string& path);
  bool fails(std::string_view kind, const std::string& path, unsigned per_thousand);
  Status sync_file(const std::string& path, Content& content);
  Status sync_folder(const std::string& folder);
  void lose_power();
  Node survivor(const std::string& path);
  void tear(const std::string& path, Content& content);

  const std::uint64_t seed_;
  mutable std::mutex mutex_;
  DiskFaults faults_;
  std::uint64_t calls_ = 0;
  std::uint64_t writes_ = 0;
  std::uint64_t dies_at_ = ~0ull;
  std::map<std::string, std::uint64_t> rolls_;
  std::map<std::string, Node> files_;    // as everybody sees them
  std::map<std::string, Node> on_disk_;  // the names that survive
  std::set<std::string> folders_, folders_on_disk_;
};

}  // namespace hansa::staging
