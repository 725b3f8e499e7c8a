#include "src/node/accelerators/survey.hpp"

#include <algorithm>

#include "hansa/types/letter_case.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/base/text/pattern.hpp"
#include "src/node/accelerators/built_in.hpp"
#include "src/node/accelerators/card_reader.hpp"
#include "src/node/accelerators/tool_output.hpp"

namespace hansa {
namespace {

std::vector<std::string> products_by_tool(const AcceleratorVendor& vendor, const CardPlace& place) {
  auto words = entries_of(vendor.naming.command);
  if (!words.empty()) words.front() = find_program(words.front(), place.search_path);
  if (words.empty() || words.front().empty()) return {};
  const auto printed = printed_by(words, std::chrono::seconds(10)).value_or("");
  // Hygon's toolkit also installs a rocm-smi, whose cards must not be counted as AMD's.
  if (vendor.name == "AMD" && !find_matches("haiguang|hygon|[dh]cu\\[", printed, 0).empty()) return {};
  return find_matches(vendor.naming.product, printed, 1);
}

// A card that is known only by its render node is skipped: it may be a processor's integrated graphics.
std::vector<std::string> products_by_driver(const AcceleratorVendor& vendor, const CardPlace& place) {
  std::vector<std::string> products;
  auto cards = find_cards(vendor, place);
  if (vendor.interface == CardInterface::kfd) CardReader(vendor, place).read(cards);  // from files, without a tool
  for (const auto& card : cards) {
    if (vendor.files.pci_vendor == 0 || !card.bus.empty()) products.push_back(card.product);
  }
  return products;
}

// For a product that the table of vendors does not know, the chip's name is built from the words of the product name.
std::string chip_of_product(const std::string& product, const AcceleratorVendor& vendor) {
  auto name = chip_in(product, vendor);
  if (!name.empty()) return name;
  for (const auto& word : find_matches("[a-z0-9]+", in_lower_case(product.substr(0, 40)), 0)) {
    if (word != vendor.words.front() && word + "-" != vendor.naming.model_prefix)
      name += (name.empty() ? "" : "-") + word;
  }
  return name == "n-a" ? "" : name;
}

// A broken card may print an error for its name. Then the driver's files name it, or else another card does.
void replace_errors(std::vector<std::string>& products, const std::vector<std::string>& by_driver) {
  const auto sound = std::ranges::find_if_not(products, is_error_of_tool);
  const auto of_other = sound == products.end() ? "" : *sound;
  for (std::size_t i = 0; i < products.size(); ++i) {
    if (is_error_of_tool(products[i]))
      products[i] = by_driver.size() == products.size() && !by_driver[i].empty() ? by_driver[i] : of_other;
  }
}

// Moves integrated graphics to the positions in `found` that the driver gives them, because jobs get their devices by
// the driver's numbers. The vendor's tool may list integrated graphics at another position, or not at all.
void mark_built_in(const AcceleratorVendor& vendor, const CardPlace& place, std::vector<FoundAccelerator>& found) {
  const auto cards = find_cards(vendor, place);
  std::vector<std::size_t> places;
  bool driver_tells = !cards.empty();
  for (const auto& card : cards) {
    const auto answer = is_built_in(vendor, card, place);
    driver_tells = driver_tells && answer.has_value();
    if (answer.value_or(false)) places.push_back(card.number);
  }
  if (places.empty() && !driver_tells) return;
  const auto named = static_cast<std::size_t>(std::ranges::count(found, true, &FoundAccelerator::is_built_in));
  for (std::size_t i = 0; i < found.size() && named != places.size(); ++i)
    found[i].is_built_in = found.size() == cards.size() && std::ranges::count(places, i) > 0;
  std::erase_if(found, [](const FoundAccelerator& each) { return each.is_built_in; });
  for (const auto at : places)
    found.insert(found.begin() + static_cast<std::ptrdiff_t>(std::min(at, found.size())), {"", "", true});
}

}  // namespace

// The tool leaves out a card that is lost. That card keeps its number, and gets jobs again when it is back.
std::vector<FoundAccelerator> find_accelerators(const AcceleratorVendor& vendor, const CardPlace& place) {
  auto products = products_by_tool(vendor, place);
  auto by_driver = products_by_driver(vendor, place);
  replace_errors(products, by_driver);
  if (products.empty() || (by_driver.size() > products.size() && !by_driver.back().empty())) products = by_driver;
  if (vendor.interface != CardInterface::none && by_driver.size() > products.size())
    products.resize(by_driver.size(), std::string(products.back()));
  std::vector<FoundAccelerator> found;
  for (const auto& product : products) {
    const auto chip = chip_of_product(product, vendor);
    auto model = std::string(vendor.naming.model_prefix) + chip;
    if (model.ends_with('-')) model.pop_back();
    found.push_back({model, chip, names_built_in(vendor, product)});
  }
  mark_built_in(vendor, place, found);
  return found;
}

}  // namespace hansa
