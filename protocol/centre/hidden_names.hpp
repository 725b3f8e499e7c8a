// HiddenNames: takes the names of sites out of what a site says to the other side of a centre.
//
// A host writes its own name, and its peers', into reasons and error messages. Its region takes their place.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "protocol/wire/messages.hpp"

namespace hansa {

class HiddenNames {
 public:
  using Names = std::set<std::string, std::less<>>;

  // `names` must outlive this object.
  HiddenNames(const Names& names, std::string region);

  // A name counts also between hyphens, as in the job "taihu-17" or the machine "taihu-gpu3".
  std::string text(std::string_view text) const;
  Reason reason(Reason reason) const;
  StatedReason stated(const StatedReason& stated) const;
  Outcome outcome(Outcome outcome) const;

 private:
  std::size_t length_of_name_at(std::string_view text) const;

  const Names& names_;
  std::string region_;
};

}  // namespace hansa
