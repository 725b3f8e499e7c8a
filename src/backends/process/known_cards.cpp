#include "src/backends/process/known_cards.hpp"

#include <iomanip>
#include <sstream>

#include "src/node/run/run_files.hpp"

namespace hansa {

static constexpr const char* known_cards_file = ".known-cards";

KnownCards read_known_cards(const std::string& folder) {
  KnownCards known;
  std::istringstream lines(read_file_at(open_folder(folder).get(), known_cards_file).value_or(""));
  Card card;
  for (std::string key;
       lines >> std::quoted(key) >> std::quoted(card.id) >> std::quoted(card.bus) >> card.memory_mib;) {
    card.number = static_cast<std::uint32_t>(known[key].size());
    known[key].push_back(card);
  }
  return known;
}

void write_known_cards(const std::string& folder, const KnownCards& known) {
  std::ostringstream lines;
  for (const auto& [key, cards] : known) {
    for (const auto& card : cards)
      lines << std::quoted(key) << ' ' << std::quoted(card.id) << ' ' << std::quoted(card.bus) << ' ' << card.memory_mib
            << '\n';
  }
  write_file_at(open_folder(folder).get(), known_cards_file, lines.str(), 0600);
}

}  // namespace hansa
