// The setting region_titles.
#include "messages/history.hpp"
#include "src/site/config/setting.hpp"

namespace hansa {
namespace {

// A title is one text for both languages, or a table with exactly these two.
bool read_region_titles(const toml::node& node, SiteConfig& config) {
  constexpr std::size_t regions_max = 1'000;
  if (!node.is_table() || node.as_table()->size() > regions_max) return false;
  for (const auto& [region, title] : *node.as_table()) {
    const auto* both = title.as_table();
    if (!is_region(region.str()) || (both != nullptr && both->size() != 2)) return false;
    for (const auto* language : {"en", "zh"}) {
      auto text = both != nullptr ? (*both)[language].value_or(std::string()) : title.value_or(std::string());
      if (text.empty() || !is_title(text)) return false;
      config.region_titles[std::string(region.str())][language] = std::move(text);
    }
  }
  return true;
}

std::string write_region_titles(const SiteConfig& config) {
  std::string items;
  for (const auto& [region, title] : config.region_titles) {
    items += (items.empty() ? " " : ", ") + toml_text(region) + " = { en = " + toml_text(title.at("en")) +
             ", zh = " + toml_text(title.at("zh")) + " }";
  }
  return "{" + items + (items.empty() ? "}" : " }");
}

}  // namespace

Setting region_titles_setting() {
  return {.table = "",
          .key = "region_titles",
          .allowed = {ReasonCode::allows_example,
                      {{"kind", ReasonCode::allows_region_titles},
                       {"example", R"({ "cn/east/suzhou" = { en = "Suzhou", zh = "苏州" } })"}}},
          .meaning = "What this site's web page and capacity reports call regions.",
          .read = read_region_titles,
          .write = write_region_titles};
}

}  // namespace hansa
