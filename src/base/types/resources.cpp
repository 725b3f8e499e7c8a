#include "hansa/types/resources.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cmath>
#include <map>

#include "hansa/types/architecture.hpp"
#include "hansa/types/letter_case.hpp"
#include "messages/pools.hpp"
#include "messages/values.hpp"

namespace hansa {
namespace {

// A node of a pool without accelerators is filled core by core, one with them accelerator by accelerator.
std::optional<Shape> spread(const Pool& pool, const ResourceRequest& request) {
  if (pool.tflops_per_unit <= 0 || pool.units_per_node() == 0) return std::nullopt;
  const auto wanted = std::ceil(request.pflops * 1000 / pool.tflops_per_unit - 1e-9);
  if (!(wanted >= 1 && wanted <= static_cast<double>(pool.units()))) return std::nullopt;  // also what is no number
  const auto units = static_cast<std::uint64_t>(wanted);
  const auto nodes = (units + pool.units_per_node() - 1) / pool.units_per_node();
  const auto share = static_cast<std::uint32_t>((units + nodes - 1) / nodes);
  Shape shape{.nodes = static_cast<std::uint32_t>(nodes), .per_node = request.per_node};
  if (pool.has_accelerators()) {
    shape.per_node.accelerators = share;
  } else {
    shape.per_node.cores = std::max(share, request.per_node.cores);
  }
  return shape;
}

std::uint64_t divided_up(std::uint64_t whole, std::uint64_t parts) {
  return (whole + parts - 1) / parts;
}

// What `some` of `all` equal parts take of `whole`.
template <class Number>
Number share_of(Number whole, std::uint64_t some, std::uint64_t all) {
  return static_cast<Number>(divided_up(whole * some, all));
}

// How many of `all` parts, which take `need` together, there is room for.
std::uint64_t parts_within(std::uint64_t have, std::uint64_t need, std::uint64_t all) {
  return need == 0 ? all : std::min(all, have * all / need);
}

// What each of so many nodes has of a job in parts.
NodeResources share_on_each(std::uint32_t nodes, const ResourceRequest& request) {
  const auto& rule = request.spread;
  auto share = request.per_node;
  if (rule.parts == 0) return share;
  const auto asked_parts = divided_up(rule.parts, std::max(1u, request.nodes));
  const auto parts = divided_up(rule.parts, nodes);
  share.cores = share_of(share.cores, parts, asked_parts);
  if (rule.accelerators) share.accelerators = share_of(share.accelerators, parts, asked_parts);
  if (rule.memory) share.memory_mib = share_of(share.memory_mib, parts, asked_parts);
  return share;
}

// A pool may not know its memory. Slurm then says 1 MiB.
std::uint64_t usual_memory(const Pool& pool, const NodeResources& taken, const ResourceRequest& request) {
  if (!request.memory_by_share || pool.per_node.memory_mib <= 1) return 0;
  return std::max(memory_share(pool.per_node, taken), memory_share(request.home_node, taken));
}

Shape with_what_is_whole(Shape shape, const Pool& pool, const ResourceRequest& request) {
  if (shape.per_node.memory_mib == 0) shape.per_node.memory_mib = usual_memory(pool, shape.per_node, request);
  if (request.exclusive) shape.per_node = pool.per_node;
  if (request.whole_memory) shape.per_node.memory_mib = pool.per_node.memory_mib;
  return shape;
}

NodeResources room_for_one_job(const Pool& pool) {
  return NodeResources(pool.per_node) -= pool.sizing.overhead;
}

// Of a shape that is complete otherwise. More memory than its share here is what the job had at home.
Shape with_sizing(Shape shape, const Pool& pool, const ResourceRequest& request) {
  const auto& sizing = pool.sizing;
  if (sizing == JobSizing{}) return shape;
  auto& share = shape.per_node;
  if (request.per_node.memory_mib == 0 && !request.whole_memory && sizing.mib_per_core > 0)
    share.memory_mib =
        sized_memory(sizing, shape, share.memory_mib > memory_share(pool.per_node, share) ? share.memory_mib : 0);
  const auto room = room_for_one_job(pool);
  share.cores = std::min(std::max(share.cores, sizing.least.cores), room.cores);
  share.memory_mib = std::min(std::max(share.memory_mib, sizing.least.memory_mib), room.memory_mib);
  return shape;
}

// The fewest nodes that have room for all parts.
std::optional<Shape> spread_over_nodes(const Pool& pool, const ResourceRequest& request) {
  const auto& rule = request.spread;
  const auto& asked = request.per_node;
  const std::uint64_t fewest = std::max(1u, request.nodes);
  const auto asked_parts = divided_up(rule.parts, fewest);
  auto parts = parts_within(pool.per_node.cores, asked.cores, asked_parts);
  if (rule.accelerators)
    parts = std::min(parts, parts_within(pool.per_node.accelerators, asked.accelerators, asked_parts));
  if (rule.memory) parts = std::min(parts, parts_within(pool.per_node.memory_mib, asked.memory_mib, asked_parts));
  if (parts == 0) return std::nullopt;
  const auto nodes = std::max(fewest, divided_up(rule.parts, parts));
  if (nodes > pool.nodes || (rule.nodes_max > 0 && nodes > rule.nodes_max)) return std::nullopt;
  const auto count = static_cast<std::uint32_t>(nodes);
  return Shape{.nodes = count, .per_node = share_on_each(count, request)};
}

std::size_t place_among_models(const Pool& pool, const ResourceRequest& request) {
  const auto& models = request.models;
  const auto named =
      std::find_if(models.begin(), models.end(), [&](const auto& word) { return names_model(word, pool); });
  return static_cast<std::size_t>(named - models.begin());
}

std::size_t place_among_pools(const Pool& pool, const ResourceRequest& request) {
  const auto named =
      std::find_if(request.pools.begin(), request.pools.end(), [&](const auto& word) { return pool.is_called(word); });
  return static_cast<std::size_t>(named - request.pools.begin());
}

// In whatever case people and sites write it.
bool is_same_word(std::string_view a, std::string_view b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](unsigned char x, unsigned char y) { return std::tolower(x) == std::tolower(y); });
}

// Slurm's names for other accelerators than GPUs, as in --gres=npu:2, with parts of the models that they stand for.
bool is_kind_of(std::string_view word, const Pool& pool) {
  constexpr std::pair<std::string_view, std::string_view> parts[] = {
      {"npu", "npu"}, {"npu", "ascend"}, {"npu", "huawei"},    {"npu", "atlas"}, {"npu", "910"},
      {"npu", "310"}, {"dcu", "dcu"},    {"dcu", "hygon"},     {"dcu", "k100"},  {"dcu", "z100"},
      {"dcu", "bw"},  {"mlu", "mlu"},    {"mlu", "cambricon"}, {"gcu", "gcu"},   {"gcu", "enflame"},
      {"xpu", "xpu"}, {"xpu", "kunlun"}, {"xpu", "p800"},      {"xpu", "intel"}, {"tpu", "tpu"}};
  return std::ranges::any_of(parts, [&](const auto& each) {
    return is_same_word(word, each.first) && in_lower_case(pool.model).find(each.second) != std::string::npos;
  });
}

bool is_model_of(std::string_view word, const Pool& pool) {
  const auto dash = pool.model.find('-');
  return is_same_word(word, pool.model) ||
         (dash != std::string::npos && is_same_word(word, std::string_view(pool.model).substr(dash + 1)));
}

bool wants_accelerators(const ResourceRequest& request) {
  return request.per_node.accelerators > 0 || request.pflops > 0;
}

struct Label {
  std::string_view name;
  std::string_view relation;  // "", "=", ">=", "<=", ">", "<"
  std::string_view version;
};

Label split_label(std::string_view text) {
  const auto at = text.find_first_of("<>=");
  if (at == std::string_view::npos) return {text, "", ""};
  const auto length = at + 1 < text.size() && text[at] != '=' && text[at + 1] == '=' ? 2 : 1;
  return {text.substr(0, at), text.substr(at, length), text.substr(at + length)};
}

// Dotted numbers by number, everything else by letter: 12.10 is above 12.9.
int compare_versions(std::string_view a, std::string_view b) {
  while (!a.empty() || !b.empty()) {
    const auto part = [](std::string_view& text) {
      const auto dot = text.find('.');
      const auto head = text.substr(0, dot);
      text = dot == std::string_view::npos ? std::string_view{} : text.substr(dot + 1);
      return head;
    };
    const auto left = part(a);
    const auto right = part(b);
    std::uint64_t x = 0;
    std::uint64_t y = 0;
    const bool numbers =
        std::from_chars(left.data(), left.data() + left.size(), x).ptr == left.data() + left.size() &&
        std::from_chars(right.data(), right.data() + right.size(), y).ptr == right.data() + right.size();
    const int order = numbers ? (x < y ? -1 : x > y ? 1 : 0) : left.compare(right);
    if (order != 0) return order;
  }
  return 0;
}

bool label_meets(std::string_view have, std::string_view want) {
  const auto site = split_label(have);
  const auto job = split_label(want);
  if (site.name != job.name) return false;
  if (job.relation.empty()) return true;
  if (site.relation != "=") return false;
  const int order = compare_versions(site.version, job.version);
  if (job.relation == "=") return order == 0;
  if (job.relation == ">=") return order >= 0;
  if (job.relation == "<=") return order <= 0;
  if (job.relation == ">") return order > 0;
  return order < 0;
}

// A label of the site that other pools of it have.
bool lacks_a_label(const Pool& pool, const ResourceRequest& request) {
  return !pool.lacks.empty() && std::any_of(request.labels.begin(), request.labels.end(),
                                            [&](const auto& label) { return labels_meet(pool.lacks, {label}); });
}

bool runs_on(const Pool& pool, const std::vector<std::string>& architectures) {
  return architectures.empty() || std::ranges::find(architectures, architecture_of(pool)) != architectures.end();
}

// The variant for CPUs of a job that asks for accelerators elsewhere.
ResourceRequest without_accelerators(ResourceRequest request) {
  request.per_node.accelerators = 0;
  request.per_node.cores = std::max(1u, request.per_node.cores);
  return request;
}

template <class Number>
bool parse_number(const std::string& text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size() && !text.empty();
}

Result<std::map<std::string, std::string>> split_pairs(std::string_view text) {
  std::map<std::string, std::string> pairs;
  while (!text.empty()) {
    const auto comma = text.find(',');
    const auto item = text.substr(0, comma);
    text = comma == std::string_view::npos ? std::string_view{} : text.substr(comma + 1);
    const auto equals = item.find('=');
    if (equals == std::string_view::npos) {
      return usage_error({ReasonCode::pool_pair_invalid, {{"text", item}}});
    }
    pairs[std::string(item.substr(0, equals))] = std::string(item.substr(equals + 1));
  }
  return pairs;
}

}  // namespace

bool names_model(std::string_view word, const Pool& pool) {
  if (word == pool.name) return true;
  if (pool.model.empty()) return is_same_word(word, "none") || is_same_word(word, "cpu");
  if (is_model_of(word, pool) || is_kind_of(word, pool)) return true;
  if (pool.card.memory_mib == 0) return false;
  const auto size = "-" + std::to_string(nominal_gib(pool.card.memory_mib));
  for (const auto& ending : {size + "g", size + "gb"}) {
    const auto stem = word.substr(0, word.size() - std::min(word.size(), ending.size()));
    if (is_same_word(word.substr(stem.size()), ending) && (stem == pool.name || is_model_of(stem, pool))) return true;
  }
  return false;
}

bool has_card_memory(const Pool& pool, const ResourceRequest& request) {
  return !pool.has_accelerators() || nominal_gib(pool.card.memory_mib) * 1'024 >= request.card->memory_mib;
}

bool has_driver_for(const Pool& pool, const ResourceRequest& request) {
  const auto* variant = variant_for(pool, request);
  const auto& needs = request.card->cuda;
  auto need = std::ranges::find(needs, variant != nullptr ? variant->model : "", &CudaNeed::model);
  if (need == needs.end()) need = std::ranges::find(needs, "", &CudaNeed::model);
  return need == needs.end() || !wants_accelerators(request) ||
         driver_serves(pool.card.cuda, *need, takes_compat(pool.model));
}

std::size_t preference_of(const Pool& pool, const ResourceRequest& request) {
  return place_among_models(pool, request) + place_among_pools(pool, request);
}

const Variant* variant_for(const Pool& pool, const ResourceRequest& request) {
  for (const auto& variant : request.variants) {
    if (names_model(variant.model, pool) && runs_on(pool, variant.architectures)) return &variant;
  }
  return nullptr;
}

static std::optional<Shape> shape_without_limits(const Pool& pool, const ResourceRequest& request) {
  if (!runs_on(pool, request.architectures)) return std::nullopt;
  if (!request.variants.empty()) {
    if (variant_for(pool, request) == nullptr) return std::nullopt;
    if (!pool.has_accelerators() && request.per_node.accelerators > 0)
      return shape_without_limits(pool, without_accelerators(request));
  }
  const bool model_named = place_among_models(pool, request) < request.models.size();
  if (!request.models.empty() && !model_named) return std::nullopt;
  const bool named = model_named || place_among_pools(pool, request) < request.pools.size();
  if (!named && wants_accelerators(request) != pool.has_accelerators()) return std::nullopt;
  std::optional<Shape> shape = Shape{.nodes = std::max(1u, request.nodes), .per_node = request.per_node};
  if (request.pflops > 0) {
    shape = spread(pool, request);
  } else if (request.spread.parts > 0 && !pool.per_node.covers(request.per_node)) {
    shape = spread_over_nodes(pool, request);
  }
  if (!shape || shape->nodes > pool.nodes || !room_for_one_job(pool).covers(shape->per_node)) return std::nullopt;
  if (lacks_a_label(pool, request) || !has_card_memory(pool, request) || !has_driver_for(pool, request))
    return std::nullopt;
  const auto whole = with_what_is_whole(*shape, pool, request);
  return pool.per_node.covers(whole.per_node) ? std::optional(with_sizing(whole, pool, request)) : std::nullopt;
}

static bool is_too_long_for(const Pool& pool, const ResourceRequest& request) {
  return pool.time_limit_max > Duration{0} && request.time_limit > pool.time_limit_max;
}

static bool is_too_wide_for(const Pool& pool, const Shape& shape) {
  return pool.nodes_max > 0 && shape.nodes > pool.nodes_max;
}

std::optional<Shape> shape_in(const Pool& pool, const ResourceRequest& request) {
  if (is_too_long_for(pool, request)) return std::nullopt;
  const auto shape = shape_without_limits(pool, request);
  return shape && is_too_wide_for(pool, *shape) ? std::nullopt : shape;
}

Reason limit_passed_in(const Pool& pool, const ResourceRequest& request) {
  const auto shape = pool.has_job_limits() ? shape_without_limits(pool, request) : std::nullopt;
  if (!shape) return {};
  if (is_too_long_for(pool, request)) {
    return {ReasonCode::above_pool_time,
            {{"pool", pool.name}, {"most_s", pool.time_limit_max}, {"asked_s", request.time_limit}}};
  }
  if (!is_too_wide_for(pool, *shape)) return {};
  return {ReasonCode::above_pool_nodes, {{"pool", pool.name}, {"most", pool.nodes_max}, {"asked", shape->nodes}}};
}

std::uint64_t memory_share(const NodeResources& node, const NodeResources& taken) {
  return std::max(node.cores == 0 ? 0 : parts_within(taken.cores, node.cores, node.memory_mib),
                  node.accelerators == 0 ? 0 : parts_within(taken.accelerators, node.accelerators, node.memory_mib));
}

std::uint64_t sized_memory(const JobSizing& sizing, const Shape& shape, std::uint64_t wished_mib) {
  const auto share =
      std::max(sizing.mib_per_core * shape.per_node.cores, sizing.mib_per_accelerator * shape.per_node.accelerators);
  const auto wanted = std::max(wished_mib, share - std::min(share / 2, sizing.overhead.memory_mib));
  const auto of_quota = sizing.quota_mib == 0 ? UINT64_MAX : sizing.quota_mib / std::max(1u, shape.nodes);
  return std::min({wanted, sizing.node_mib_max, of_quota - std::min(of_quota, sizing.quota_overhead_mib)});
}

double share_of_pool(const Pool& pool, const Shape& shape) {
  const auto times = [](std::uint64_t have, std::uint64_t need) { return need == 0 ? UINT32_MAX : have / need; };
  const auto& [accelerators, cores, memory_mib] = pool.per_node;
  const auto on_node = std::min({times(accelerators, shape.per_node.accelerators), times(cores, shape.per_node.cores),
                                 times(memory_mib, shape.per_node.memory_mib)});
  const auto at_once = on_node * pool.nodes / std::max(1u, shape.nodes);
  return 1 / static_cast<double>(std::max<std::uint64_t>(1, at_once));
}

std::uint32_t nodes_wanted(const ResourceRequest& request) {
  const auto& rule = request.spread;
  if (!rule.grows || request.pflops > 0) return 0;
  return rule.parts > 0 ? std::min(rule.parts, rule.nodes_max) : rule.nodes_max;
}

Shape shape_over(std::uint32_t nodes, const Pool& pool, const ResourceRequest& request) {
  const Shape even{.nodes = nodes, .per_node = share_on_each(nodes, request)};
  return with_sizing(with_what_is_whole(even, pool, request), pool, request);
}

std::vector<std::string> home_pools(const std::vector<Pool>& pools, const ResourceRequest& request) {
  std::vector<std::string> names;
  if (!request.home_pools_only) return names;
  for (const auto& pool : pools) {
    if (place_among_pools(pool, request) < request.pools.size()) names.push_back(pool.name);
  }
  return names;
}

bool labels_meet(const std::vector<std::string>& site, const std::vector<std::string>& wanted) {
  return std::all_of(wanted.begin(), wanted.end(), [&](const auto& want) {
    return std::any_of(site.begin(), site.end(), [&](const auto& have) { return label_meets(have, want); });
  });
}

Result<Pool> parse_pool(std::string_view text) {
  auto pairs = split_pairs(text);
  if (!pairs) return pairs.error();
  Pool pool;
  std::uint64_t memory_gb = 0;
  for (const auto& [key, value] : *pairs) {
    bool good = true;
    if (key == "name") {
      pool.name = value;
    } else if (key == "model") {
      pool.model = value == "none" ? "" : value;
    } else if (key == "architecture") {
      pool.architecture = architecture_named(value);
      good = !pool.architecture.empty();
    } else if (key == "nodes") {
      good = parse_number(value, pool.nodes);
    } else if (key == "accelerators") {
      good = parse_number(value, pool.per_node.accelerators);
    } else if (key == "cpus") {
      good = parse_number(value, pool.per_node.cores);
    } else if (key == "memory_gb") {
      good = parse_number(value, memory_gb) && memory_gb < (1u << 24);
    } else if (key == "gpu_memory_gb") {
      good = parse_number(value, pool.card.memory_mib) && pool.card.memory_mib < (1u << 20);
      pool.card.memory_mib *= 1024;
    } else if (key == "tflops") {
      good = parse_number(value, pool.tflops_per_unit) && pool.tflops_per_unit >= 0;
    } else if (key == "price") {
      good = parse_number(value, pool.price_per_unit_hour) && pool.price_per_unit_hour >= 0;
      pool.is_free = pool.price_per_unit_hour == 0;
    } else if (key == "watts") {
      good = parse_number(value, pool.watts_per_unit) && pool.watts_per_unit >= 0 && pool.watts_per_unit <= 1e6;
    } else {
      return usage_error({ReasonCode::pool_key_unknown, {{"key", key}}});
    }
    if (!good) return usage_error({ReasonCode::pool_value_invalid, {{"text", value}, {"key", key}}});
  }
  pool.per_node.memory_mib = memory_gb * 1024;
  if (pool.name.empty()) return usage_error(ReasonCode::pool_name_missing);
  if (pool.nodes == 0) return usage_error({ReasonCode::pool_without_nodes, {{"pool", pool.name}}});
  if (pool.per_node.cores == 0) return usage_error({ReasonCode::pool_without_cpus, {{"pool", pool.name}}});
  if (pool.has_accelerators() && pool.model.empty()) {
    return usage_error({ReasonCode::pool_without_model, {{"pool", pool.name}}});
  }
  return pool;
}

std::string describe(const ResourceRequest& request) {
  std::string text;
  if (request.pflops > 0) {
    auto number = std::to_string(request.pflops);
    number.erase(number.find_last_not_of('0') + 1);
    if (number.ends_with('.')) number.pop_back();
    text = number + " PFLOPS";
  } else if (request.per_node.accelerators > 0) {
    text = std::to_string(request.per_node.accelerators) +
           (request.per_node.accelerators == 1 ? " accelerator" : " accelerators");
  }
  if (!request.models.empty()) {
    std::string models;
    for (const auto& model : request.models) models += (models.empty() ? "" : " or ") + model;
    text += (text.empty() ? "" : " of ") + models;
  }
  if (const auto mib = request.card->memory_mib; mib > 0)
    text += " with " + std::to_string((mib + 1023) / 1024) + " GiB each";
  if (request.per_node.cores > 0) {
    text += (text.empty() ? "" : ", ") + std::to_string(request.per_node.cores) +
            (request.per_node.cores == 1 ? " core" : " cores");
  }
  if (request.per_node.memory_mib > 0) {
    const auto mib = request.per_node.memory_mib;
    text += ", " + (mib % 1024 == 0 ? std::to_string(mib / 1024) + " GiB" : std::to_string(mib) + " MiB");
  }
  if (request.nodes > 1) text += " on each of " + std::to_string(request.nodes) + " nodes";
  if (request.exclusive) text += ", exclusively";
  return text;
}

}  // namespace hansa
