#include "src/platform/templates/catalogue_file.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <filesystem>

#include "hansa/types/utf8.hpp"
#include "messages/allowed.hpp"
#include "messages/config.hpp"
#include "messages/site_files.hpp"
#include "messages/templates.hpp"
#include "src/base/toml/parse_toml.hpp"
#include "src/files/files.hpp"
#include "src/files/glob.hpp"
#include "src/files/images/reference.hpp"
#include "src/site/config/policy_keys.hpp"

namespace hansa::templates {
namespace {

namespace keys = policy_keys;

constexpr std::size_t file_bytes_max = 1u << 20;  // of the catalogue, and of each file that it names
constexpr std::size_t templates_max = 100;
constexpr std::size_t images_max = 100;
constexpr std::size_t fields_max = 16;
constexpr std::size_t files_max = 16;
constexpr std::size_t list_items_max = 256;
constexpr const char* resource_options[] = {
    "gpus",  "gpu",      "pflops", "nodes",   "ntasks",        "cpus",       "mem",         "time",      "arch",
    "pool",  "label",    "region", "sites",   "prefer",        "checkpoint", "port",        "workspace", "idle",
    "serve", "replicas", "health", "retries", "start-timeout", "sticky",     "allow-origin"};

Status check_readable(const std::string& path) {
  std::error_code unknown;
  if (::access(path.c_str(), R_OK) != 0)
    return usage_error({ReasonCode::site_file_not_read, {{"path", path}, {"error", std::strerror(errno)}}});
  return std::filesystem::is_regular_file(path, unknown)
             ? success()
             : usage_error({ReasonCode::template_path_not_file, {{"path", path}}});
}

Result<std::string> read_small_file(const std::string& path) {
  if (auto readable = check_readable(path); !readable) return readable.error();
  if (std::error_code unknown; std::filesystem::file_size(path, unknown) > file_bytes_max)
    return usage_error({ReasonCode::template_file_too_large, {{"path", path}}});
  return staging::read_file(path, file_bytes_max);
}

bool take_scalar(const toml::node& node, std::string& into) {
  const auto number = node.is_number() ? node.value<double>() : std::nullopt;
  into = number ? decimal_text(*number) : node.value_or(std::string());
  return (number || node.is_string()) && into.find('\0') == std::string::npos;
}

keys::Key scalar_key(const char* name, std::optional<std::string>& value) {
  return {name, ReasonCode::allows_scalar,
          [&value](const toml::node& node) { return take_scalar(node, value.emplace()); }};
}

keys::Key list_key(const char* name, std::vector<std::string>& values) {
  return {name, ReasonCode::allows_texts, [&values](const toml::node& node) {
            const auto* list = node.as_array();
            const auto take = [&](const toml::node& item) { return take_scalar(item, values.emplace_back()); };
            return list != nullptr && !list->empty() && list->size() <= list_items_max &&
                   std::all_of(list->begin(), list->end(), take);
          }};
}

keys::Key translated_key(const char* name, Translated& value) {
  return {name,
          {ReasonCode::allows_example,
           {{"kind", ReasonCode::allows_both_languages}, {"example", R"({ en = "Train", zh = "训练" })"}}},
          [&value](const toml::node& node) {
            const auto* both = node.as_table();
            const auto in = [&](const char* language) {
              return both != nullptr ? (*both)[language].value_or(std::string()) : node.value_or(std::string());
            };
            value = {in("en"), in("zh")};
            return !value.en.empty() && !value.zh.empty() && (both == nullptr || both->size() == 2);
          }};
}

keys::Key bound_key(const char* name, double& value) {
  return {name, ReasonCode::allows_bound, [&value](const toml::node& node) {
            value = node.value_or(HUGE_VAL);
            return node.is_number() && std::abs(value) < 1e15;
          }};
}

keys::Key type_key(FieldType& type) {
  return {"type", ReasonCode::allows_field_type, [&type](const toml::node& node) {
            const auto* word =
                std::find(std::begin(field_type_words), std::end(field_type_words), node.value_or(std::string()));
            type = static_cast<FieldType>(word - field_type_words);
            return word != std::end(field_type_words);
          }};
}

keys::Key tables_key(const char* name) {
  return {name, ReasonCode::allows_tables, &toml::node::is_array_of_tables};
}

class CatalogueReader {
 public:
  explicit CatalogueReader(const std::string& path) : path_(path) {}

  Result<CatalogueContent> read(const toml::table& root) const {
    CatalogueContent all;
    auto status = keys::read_keys(root, path_, "the catalogue", {tables_key("template"), tables_key("image")});
    if (status)
      status = read_each(root["template"].as_array(), templates_max, &CatalogueReader::read_template, all.templates);
    if (status) status = read_each(root["image"].as_array(), images_max, &CatalogueReader::read_image, all.images);
    if (!status) return status.error();
    return all;
  }

 private:
  // If `status` is an error, adds the file and line of `key` to it.
  Status at(const toml::table& table, const std::string& key, const Status& status) const {
    if (status) return status;
    return keys::mistake(path_, table.contains(key) ? *table.get(key) : table, concerning(key, status.error()));
  }

  Status require(const toml::table& table, std::initializer_list<const char*> names) const {
    for (const auto* name : names) {
      if (!table.contains(name)) return at(table, name, usage_error(ReasonCode::template_key_missing));
    }
    return success();
  }

  template <class Item, class Read>
  Status read_each(const toml::array* tables, std::size_t most, Read read_one, std::vector<Item>& all) const {
    for (std::size_t i = 0; tables != nullptr && i < tables->size(); ++i) {
      const auto& table = *(*tables)[i].as_table();
      if (i == most) return keys::mistake(path_, table, {ReasonCode::template_tables_limit, {{"most", most}}});
      Item item{};
      if (auto status = (this->*read_one)(table, item); !status) return status;
      if (std::any_of(all.begin(), all.end(), [&](const Item& other) { return other.name == item.name; }))
        return at(table, "name", usage_error({ReasonCode::template_name_twice, {{"name", item.name}}}));
      all.push_back(std::move(item));
    }
    return success();
  }

  Status read_field(const toml::table& table, Field& field) const {
    auto status =
        keys::read_keys(table, path_, "[[template.field]]",
                        {keys::name_key(field.name), type_key(field.type), translated_key("title", field.title),
                         translated_key("help", field.help), scalar_key("default", field.default_value),
                         bound_key("min", field.min), bound_key("max", field.max), list_key("choices", field.choices)});
    if (status) status = require(table, {"name", "type", "title"});
    return status ? check_field(table, field) : status;
  }

  Status check_field(const toml::table& table, const Field& field) const {
    if (!field.is_numeric() && (table.contains("min") || table.contains("max")))
      return at(table, "type", usage_error(ReasonCode::template_bounds_misplaced));
    if (field.min > field.max)
      return at(table, "min", usage_error({ReasonCode::template_min_above_max, {{"max", decimal_text(field.max)}}}));
    if ((field.type == FieldType::choice) == field.choices.empty())
      return at(table, "choices", usage_error(ReasonCode::template_choices_misplaced));
    const auto value = field.default_value ? checked_value(field, *field.default_value) : std::string();
    return value ? success() : at(table, "default", value.error());
  }

  Status read_template(const toml::table& table, Template& made) const {
    std::optional<std::string> image;
    std::vector<std::string> words;
    std::vector<std::string> files;
    auto status = keys::read_keys(
        table, path_, "[[template]]",
        {keys::name_key(made.name), translated_key("title", made.title),
         translated_key("description", made.description), scalar_key("image", image), list_key("command", words),
         list_key("files", files), list_key("outputs", made.form.outputs), tables_key("field"),
         keys::Key{"resources",
                   {ReasonCode::allows_table_example,
                    {{"kind", ReasonCode::allows_table}, {"example", R"({ gpus = 1, time = "2h" })"}}},
                   &toml::node::is_table}});
    if (status) status = require(table, {"name", "title", "command"});
    if (status) status = read_each(table["field"].as_array(), fields_max, &CatalogueReader::read_field, made.fields);
    if (status) status = at(table, "command", take_command(words, made));
    if (status) status = at(table, "files", take_files(files, made));
    if (status) status = at(table, "outputs", settle_outputs(made.form.outputs));
    if (status && image) status = at(table, "image", take_image(*image, made.form.image));
    return status && table.contains("resources") ? read_resources(*table["resources"].as_table(), made.form) : status;
  }

  Status read_image(const toml::table& table, ListedImage& made) const {
    std::optional<std::string> image;
    auto status = keys::read_keys(table, path_, "[[image]]",
                                  {keys::name_key(made.name), translated_key("title", made.title),
                                   scalar_key("image", image), list_key("models", made.models)});
    if (status) status = require(table, {"name", "title", "image"});
    return status && image ? at(table, "image", take_image(*image, made.reference)) : status;
  }

  Status read_resources(const toml::table& table, client::SubmitForm& form) const {
    std::map<std::string, std::optional<std::string>> values;
    std::vector<keys::Key> known;
    for (const auto* name : resource_options) known.push_back(scalar_key(name, values[name]));
    auto status = keys::read_keys(table, path_, "resources", known);
    for (const auto& [name, value] : values) {
      if (status && value && (name != "sticky" || value != "false"))
        status = at(table, "resources", client::apply_submit_option(name, *value, form));
    }
    const auto shape = client::shape_of(form);
    return !status || shape ? status : at(table, "resources", shape.error());
  }

  static Status take_command(const std::vector<std::string>& words, Template& made) {
    auto command = parse_command(words, made.fields);
    if (!command) return command.error();
    made.command = std::move(*command);
    return success();
  }

  static Status settle_outputs(std::vector<std::string>& patterns) {
    if (patterns.empty()) patterns = {"*"};
    for (const auto& pattern : patterns) {
      if (const auto glob = staging::Glob::parse(pattern); !glob) return glob.error();
    }
    return success();
  }

  std::filesystem::path beside_catalogue(const std::string& file) const {
    return std::filesystem::absolute(path_).parent_path() / file;
  }

  Status take_files(const std::vector<std::string>& files, Template& made) const {
    if (files.size() > files_max) return usage_error(ReasonCode::template_files_limit);
    for (const auto& file : files) {
      auto content = read_small_file(beside_catalogue(file));
      if (!content) return content.error();
      const auto name = beside_catalogue(file).filename().string();
      if (!made.files.emplace(name, std::move(*content)).second)
        return usage_error({ReasonCode::template_file_twice, {{"name", name}}});
    }
    return success();
  }

  Status take_image(const std::string& text, std::string& reference) const {
    auto image = images::parse_reference(text);
    if (!image) return image.error();
    if (image->is_archive()) image->path = beside_catalogue(image->path);
    reference = image->is_archive() ? image->source() : text;
    return image->is_archive() ? check_readable(image->path) : success();
  }

  const std::string& path_;
};

}  // namespace

Result<CatalogueContent> parse_templates(std::string_view text, const std::string& path) {
  const auto root = parse_toml(text, path);
  if (!root) return root.error();
  return CatalogueReader(path).read(*root);
}

Result<CatalogueContent> load_templates(const std::string& path) {
  if (path.empty()) return CatalogueContent();
  const auto bytes = read_small_file(path);
  if (!bytes) return usage_error(concerning("platform.templates", bytes.error()));
  const auto text = text_of_file(*bytes);
  if (!is_utf8(text)) return usage_error({ReasonCode::template_file_not_unicode, {{"path", path}}});
  return parse_templates(text, path);
}

}  // namespace hansa::templates
