// Reading hansad.toml, and saying where it is wrong.
#include <algorithm>
#include <filesystem>
#include <sstream>

#include "hansa/types/utf8.hpp"
#include "messages/centres.hpp"
#include "messages/config.hpp"
#include "messages/site_files.hpp"
#include "src/base/os/file_start.hpp"
#include "src/base/toml/parse_toml.hpp"
#include "src/site/config/advice.hpp"
#include "src/site/config/check.hpp"
#include "src/site/config/disk_limits.hpp"
#include "src/site/config/setting.hpp"
#include "src/site/config/tables.hpp"

namespace hansa {
namespace {

namespace fs = std::filesystem;

class Reader {
 public:
  explicit Reader(std::string path) : path_(std::move(path)) {}

  Result<SiteConfig> read(const toml::table& root) {
    config_ = default_config(fs::path(path_).parent_path().string());
    if (auto status = read_table(root, ""); !status) return status.error();
    if (const auto* centre = root.get("centre"); centre != nullptr && !config_.centre_margin)
      return wrong(centre->source().begin, ReasonCode::centre_needs_margin).error();
    const LeftOut left_out{.bulk_listen = !root.contains("bulk_listen"),
                           .advertise = !root.contains("advertise"),
                           .bulk_advertise = !root.contains("bulk_advertise")};
    if (auto status = complete_and_check(config_, left_out); !status) {
      return usage_error(concerning(path_, status.error()));
    }
    if (config_.limits.follow_disks)
      fit_limits_to(disks_of(config_), config_, [&](std::string_view key) { return bool(root.at_path(key)); });
    return std::move(config_);
  }

 private:
  Status read_table(const toml::table& table, const std::string& name) {
    for (const auto& [key, node] : table) {
      if (auto status = read_node(name, key, node); !status) return status;
    }
    return success();
  }

  Status read_node(const std::string& table, const toml::key& key, const toml::node& node) {
    const auto word = std::string(key.str());
    if (table.empty() && word == "pool") return read_many(node, word, config_.pools, read_pool);
    if (table.empty() && word == "datasets") return read_datasets(node);
    if (table.empty() && word == "peer") return read_many(node, word, config_.peers, read_peer);
    if (table.empty() && is_table(word)) {
      if (!node.is_table()) return wrong(node.source().begin, {ReasonCode::key_must_be_table, {{"key", word}}});
      return read_table(*node.as_table(), word);
    }
    const auto& settings = all_settings();
    const auto known = std::find_if(settings.begin(), settings.end(), [&](const Setting& setting) {
      return setting.table == table && setting.key == word;
    });
    if (known == settings.end() && !place_of_setting(word).empty() && !table.empty())
      return misplaced(key, "[" + table + "]");
    if (known == settings.end()) return unknown(table, key);
    if (known->read(node, config_)) return success();
    return wrong(node.source().begin, {ReasonCode::setting_not_allowed,
                                       {{"key", known->name()}, {"value", shown(node)}, {"allowed", known->allowed}}});
  }

  Status read_datasets(const toml::node& node) {
    if (!node.is_table()) return wrong(node.source().begin, ReasonCode::datasets_must_be_table);
    for (const auto& [key, value] : *node.as_table()) {
      auto dataset = read_dataset(key.str(), value);
      if (const auto* mistake = std::get_if<TableMistake>(&dataset)) {
        if (!place_of_setting(key.str()).empty()) return misplaced(key, "[datasets]");
        return wrong(mistake->at, with_place_in_policy(mistake->why, key.str()));
      }
      config_.datasets.push_back(std::get<DatasetConfig>(std::move(dataset)));
    }
    return success();
  }

  template <class Value>
  Status read_many(const toml::node& node, const std::string& word, std::vector<Value>& values,
                   std::variant<Value, TableMistake> (*read_one)(const toml::table&)) {
    const auto* tables = node.as_array();
    if (tables == nullptr || !tables->is_homogeneous(toml::node_type::table)) {
      return wrong(node.source().begin, {ReasonCode::key_must_be_tables, {{"key", word}}});
    }
    for (const auto& item : *tables) {
      auto value = read_one(*item.as_table());
      if (const auto* mistake = std::get_if<TableMistake>(&value))
        return wrong_in(*item.as_table(), "[[" + word + "]]", *mistake);
      values.push_back(std::get<Value>(std::move(value)));
    }
    return success();
  }

  // A line that is appended to the file lands in its last [[pool]] or [[peer]].
  Status wrong_in(const toml::table& table, const std::string& heading, const TableMistake& mistake) const {
    for (const auto& [key, node] : table) {
      const bool is_also_its_own = key == "name" || key == "transport_key" || key == "identity_key";
      if (node.source().begin != mistake.at || is_also_its_own) continue;
      if (!place_of_setting(key.str()).empty()) return misplaced(key, heading);
      if (key != "price") return wrong(mistake.at, with_place_in_policy(mistake.why, key.str()));  // a pool has one too
    }
    return wrong(mistake.at, mistake.why);
  }

  Status misplaced(const toml::key& key, const std::string& heading) const {
    return wrong(key.source().begin,
                 {ReasonCode::setting_in_wrong_table,
                  {{"key", key.str()}, {"table", heading}, {"right", place_of_setting(key.str())}}});
  }

  static bool is_table(const std::string& word) {
    const auto& settings = all_settings();
    return std::any_of(settings.begin(), settings.end(), [&](const Setting& each) { return each.table == word; });
  }

  Status unknown(const std::string& table, const toml::key& key) {
    std::string known;
    std::string last_table;
    for (const auto& setting : all_settings()) {
      if (setting.table == table) known += (known.empty() ? "" : ", ") + setting.key;
      if (table.empty() && !setting.table.empty() && setting.table != last_table) known += ", [" + setting.table + "]";
      last_table = setting.table;
    }
    if (table.empty()) known += ", [datasets], [[pool]], [[peer]]";
    const auto name = (table.empty() ? "" : table + '.') + std::string(key.str());
    const Reason why(ReasonCode::key_unknown, {{"key", name}, {"known", known}});
    return wrong(key.source().begin, place_of_setting(key.str()).empty() ? with_place_in_policy(why, key.str()) : why);
  }

  static std::string shown(const toml::node& node) {
    if (node.is_table()) return "a table";
    std::ostringstream text;
    node.visit([&](const auto& value) { text << value; });
    auto words = text.str();
    if (words.size() > 80) words = cut_to_bytes(words, 77) + "...";
    return words;
  }

  Status wrong(const toml::source_position& at, const Reason& what) const {
    return usage_error({ReasonCode::in_file_line, {{"path", path_}, {"line", at.line}, {"why", what}}});
  }

  std::string path_;
  SiteConfig config_;
};

}  // namespace

SiteConfig default_config(std::string folder) {
  SiteConfig config;
  config.folder = std::move(folder);
  config.socket = resolve_path(config.folder, "hansa.sock");
  config.state = resolve_path(config.folder, "state");
  config.keys = {.identity = resolve_path(config.folder, "identity.key"),
                 .transport = resolve_path(config.folder, "transport.key")};
  config.api_token = resolve_path(config.folder, "api.token");
  config.tokens = resolve_path(config.folder, "tokens");
  config.audit = resolve_path(config.folder, "audit");
  config.policy = resolve_path(config.folder, "policy.toml");
  return config;
}

Result<SiteConfig> parse_config(std::string_view text, const std::string& path) {
  try {
    const auto root = parse_toml(text, path);
    if (!root) return root.error();
    return Reader(path).read(*root);
  } catch (const std::exception& problem) {
    return internal_error({ReasonCode::site_file_not_read, {{"path", path}, {"error", problem.what()}}});
  }
}

Result<SiteConfig> load_config(const std::string& path) {
  std::error_code error;
  const auto whole = fs::absolute(path, error).lexically_normal().string();
  if (error || !fs::exists(whole, error)) {
    return not_found({ReasonCode::config_missing, {{"path", path}}});
  }
  if (!fs::is_regular_file(whole, error)) return usage_error({ReasonCode::config_not_regular, {{"path", path}}});
  constexpr std::size_t config_bytes_max = 4U << 20U;
  auto bytes = read_file_start(whole, config_bytes_max);
  if (!bytes) return internal_error({ReasonCode::config_forbidden, {{"path", whole}}});
  if (bytes->size() > config_bytes_max) return usage_error({ReasonCode::config_too_large, {{"path", whole}}});
  return parse_config(text_of_file(std::move(*bytes)), whole);
}

}  // namespace hansa
