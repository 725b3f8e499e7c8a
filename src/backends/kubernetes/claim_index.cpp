#include "src/backends/kubernetes/claim_index.hpp"

#include <map>

#include "src/base/os/replace_file.hpp"
#include "src/files/files.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa::kubernetes {

static FieldText index_entry(const std::string& folder, const std::string& name) {
  return FieldText::parse(read_file_at(open_folder(folder).get(), name.c_str()).value_or("")).value_or(FieldText());
}

bool ClaimIndex::is_whole(const std::string& name) const {
  return index_entry(folder_, name).number("whole") != 0;
}

// If the entry can't be written, as on a full disk, the volume counts as missing from the claim.
void ClaimIndex::note(const ClaimedVolume& volume, bool whole) const {
  FieldText entry;
  entry.add("source", volume.source);
  entry.add("bytes", static_cast<std::int64_t>(volume.bytes));
  entry.add("whole", whole);
  entry.add("used_ms", wall_ms());
  if (!staging::make_folder(folder_) || !replace_file(folder_ + "/" + volume.name, entry.text(), {}))
    forget(volume.name);
}

void ClaimIndex::forget(const std::string& name) const {
  ::unlink((folder_ + "/" + name).c_str());
}

std::vector<ClaimedVolume> ClaimIndex::to_remove(const std::set<std::string>& in_use, std::uint64_t room_bytes) const {
  constexpr std::size_t at_once_max = 256;  // the filler pod gets all names in one environment variable
  std::vector<ClaimedVolume> removed;
  std::multimap<std::int64_t, ClaimedVolume> idle;
  for (const auto& name : staging::names_in(open_folder(folder_).get())) {
    if (in_use.contains(name)) continue;
    const auto entry = index_entry(folder_, name);
    const ClaimedVolume volume{name, std::string(entry.find("source")), std::uint64_t(entry.number("bytes"))};
    const bool is_of_use = entry.number("whole") != 0 && ::access(volume.source.c_str(), F_OK) == 0;
    idle.emplace(is_of_use ? entry.number("used_ms") : 0, volume);
  }
  std::uint64_t freed = 0;
  for (const auto& [used_ms, volume] : idle) {
    if ((used_ms > 0 && freed >= room_bytes) || removed.size() == at_once_max) break;
    removed.push_back(volume);
    freed += volume.bytes;
  }
  return removed;
}

}  // namespace hansa::kubernetes
