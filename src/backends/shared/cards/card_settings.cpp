#include "src/backends/shared/cards/card_settings.hpp"

#include <algorithm>

#include "src/backends/shared/mount_settings.hpp"
#include "src/node/accelerators/vendors.hpp"

namespace hansa {

std::vector<BackendKey> card_keys() {
  return {{"backend", "skip_busy_accelerators",
           "Don't give jobs an accelerator that is in MIG mode, or one on which a process outside Hansa uses more than "
           "a fifth of the memory. It is off if this key is left out.",
           BackendKey::Switch{&CardSettings::skips_busy}}};
}

RunCards run_cards_in(const Pool& pool, const BackendSettings& settings) {
  const auto& vendor = vendor_of(pool.model);
  const auto& mounts = settings.own.of<MountSettings>();
  RunCards cards{.vendor = std::string(vendor.name),
                 .pool = pool.name,
                 .cdi = {.folders = mounts.cdi_folders},
                 .cuda = settings.cuda,
                 .are_checked = true,
                 .must_be_unused = settings.own.of<CardSettings>().skips_busy};
  for (const auto& kind : values_for_pool(mounts.cdi_kinds, name_in_list(mounts.cdi_kinds, pool)))
    cards.cdi.kind = kind;
  for (const auto word : vendor.words) {
    if (!word.empty()) cards.cdi.words.emplace_back(word);
  }
  return cards;
}

void announce_cuda(const BackendSettings& settings, std::vector<Pool>& pools, std::vector<std::string>& labels) {
  CardFacts weakest;
  for (auto& pool : pools) {
    if (!pool.has_accelerators() || vendor_of(pool.model).interface != CardInterface::nvidia) continue;
    if (settings.cuda > 0) pool.card.cuda = settings.cuda;
    add_card(pool.card, weakest);
  }
  if (settings.cuda > 0 || weakest.cuda == 0) return;
  std::erase_if(labels, [](const std::string& label) { return label.starts_with("cuda="); });
  labels.push_back("cuda=" + cuda_version_text(weakest.cuda));
}

void add_card(const CardFacts& card, CardFacts& pool) {
  const auto lower = [](auto figure, auto& least) {
    least = least == 0 || (figure > 0 && figure < least) ? figure : least;
  };
  lower(card.memory_mib, pool.memory_mib);
  lower(card.cuda, pool.cuda);
}

}  // namespace hansa
