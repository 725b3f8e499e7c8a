#include "src/site/backup/peer_copies/dataset_changes.hpp"

#include <sstream>

namespace hansa::sealed {

Change change_by(const DatasetRestriction& restriction) {
  DatasetSites record{.sites = {}, .oldest_version = to_hex(restriction.oldest_version)};
  for (const auto& site : restriction.sites) record.sites += (record.sites.empty() ? "" : " ") + site.value;
  return {Kind::dataset_sites, to_hex(restriction.user) + "/" + restriction.name, 0, record};
}

std::optional<DatasetRestriction> restriction_in(const Change& change) {
  const auto* record = std::get_if<DatasetSites>(&change.record);
  const auto slash = change.id.find('/');
  const auto user = parse_hash(change.id.substr(0, slash));
  if (record == nullptr || !user) return std::nullopt;
  const auto oldest = parse_hash(record->oldest_version);
  DatasetRestriction restriction{*user, change.id.substr(slash + 1), {}, oldest ? *oldest : ContentHash()};
  std::istringstream sites(record->sites);
  for (SiteName site; sites >> site.value;) restriction.sites.push_back(site);
  return restriction;
}

}  // namespace hansa::sealed
