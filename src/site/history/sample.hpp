// The federation's capacity, use and demand at one moment, as one member knows them from gossip.
#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "hansa/types/api.hpp"

namespace hansa::history {

// The site of every series about a region behind a centre. No real site can have this name.
inline constexpr const char* behind_centres = "*";
// The site of every series about the shortages of one of the federation's own regions.
inline constexpr const char* within_a_region = "+";

// Without a model, a series is about the site itself. Without a site, it is about the whole federation.
struct Series {
  std::string site = {}, region = {}, model = {}, currency = {};

  bool is_of_other_region() const { return site == behind_centres; }
  auto operator<=>(const Series&) const = default;
};

// Every figure can be added up over sites. Multiplied by seconds, it can also be added up over time.
struct Figures {
  double seen = 0;           // of a site: 1 while it is alive
  double tells_waiting = 0;  // of a site: 1 while it reports its waiting units
  double units = 0;
  double known_units = 0;  // the units whose use is known
  double used = 0;
  double unavailable = 0;
  double waiting = 0;
  double tflops = 0;
  double used_tflops = 0;
  double list_price = 0;  // the price of all these units for an hour
  double shortage = 0;    // of a model in the federation: 1 while more units are waited for than are idle

  double idle() const { return known_units - used - unavailable; }
  void add(const Figures& other, double factor = 1);
};

// All figures, in the order of the columns of the table `sums` in capacity.db.
inline constexpr std::array all_figures{&Figures::seen,        &Figures::tells_waiting, &Figures::units,
                                        &Figures::known_units, &Figures::used,          &Figures::unavailable,
                                        &Figures::waiting,     &Figures::tflops,        &Figures::used_tflops,
                                        &Figures::list_price,  &Figures::shortage};

using Sample = std::map<Series, Figures>;

Sample sample_of(const SiteList& list);

struct MissingUnits {
  double count = 0;          // those that are waited for, less the idle ones
  bool is_supplied = false;  // false for a model that no site has
};

// The models that are short. A series without a site is about the federation. One `within_a_region` compares what
// waits at the sites of a region with what is idle there. Every level is a region: cn, cn/east and cn/east/suzhou.
std::map<Series, MissingUnits> missing_units(const Sample& sample);

// "cn", "cn/east" and "cn/east/suzhou" for the last one. None for an empty region.
std::vector<std::string> regions_containing(const std::string& region);

}  // namespace hansa::history
