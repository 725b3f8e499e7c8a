#include "protocol/copies/holders.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <tuple>

namespace hansa {
namespace {

constexpr std::uint64_t fnv_start = 0xcbf29ce484222325;

std::uint64_t fnv(std::uint64_t hash, const std::string& text) {
  for (const auto letter : text) hash = (hash ^ static_cast<unsigned char>(letter)) * 0x100000001b3;
  return hash;
}

// Names that differ in their last letter must not have neighbouring weights.
std::uint64_t mixed(std::uint64_t hash) {
  hash = (hash ^ (hash >> 30)) * 0xbf58476d1ce4e5b9;
  hash = (hash ^ (hash >> 27)) * 0x94d049bb133111eb;
  return hash ^ (hash >> 31);
}

std::uint64_t weight(const SiteName& origin, const SiteName& member) {
  return mixed(fnv(fnv(fnv_start, origin.value) * 31, member.value));
}

// How many parts of a region's path the two share: 2 for "cn/east/suzhou" and "cn/east/wuxi".
std::size_t nearness(std::string_view own, std::string_view other) {
  std::size_t parts = 0;
  for (std::size_t end = 1; end <= own.size(); ++end) {
    if ((end == own.size() || own[end] == '/') && within_region(other, own.substr(0, end))) ++parts;
  }
  return parts;
}

}  // namespace

std::vector<SiteName> rank_holders(const SiteRecord& origin, const std::vector<const SiteRecord*>& members) {
  std::vector<SiteName> named;
  for (const auto& label : origin.labels) {
    if (label.starts_with(holder_label)) named.push_back({label.substr(holder_label.size())});
  }
  std::vector<std::tuple<bool, std::size_t, std::uint64_t, SiteName>> ranks;
  for (const auto* member : members) {
    if (member->site == origin.site) continue;
    ranks.emplace_back(std::ranges::count(named, member->site) > 0, nearness(origin.region, member->region),
                       weight(origin.site, member->site), member->site);
  }
  std::sort(ranks.begin(), ranks.end(), std::greater<>());
  std::vector<SiteName> sites;
  sites.reserve(ranks.size());
  for (auto& rank : ranks) sites.push_back(std::get<SiteName>(std::move(rank)));
  return sites;
}

std::vector<SiteName> likely_holders(const SiteRecord& origin, const std::vector<const SiteRecord*>& members) {
  if (!origin.unlinked) return rank_holders({.site = origin.site}, members);
  auto sites = rank_holders(origin, members);
  std::erase_if(sites, [&](const SiteName& site) { return std::ranges::count(*origin.unlinked, site) > 0; });
  return sites;
}

}  // namespace hansa
