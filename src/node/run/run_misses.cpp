#include "src/node/run/run_misses.hpp"

namespace hansa {

void RunMisses::add_to(FieldText& out) const {
  if (!are_listed) return;
  out.add("misses.listed", are_listed);
  for (const auto& folder : shown) out.add("misses.shown", folder);
  for (const auto& each : copied) {
    out.add("misses.copied", each.source);
    out.add("misses.copied", each.path);
  }
}

RunMisses RunMisses::from(const FieldText& in) {
  RunMisses misses{.are_listed = in.number("misses.listed") != 0, .shown = in.all("misses.shown")};
  const auto fields = in.all("misses.copied");
  for (std::size_t at = 0; at + 1 < fields.size(); at += 2)
    misses.copied.push_back({.source = fields[at], .path = fields[at + 1]});
  return misses;
}

}  // namespace hansa
