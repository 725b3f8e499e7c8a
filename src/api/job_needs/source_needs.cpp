// Reads programs in Python, R, Julia and similar languages: the texts in quotes, and the modules that Python imports.
#include <algorithm>
#include <utility>

#include "hansa/types/mount_path.hpp"
#include "src/api/job_needs/need_collector.hpp"
#include "src/api/job_needs/python_environment.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

struct QuotedText {
  std::string text;
  bool is_appended = false;  // the literal follows a + operator
  bool may_be_path = true;
  bool goes_on = false;  // the literal continues the path before it, after a / or as an argument of join()
};

struct SourceLine {
  std::string code;  // the line without comments, and with "" in place of each string literal
  std::vector<QuotedText> texts;
};

bool has_any_of(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [&](auto part) { return text.find(part) != text.npos; });
}

std::size_t count_of(std::string_view part, std::string_view text) {
  std::size_t count = 0;
  for (auto at = text.find(part); at != text.npos; at = text.find(part, at + part.size())) ++count;
  return count;
}

// Whether `code` ends by opening a call whose argument is a message, a pattern or a separator, and so is no path.
bool ends_with_call_for_text(std::string_view code) {
  constexpr std::string_view calls[] = {"print(", "Error(", "info(",       "warn(",   "warning(",  "route(",
                                        "split(", "swith(", "re.compile(", "re.sub(", "re.match(", "re.search("};
  return std::ranges::any_of(calls, [&](auto call) { return code.ends_with(call); });
}

bool continues_path(std::string_view code) {
  if (!code.ends_with(',')) return code.ends_with('/') || code.ends_with("joinpath(");
  for (int depth = 0; !code.empty() && depth >= 0; code.remove_suffix(1))
    depth += code.back() == ')' ? 1 : code.back() == '(' ? -1 : 0;
  return code.ends_with("join") || code.ends_with("Path") || code.ends_with("path");
}

void take_quoted_text(std::string_view& rest, SourceLine& line) {
  const std::string triple(3, rest.front());
  const auto quote = rest.starts_with(triple) ? triple : triple.substr(2);
  auto end = quote.size();
  while (end < rest.size() && !rest.substr(end).starts_with(quote) && (quote == triple || rest[end] != '\n'))
    end += rest[end] == '\\' ? 2 : 1;
  const auto before = line.code.find_last_not_of(" \tfr");
  const bool is_documentation = (quote == triple && before == line.code.npos) || line.code.ends_with("help=");
  if (!is_documentation) {
    line.texts.push_back({.text = std::string(rest.substr(quote.size(), end - quote.size())),
                          .is_appended = before != line.code.npos && line.code[before] == '+',
                          .may_be_path = !ends_with_call_for_text(line.code.substr(0, before + 1)),
                          .goes_on = continues_path(line.code.substr(0, before + 1))});
  }
  line.code += "\"\"";
  rest.remove_prefix(std::min(rest.size(), end + quote.size()));
}

// Takes one logical line from `rest`. It continues past a line break that follows an opening bracket or a comma.
SourceLine take_source_line(std::string_view& rest) {
  constexpr std::size_t code_bytes_max = 1'024;
  SourceLine line;
  while (!rest.empty() && line.code.size() < code_bytes_max) {
    const char c = rest.front();
    const auto last = c == '\n' || c == '%' || c == '/' ? line.code.find_last_not_of(" \t\r") : 0;
    if (c == '"' || c == '\'') {
      take_quoted_text(rest, line);
    } else if (c == '#' || (last == rest.npos && (c == '%' || rest.starts_with("//")))) {
      rest.remove_prefix(std::min(rest.size(), rest.find('\n')));
    } else {
      rest.remove_prefix(1);
      if (c == ';' || (c == '\n' && (last == rest.npos || !has_any_of(line.code.substr(last), {"(", "[", ","})))) break;
      line.code += c == '\n' ? ' ' : c;
    }
  }
  return line;
}

PathAccess access_in(const SourceLine& line) {
  if (line.texts.empty()) return PathAccess::read;
  const auto is_mode = [](const QuotedText& quoted) { return is_among(quoted.text, " w wb a ab w+ a+ r+ "); };
  if (has_any_of(line.code, {"open("}) && std::ranges::any_of(line.texts, is_mode)) return PathAccess::written;
  return suggests_output(line.code + (line.texts[0].text.starts_with("--") ? line.texts[0].text : ""))
             ? PathAccess::may_be_written
             : PathAccess::read;
}

// If the line has a call that starts a program, returns where the call's arguments begin; else npos.
std::size_t start_of_command(const std::string& code) {
  for (const auto* call : {"system(", "system2(", "subprocess.", "popen(", "Popen(", "check_call(", "check_output("}) {
    if (const auto at = code.find(call); at != code.npos) return std::min(code.find('(', at), code.size() - 1) + 1;
  }
  return code.find("shell=True") == code.npos ? code.npos : code.find('(') + 1;
}

// Whether the line starts a program whose name is not a string literal, but comes from a variable or a file.
bool computes_command(const SourceLine& line) {
  const auto first = line.code.find_first_not_of(" [(", start_of_command(line.code));
  if (first == line.code.npos || line.code[first] == ')') return false;
  const bool is_text = line.code[first] == '"' || line.code.compare(first + 1, 1, "\"") == 0;
  return !is_text || line.texts.empty() || line.texts.front().text.starts_with('{');
}

class SourceReader {
 public:
  SourceReader(std::string_view text, const TextScope& scope, NeedCollector& found)
      : scope_(scope),
        found_(found),
        knows_own_place_(!scope.file.empty() && has_any_of(text, {"__file__", "__dir", "__DIR__"})),
        starts_programs_(has_any_of(text, {"subprocess"})) {}

  void read(const SourceLine& line) {
    read_imports(split_at_any(line.code, " \t\r,()"));
    if (has_any_of(line.code, {"torch.hub", "model_zoo"})) note_caches_of("torch.hub", scope_, found_);
    if (has_any_of(line.code, {"from_pretrained("})) note_caches_of("huggingface_hub", scope_, found_);
    scope_.access = access_in(line);
    auto base = folder_found_by(line.code);
    if (line.texts.empty() || !line.texts.front().goes_on || is_in_folder(base)) note_folder(std::exchange(base, {}));
    std::vector<std::string> texts;
    auto whole = line.code;
    for (const auto& quoted : line.texts) {
      texts.push_back(meaning_of(quoted, line.code));
      whole.append(" ").append(texts.back());
    }
    keep_possible_commands(line, whole);
    if (texts.empty()) return;
    found_.note_address(whole, scope_);
    if (start_of_command(line.code) != line.code.npos) return note_folder(base), read_commands(texts);
    if (starts_programs_ && has_any_of(line.code, {"= [\"\"", "=[\"\""}))
      note_possible_program(texts.front(), scope_, found_);
    if (texts.size() == 2 && line.code.find("environ[\"\"] = ") != line.code.npos)
      scope_.variables[line.texts[0].text] = texts[1];
    if (!base.empty()) texts.front().insert(0, base + "/");
    join_outer_paths(texts, line);
    read_paths(texts, line);
  }

  // A source file that builds a command at run time may use any of its string literals, or a file that it names.
  void finish() {
    if (computing_lines_.empty()) return;
    found_.computes_commands = true;
    const auto names = split_at_any(computing_lines_, " ()[]{},+%\"");
    const std::set<std::string> used(names.begin(), names.end());
    for (const auto& [name, text] : assigned_) {
      if (used.contains(name)) note_possible_program(text, scope_, found_);
    }
    for (const auto& text : texts_) {
      note_programs_in_text(text, scope_, found_);
      found_.note_file_of_commands(text, scope_);
    }
  }

 private:
  void keep_possible_commands(const SourceLine& line, const std::string& with_texts) {
    if (computes_command(line)) computing_lines_.append(with_texts).push_back(' ');
    if (const auto words = split_at_any(line.code, " \t\r=<-");
        words.size() == 2 && words[1] == "\"\"" && line.texts.size() == 1)
      assigned_.emplace(words[0], line.texts.front().text);
    for (const auto& quoted : line.texts) {
      if (quoted.may_be_path) texts_.insert(quoted.text);
    }
  }

  // Expands a string literal: a variable's name in getenv() and the like becomes its value, and ~ the home folder.
  std::string meaning_of(const QuotedText& quoted, const std::string& code) {
    const auto& text = quoted.text;
    if (!text.empty() && !quoted.goes_on && name_length(text) == text.size() &&
        has_any_of(code, {"environ", "getenv", "ENV"}))
      return expand_word("$" + text, scope_, found_);
    if (text == "~" && !has_any_of(code, {"expand", "Path(", "setwd", "path"})) return {};
    if (const auto brace = text.find('{');
        brace != text.npos && has_any_of(text, {"environ", "getenv", ".home()", "expanduser"})) {
      auto inner = scope_;  // the braces of an f-string hold code
      ++inner.depth;
      read_source(text.substr(brace + 1), inner, found_);
    }
    return (quoted.is_appended && text.starts_with('/') ? "." : "") + expand_word(text, scope_, found_);
  }

  bool is_in_folder(const std::string& word) const {
    return path_is_within(scope_.path_of(word), found_.around().folder);
  }

  void note_folder(const std::string& path) {
    found_.note_path(path, scope_, is_in_folder(path) ? PathUse::written : PathUse::handled);
  }

  // Joins the parts of a path outside the job's folder: join(home, "data") needs only ~/data, not the whole home.
  void join_outer_paths(std::vector<std::string>& texts, const SourceLine& line) const {
    for (std::size_t i = 1; i < texts.size(); ++i) {
      const auto& next = line.texts[i];
      const bool is_next = next.text.starts_with('/') ? next.is_appended : next.goes_on;
      if (is_next && line.texts[i - 1].may_be_path && !is_in_folder(texts[i - 1]))
        texts[i].insert(0, std::exchange(texts[i - 1], {}) + "/");
    }
  }

  void read_paths(const std::vector<std::string>& texts, const SourceLine& line) {
    const auto& code = line.code;
    std::string up;  // collects the steps up in a call such as join(here, "..", "..")
    for (const auto& text : texts) {
      if (!line.texts[&text - texts.data()].may_be_path) continue;
      const bool is_prose = text.find(' ') != text.npos && scope_.resolve(text) != text && !text.starts_with("../");
      const bool goes_up = !up.empty() || text.starts_with("..") || text.starts_with("./..");
      const bool is_beside_file = goes_up && knows_own_place_ && !has_any_of(code, {"open(\""});
      const auto path = is_beside_file ? own_folder().append("/").append(up).append(text) : up + text;
      read_words(path, scope_, is_prose ? PathUse::mentioned : PathUse::read, found_);
      if (is_beside_file && !has_any_of(code, {"join", "__", "/", "+"}))
        found_.note_path(text, scope_, PathUse::mentioned);
      up = text == ".." ? up + "../" : "";
    }
    if (code.find("chdir(\"\")") != code.npos || code.find("setwd(\"\")") != code.npos)
      scope_.folder = plain_path(scope_.resolve(texts.front())).substr(0, 4'096);
    if (code.find("sys.path") != code.npos) scope_.variables["PYTHONPATH"] += ":" + texts.back();
  }

  void read_commands(const std::vector<std::string>& texts) {
    auto child = scope_;
    ++child.depth;
    if (texts.size() > 1) read_command(texts, child, found_);
    read_shell(texts.front(), child, found_);
  }

  // The folder that the code finds without a string literal, as with Path.home() or __file__; else "".
  std::string folder_found_by(const std::string& code) const {
    if (has_any_of(code, {".home()", "homedir()", "Dir.home", "ENV{HOME}", "env.HOME"})) return scope_.variable("HOME");
    const bool of_file = code.find("__file__") != code.npos && knows_own_place_;
    if (!of_file && !has_any_of(code, {"cwd()", "pardir"})) return {};
    auto steps = count_of(".parent", code) + count_of("dirname(", code) + count_of("pardir", code);
    for (std::size_t more = 1; more < 10; ++more) steps += more * count_of("parents[" + std::to_string(more), code);
    auto path = of_file ? from_folder + scope_.file : scope_.folder;
    for (steps /= std::max<std::size_t>(1, count_of("__file__", code)); steps > 0; --steps) path += "/..";
    return path;
  }

  void read_imports(const std::vector<std::string>& words) {
    if (words.size() < 2 || !is_among(words[0], " import from ")) return;
    const auto package = words[0] == "import" ? "" : words[1] + (words[1].ends_with('.') ? "" : ".");
    for (std::size_t i = package.empty() ? 1 : 3; i < words.size(); ++i) {
      if (words[i] != "as" && words[i - 1] != "as") read_python_module(package + words[i], scope_, found_);
    }
  }

  std::string own_folder() const { return from_folder + staging::parent_of(scope_.file); }

  TextScope scope_;
  NeedCollector& found_;
  bool knows_own_place_;
  bool starts_programs_;
  std::string computing_lines_;
  std::set<std::string> texts_;
  std::set<std::pair<std::string, std::string>> assigned_;  // variable names, each with a literal assigned to it
};

// The folders in which Python looks for an import before it looks into its own installation.
std::vector<std::string> module_folders(std::size_t dots, const TextScope& scope, const NeedCollector& found) {
  auto own = scope.file.empty() ? scope.folder : from_folder + staging::parent_of(scope.file);
  for (auto up = dots; up > 1; --up) own += "/..";
  if (dots > 0) return {own};
  std::vector folders{own, scope.folder, scope.folder + "/src"};
  std::ranges::move(split_at_any(scope.variable("PYTHONPATH"), ":"), std::back_inserter(folders));
  if (found.user_packages && !found.user_packages->empty()) folders.push_back(*found.user_packages);
  if (!found.user_packages && scope.variable("VIRTUAL_ENV").empty() && scope.variable("PYTHONNOUSERSITE").empty())
    std::ranges::move(package_folders(without_marks(scope.variable("HOME")) + "/.local"), std::back_inserter(folders));
  return folders;
}

}  // namespace

void read_source(std::string_view text, const TextScope& scope, NeedCollector& found) {
  if (scope.depth > text_depth_max) return;
  SourceReader reader(text, scope, found);
  while (!text.empty() && found.spend(1)) reader.read(take_source_line(text));
  reader.finish();
}

void read_python_module(const std::string& name, const TextScope& scope, NeedCollector& found) {
  if (name.empty() || !found.spend(name.size() * name.size() + scope.variable("PYTHONPATH").size())) return;
  const auto folders = module_folders(std::min(name.size(), name.find_first_not_of('.')), scope, found);
  std::string path;
  for (const auto& part : split_at_any(name, ".")) {
    path += part;
    bool is_own = false;
    for (const auto* ending : {".py", "/__init__.py", "/__main__.py"}) {
      const auto file = scope.search(folders, path + ending);
      is_own = is_own || file.starts_with(from_folder);
      read_named_file(found.note_software(file, part, scope), scope, found);
    }
    if (!is_own || !is_among(part, " datasets evaluate ")) note_caches_of(name.substr(0, path.size()), scope, found);
    path += '/';
  }
}

}  // namespace hansa::client
