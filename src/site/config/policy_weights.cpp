#include "src/site/config/policy_weights.hpp"

#include <map>

#include "messages/policy.hpp"

namespace hansa::policy_keys {

// The weight `otherwise` becomes the last rule, wherever it stands in the file, because it matches every name.
static Status read_weights_of(ShareKind kind, const toml::table& table, const std::string& file,
                              const std::string& where, std::vector<WeightRule>& rules) {
  std::optional<double> otherwise;
  for (const auto& [name, node] : in_order_of_file(table)) {
    const auto weight = node->is_number() ? node->value_or(0.0) : 0.0;
    if (!(weight >= weight_min && weight <= weight_max)) {
      Reason why(ReasonCode::weight_invalid, {{"key", name}, {"table", where}});
      if (node->is_table()) why.add(ReasonCode::quote_dotted_name);
      return mistake(file, *node, why);
    }
    if (name == "otherwise") {
      otherwise = weight;
    } else {
      rules.push_back({kind, name, weight});
    }
  }
  if (otherwise) rules.push_back({kind, "*", *otherwise});
  return success();
}

Status read_weights(const toml::table& table, const std::string& file, std::vector<WeightRule>& rules) {
  const std::map<std::string, ShareKind> kinds{
      {"sites", ShareKind::site}, {"budgets", ShareKind::budget}, {"users", ShareKind::user}};
  for (const auto& [name, node] : in_order_of_file(table)) {
    if (!kinds.contains(name) || !node->is_table()) {
      return mistake(file, *node, {ReasonCode::weights_key_unknown, {{"key", name}}});
    }
    auto status = read_weights_of(kinds.at(name), *node->as_table(), file, "[weights." + name + "]", rules);
    if (!status) return status;
  }
  return success();
}

}  // namespace hansa::policy_keys
