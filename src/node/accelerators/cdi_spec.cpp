#include "src/node/accelerators/cdi_spec.hpp"

#include <yaml.h>

#include <algorithm>
#include <cstdint>

namespace hansa {
namespace {

// Nodes are numbered from 1. A node that is missing, or of another type, reads as empty.
class CdiReader {
 public:
  explicit CdiReader(yaml_document_t& document) : document_(document) {}

  CdiSpec read() {
    constexpr int top = 1;
    spec_.kind = text(field(top, "kind"));
    spec_.common = edits_of(top);
    for (const int device : items(top, "devices")) spec_.devices[text(field(device, "name"))] = edits_of(device);
    if (spec_.kind.empty() || spec_.devices.empty()) spec_.problem = "it needs a kind and devices";
    if (work_left_ <= 0) spec_.problem = "its aliases repeat too much";
    return std::move(spec_);
  }

 private:
  const yaml_node_t* node(int number, yaml_node_type_t type) {
    const auto* found = yaml_document_get_node(&document_, number);
    return --work_left_ > 0 && found != nullptr && found->type == type ? found : nullptr;
  }

  std::string text(int number) {
    const auto* found = node(number, YAML_SCALAR_NODE);
    if (found == nullptr) return {};
    work_left_ -= static_cast<std::int64_t>(found->data.scalar.length);
    return reinterpret_cast<const char*>(found->data.scalar.value);
  }

  int field(int mapping, std::string_view name) {
    const auto* found = node(mapping, YAML_MAPPING_NODE);
    if (found == nullptr) return 0;
    const auto& pairs = found->data.mapping.pairs;
    const auto* pair = std::find_if(pairs.start, pairs.top, [&](const auto& each) { return text(each.key) == name; });
    return pair == pairs.top ? 0 : pair->value;
  }

  std::vector<int> items(int mapping, std::string_view name) {
    const auto* found = node(field(mapping, name), YAML_SEQUENCE_NODE);
    if (found == nullptr) return {};
    return {found->data.sequence.items.start, found->data.sequence.items.top};
  }

  void add(Bind each, CdiEdits& edits) {
    const bool has_source = each.kind == Bind::link ? !each.source.empty() : each.source.starts_with('/');
    if (!has_source || !each.path.starts_with('/')) spec_.problem = "a device, mount or link lacks an absolute path";
    if (spec_.problem.empty()) edits.binds.push_back(std::move(each));
  }

  void add_mount(int mount, CdiEdits& edits) {
    if (text(field(mount, "type")) == "tmpfs") return;
    const auto options = items(mount, "options");
    const bool is_read_only = std::any_of(options.begin(), options.end(), [&](int each) { return text(each) == "ro"; });
    add({is_read_only ? Bind::read_only : Bind::writable, text(field(mount, "hostPath")),
         text(field(mount, "containerPath"))},
        edits);
  }

  // Reads the arguments of the hooks "create-symlinks --link TARGET::PATH" and "update-ldcache --folder PATH".
  void add_hook(int hook, CdiEdits& edits) {
    std::string option;
    for (const int argument : items(hook, "args")) {
      const auto word = text(argument);
      if (const auto colons = word.find("::"); option == "--link" && colons != std::string::npos)
        add({Bind::link, word.substr(0, colons), word.substr(colons + 2)}, edits);
      if (option == "--folder") edits.library_folders.push_back(word);
      option = word;
    }
  }

  CdiEdits edits_of(int owner) {
    const int all = field(owner, "containerEdits");
    CdiEdits edits;
    for (const int variable : items(all, "env")) edits.environment.push_back(text(variable));
    for (const int device : items(all, "deviceNodes")) {
      const auto path = text(field(device, "path")), on_host = text(field(device, "hostPath"));
      add({Bind::writable, on_host.empty() ? path : on_host, path}, edits);
    }
    for (const int mount : items(all, "mounts")) add_mount(mount, edits);
    for (const int hook : items(all, "hooks")) add_hook(hook, edits);
    for (const int group : items(all, "additionalGids"))
      edits.groups.push_back(static_cast<gid_t>(std::strtoul(text(group).c_str(), nullptr, 10)));
    return edits;
  }

  yaml_document_t& document_;
  CdiSpec spec_;
  std::int64_t work_left_ = std::int64_t{4} * cdi_bytes_max;  // aliases can repeat a node any number of times
};

// Deep nesting is refused before parsing, because libyaml takes quadratic time for it.
bool nests_deeply(std::string_view text) {
  constexpr int depth_max = 100;
  int depth = 0;
  return std::any_of(text.begin(), text.end(), [&](char c) {
    if (c == ']' || c == '}') depth = std::max(0, depth - 1);
    return (c == '[' || c == '{') && ++depth > depth_max;
  });
}

}  // namespace

void CdiEdits::add(const CdiEdits& more) {
  const auto add_new = [](auto& list, const auto& items) {
    for (const auto& item : items) {
      if (std::ranges::count(list, item) == 0) list.push_back(item);
    }
  };
  add_new(binds, more.binds);
  add_new(environment, more.environment);
  add_new(library_folders, more.library_folders);
  add_new(groups, more.groups);
}

CdiSpec parse_cdi(std::string_view text) {
  if (text.empty()) return {.problem = "it is empty or can't be read"};
  if (text.size() > cdi_bytes_max || nests_deeply(text)) return {.problem = "it has over 1 MiB or 100 levels"};
  yaml_parser_t parser;
  if (yaml_parser_initialize(&parser) == 0) return {.problem = "out of memory"};
  yaml_parser_set_input_string(&parser, reinterpret_cast<const unsigned char*>(text.data()), text.size());
  CdiSpec spec;
  if (yaml_document_t document; yaml_parser_load(&parser, &document) != 0) {
    spec = CdiReader(document).read();
    yaml_document_delete(&document);
  } else {
    spec.problem = "line " + std::to_string(parser.problem_mark.line + 1) + ": " +
                   (parser.problem != nullptr ? parser.problem : "out of memory");
  }
  yaml_parser_delete(&parser);
  return spec;
}

}  // namespace hansa
