// What sites see of centres: the sites that pass jobs from one federation to another, and hide each side from the
// other. Contract: docs/contributors/protocol/11-centres.md.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/crypto.hpp"
#include "hansa/types/fields.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

inline constexpr const char* centre_label = "hansa:centre";  // the site's pools are sums of the sites behind it
inline constexpr const char* through_centres_label = "hansa:through-centres";  // its release can deal with centres

// The most centres between an origin and a host.
inline constexpr std::uint32_t centres_in_a_row_max = 6;

inline bool has_centre_label(const std::vector<std::string>& labels) {
  return std::ranges::contains(labels, std::string_view(centre_label));
}

// Stands for a centre in the way of a call or a pool. Only sites that know the centre's key can tell whose mark it is.
using CentreMark = std::uint64_t;

// Where the machines of a centre's pool are.
struct PoolBehind {
  std::string region;
  std::vector<CentreMark> centres;  // between them and the reader of the record; empty for an ordinary pool
  Duration round_trip{0};           // from the centre to them

  bool exists() const { return !centres.empty(); }

  HANSA_FIELDS(region, centres, round_trip)
  bool operator==(const PoolBehind&) const = default;
};

// A centre calls its pools "REGION:KIND", such as "cn/west/gansu:nvidia-a100x8".
inline std::string region_of_summed_pool(const std::string& pool) {
  return pool.substr(0, pool.rfind(':'));
}

// What a host knows of the origin of a job that came through a centre.
struct JobRoute {
  std::string owner;      // a pseudonym of the origin, by which hosts keep caches, limits and shares apart
  std::string region;     // of the origin
  std::string passage{};  // in an award: the centre's record of the run, sealed. The host returns it after a restore

  bool exists() const { return !owner.empty(); }

  HANSA_FIELDS(owner, region, passage)
  bool operator==(const JobRoute&) const = default;
};

// The name under which a host keeps an origin's files apart from those of other origins. No site can have that of an
// origin behind a centre, since it holds a dot.
inline SiteName name_of_owner(const SiteName& origin, const std::string& owner) {
  return owner.empty() ? origin : SiteName{origin.value + '.' + owner};
}

// The runs that a centre has passed on. `outward` ones left its federation, `inward` ones entered it.
struct PassedRunCounts {
  std::uint64_t outward = 0;
  std::uint64_t inward = 0;
  std::uint64_t outward_open = 0;  // those of them that have not ended
  std::uint64_t inward_open = 0;

  HANSA_FIELDS(outward, inward, outward_open, inward_open)
  bool operator==(const PassedRunCounts&) const = default;
};

// --- Aliases of stores ----------------------------------------------------------------------------------------------
// A job's id holds its origin's store, and a store's id holds a part of the origin's key. So a centre replaces the
// store by an alias, and the job keeps its number. An alias is a secret hash of the store, the beginning of the
// centre's key, and four bytes that mark it as an alias.

namespace store_alias {
inline constexpr std::size_t hash_size = 6;
inline constexpr std::size_t centre_size = 6;
inline constexpr std::array<std::uint8_t, 4> form{0xa1, 0x1a, 0x5c, 0xe2};
}  // namespace store_alias

inline StoreId make_alias(const IdentityKey& centre, const ContentHash& hash_of_store) {
  StoreId alias;
  auto* rest = std::copy_n(hash_of_store.bytes.begin(), store_alias::hash_size, alias.bytes.begin());
  std::ranges::copy(store_alias::form, std::copy_n(centre.bytes.begin(), store_alias::centre_size, rest));
  return alias;
}

inline bool is_alias(const StoreId& store) {
  return std::equal(store_alias::form.begin(), store_alias::form.end(), store.bytes.end() - store_alias::form.size());
}

inline bool is_alias_by(const StoreId& store, const IdentityKey& centre) {
  return is_alias(store) && std::equal(centre.bytes.begin(), centre.bytes.begin() + store_alias::centre_size,
                                       store.bytes.begin() + store_alias::hash_size);
}

// The site in the name of a job. Origins behind one centre use the same numbers, so each gets a name of its own, such
// as "wujiang-3fa9c1".
inline SiteName site_in_job_name(const SiteName& origin, const StoreId& store) {
  constexpr std::size_t centre_name_max = 56;
  if (!is_alias(store)) return origin;
  return {origin.value.substr(0, centre_name_max) + '-' + to_hex(store.bytes.data(), 3)};
}

}  // namespace hansa
