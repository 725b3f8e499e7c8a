// InvariantChecker: what a centre may store and say. Each run is named as its origin names it.
#include <algorithm>

#include "src/simulator/engine/event_text.hpp"
#include "tests/sim/invariant_checker.hpp"

namespace hansa::sim {

void InvariantChecker::passed(const SiteName& centre, const RunKey& run, const Passage& passage) {
  const auto [facts, is_new] = passages_.try_emplace({centre, run}, PassageFacts{.host = passage.host});
  if (facts->second.host != passage.host) broken(centre.value + " passed " + brief(run) + " on to two hosts");
  if (is_new) saw("passages");
  if (passage.is_given_up && passage.state != PassageState::revoked) saw("runs lost behind a centre");
  if (passage.state != PassageState::awarded && !passage.is_given_up) facts->second.was_accepted = true;
}

std::vector<SiteName> InvariantChecker::way_from(const SiteName& site, const RunKey& run) const {
  std::vector way{site};
  for (auto next = passages_.find({site, run}); next != passages_.end(); next = passages_.find({way.back(), run})) {
    if (std::ranges::contains(way, next->second.host)) break;
    way.push_back(next->second.host);
  }
  return way;
}

std::vector<SiteName> InvariantChecker::delegated_way(const RunKey& run, const SiteName& site) const {
  for (auto first = delegated_.lower_bound({run, {}}); first != delegated_.end() && first->first == run; ++first) {
    if (auto way = way_from(first->second, run); std::ranges::contains(way, site)) return way;
  }
  return {};
}

void InvariantChecker::leaves_centre(const SiteName& centre, const Send& send) {
  const auto passage_of = [&](const RunKey& run) {
    const auto found = passages_.find({centre, run});
    return found == passages_.end() ? PassageFacts{} : found->second;
  };
  std::visit(
      [&]<class Said>(const Said& said) {
        if constexpr (std::same_as<Said, Award>) {
          for (const auto& task : said.tasks) {
            if (passage_of(task.run).host != send.to)
              broken("an Award left " + centre.value + " before its passage was durable");
          }
        } else if constexpr (std::same_as<Said, Accepted>) {
          if (!passage_of(said.run).was_accepted)
            broken("Accepted " + brief(said.run) + " left " + centre.value + " before it was durable");
        } else if constexpr (std::same_as<Said, Confirm>) {
          check(centre, send.to, said);
        } else if constexpr (std::same_as<Said, Finished> || std::same_as<Said, Return> ||
                             std::same_as<Said, Revoked> || std::same_as<Said, Refused>) {
          over(centre, said.run, "The end of");
        }
      },
      send.message);
}

}  // namespace hansa::sim
