#include "src/api/job_needs/module_file.hpp"

#include <algorithm>
#include <map>

#include "hansa/types/modules.hpp"
#include "src/api/job_needs/need_collector.hpp"
#include "src/api/job_options/shell_words.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t module_value_bytes_max = 4'096;
constexpr std::size_t module_entries_max = 256;

// Reduces a module file in Tcl or Lua to commands with evaluated arguments, and passes each to apply().
class ModuleTextReader {
 public:
  explicit ModuleTextReader(const std::string& name) : name_(name) {}

  void read_tcl(std::string_view text) {
    std::ptrdiff_t open_in_procedure = 0;
    for (const auto& line : split_at_any(text, "\r\n;")) {
      const auto first = line.find_first_not_of(" \t");
      if (first == line.npos || line[first] == '#') continue;
      if (open_in_procedure > 0 || line.compare(first, 5, "proc ") == 0) {
        open_in_procedure += std::ranges::count(line, '{') - std::ranges::count(line, '}');
        continue;
      }
      const auto body = line.compare(first, 2, "if") == 0 ? line.find("} {") : line.npos;
      rest_ = std::string_view(line).substr(body == line.npos ? 0 : body + 3);
      apply(tcl_words(0));
    }
  }

  void read_lua(std::string_view text) {
    for (rest_ = text; !rest_.empty();) {
      const auto before = rest_.size();
      lua_value(0);
      if (rest_.size() == before) take(1);
    }
  }

  ModuleEffects effects;

 private:
  std::string take(std::size_t count) {
    std::string taken(rest_.substr(0, count));
    rest_.remove_prefix(taken.size());
    return taken;
  }

  std::string take_through(std::string_view end) {
    auto taken = take(rest_.find(end));
    take(end.size());
    return taken;
  }

  bool takes(std::string_view mark) { return rest_.starts_with(mark) && !take(mark.size()).empty(); }
  std::string value_of(const std::string& name) const {
    return values_.contains(name) ? values_.at(name) : unknown_text;
  }

  std::vector<std::string> tcl_words(int depth) {
    std::string text;
    while (!rest_.empty() && depth < text_depth_max && text.size() < module_value_bytes_max && !takes("]")) {
      if (takes("[")) {
        text += apply(tcl_words(depth + 1));
      } else if (takes("$env(") || takes("$::env(")) {
        text += value_of(take_through(")"));
      } else if (takes("$")) {
        text += value_of(takes("{") ? take_through("}") : take(name_length(rest_)));
      } else {
        text += take(1);
      }
    }
    return split_at_any(text, " \t\"{}");
  }

  void skip_lua_space() {
    for (take(rest_.find_first_not_of(" \t\r\n")); takes("--"); take(rest_.find_first_not_of(" \t\r\n")))
      take_through(takes("[[") ? "]]" : "\n");
  }

  std::string lua_value(int depth) {
    std::string value;
    do {
      skip_lua_space();
      value += depth < text_depth_max ? lua_term(depth) : unknown_text;
      skip_lua_space();
    } while (value.size() < module_value_bytes_max && takes(".."));
    return value;
  }

  std::string lua_term(int depth) {
    if (rest_.starts_with('"') || rest_.starts_with('\'')) return take_through(take(1));
    if (rest_.starts_with("[[") || rest_.starts_with("[="))
      return take_through("]" + (take(1), take_through("[")) + "]");
    takes("os.");
    std::vector words{take(name_length(rest_))};
    skip_lua_space();
    if (!takes("==") && takes("=")) return apply({"set", words[0], lua_value(depth + 1)});
    if (!takes("(") && !takes("{")) return value_of(words[0]);
    do {
      words.push_back(lua_value(depth + 1));
    } while (words.size() < module_entries_max && takes(","));
    takes(")");
    return apply(words);
  }

  std::string apply(std::vector<std::string> words) {
    if (words.size() > 2 && is_among(words[0], " module file ")) words.erase(words.begin());
    std::erase_if(words, [](const auto& word) { return word.starts_with('-') || word == ":"; });
    if (words.size() < 2) return unknown_text;
    const auto& verb = words[0];
    if (is_among(verb, " load add always_load always-load depends_on depends-on ") ||
        (verb == "prereq" && words.size() == 2)) {
      for (std::size_t i = 1; i < words.size(); ++i) add_module(words[i], effects.modules);
    }
    if (verb == "use") add_paths(words[1], effects.module_paths);
    if (words.size() > 2) set_variable(verb, words[1], words[2]);
    return value_of_call(words).substr(0, module_value_bytes_max);
  }

  std::string value_of_call(const std::vector<std::string>& words) const {
    const auto& verb = words[0];
    const auto& path = verb.starts_with("myModule") ? name_ : words[1];
    if (verb == "myModuleFullName" || (verb == "module-info" && path == "name")) return name_;
    if (is_among(verb, " myModuleName dirname ")) return path.substr(0, path.rfind('/'));
    if (is_among(verb, " myModuleVersion tail ")) return path.substr(path.rfind('/') + 1);
    if (verb == "getenv") return value_of(path);
    if (!is_among(verb, " pathJoin join ")) return unknown_text;
    auto joined = path;
    for (std::size_t i = 2; i < words.size(); ++i) joined.append("/").append(words[i]);
    return joined;
  }

  void set_variable(const std::string& verb, const std::string& name, const std::string& value) {
    if (is_among(verb, " set setenv pushenv ")) values_[name] = value.substr(0, module_value_bytes_max);
    if (is_among(verb, " setenv pushenv ")) add_paths(value, effects.named);
    if (!is_among(verb, " prepend-path append-path prepend_path append_path ")) return;
    add_paths(value, name == "MODULEPATH" ? effects.module_paths : effects.searched);
    if (name == "PATH") add_paths(value, effects.programs);
    if (is_among(name, " PATH LD_LIBRARY_PATH PYTHONPATH ") && value.find(unknown_text) != value.npos)
      effects.is_computed = true;
  }

  static void add_paths(const std::string& list, std::vector<std::string>& paths) {
    for (const auto& path : split_at_any(list, ":")) {
      if (path.starts_with('/') && path.find(unknown_text) == path.npos && paths.size() < module_entries_max)
        paths.push_back(plain_path(path));
    }
  }

  const std::string& name_;
  std::string_view rest_;
  std::map<std::string, std::string> values_;
};

}  // namespace

ModuleEffects read_module_text(std::string_view text, const std::string& name, bool is_lua) {
  ModuleTextReader reader(name);
  is_lua ? reader.read_lua(text) : reader.read_tcl(text);
  return std::move(reader.effects);
}

}  // namespace hansa::client
