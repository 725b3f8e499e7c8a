#include "src/node/accelerators/cdi_files.hpp"

#include <fcntl.h>

#include <algorithm>
#include <filesystem>

namespace hansa {
namespace {

CdiEdits with_common(const CdiSpec& spec, const CdiEdits& of_device) {
  auto edits = spec.common;
  edits.add(of_device);
  return edits;
}

bool has_device_of(const Card& card, const CdiEdits& edits) {
  return !card.devices.empty() && std::ranges::count(edits.binds, card.devices.front(), &Bind::source) > 0;
}

}  // namespace

CdiFiles::CdiFiles(const CdiChoice& choice) {
  for (const auto& folder : choice.folders) {
    auto paths = paths_matching("/*.@(json|yaml)", folder);
    std::ranges::sort(paths);
    for (const auto& path : paths) read(path);
  }
  const auto is_of_pool = [&](const CdiSpec& each) {
    const auto is_in_kind = [&](const std::string& word) { return each.kind.contains(word); };
    return choice.kind.empty() ? std::ranges::any_of(choice.words, is_in_kind) : each.kind == choice.kind;
  };
  are_sure_ = !choice.kind.empty() || std::ranges::any_of(specs_, is_of_pool);
  if (are_sure_ || std::ranges::any_of(specs_, [&](const auto& each) { return each.kind != specs_.front().kind; }))
    std::erase_if(specs_, [&](const auto& each) { return !is_of_pool(each); });
}

void CdiFiles::read(const std::string& path) {
  std::error_code error;
  const auto file = std::filesystem::canonical(path, error);
  auto spec = parse_cdi(read_file_at(AT_FDCWD, file.c_str(), cdi_bytes_max + 1).value_or(""));
  if (spec.problem.empty()) return specs_.push_back(std::move(spec));
  broken_ = path + ": " + spec.problem;
}

std::optional<CdiEdits> CdiFiles::for_card(const Card& card, const Cards& all) const {
  for (auto spec = specs_.rbegin(); spec != specs_.rend(); ++spec) {
    for (const auto& device : spec->devices) {
      const auto has_it = [&](const Card& each) { return has_device_of(each, device.second); };
      if (has_it(card) && std::ranges::count_if(all, has_it) == 1) return with_common(*spec, device.second);
    }
  }
  return std::nullopt;
}

std::optional<CdiEdits> CdiFiles::for_number(const std::string& number) const {
  for (const auto& name : {number, std::string("all")}) {
    for (auto spec = specs_.rbegin(); spec != specs_.rend(); ++spec) {
      for (const auto& full : {name, spec->kind.substr(spec->kind.find('/') + 1) + name}) {
        if (spec->devices.contains(full)) return with_common(*spec, spec->devices.at(full));
      }
    }
  }
  return std::nullopt;
}

}  // namespace hansa
