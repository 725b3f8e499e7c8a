#include "src/api/job_options/shell_words.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

namespace hansa::client {
namespace {

class ShellSplitter {
 public:
  explicit ShellSplitter(std::string_view text) : rest_(text) {}

  std::vector<ShellCommand> commands() && {
    while (!rest_.empty()) step();
    end_command();
    return std::move(commands_);
  }

 private:
  std::string_view take(std::size_t count) {
    const auto taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }

  std::string_view take_through(char end) {
    const auto taken = take(rest_.find(end));
    take(1);
    return taken;
  }

  bool is_at(std::string_view marks) const { return !rest_.empty() && marks.find(rest_.front()) != marks.npos; }
  bool is_at_continuation() const { return rest_.starts_with("\\\n") || rest_.starts_with("\\\r\n"); }

  void step() {
    if (is_at_continuation()) {
      take_through('\n');
    } else if (is_at(" \t\r") || (is_at("&12") && rest_.substr(1).starts_with('>'))) {
      take(1);
    } else if (is_at("#")) {
      take(rest_.find('\n'));
    } else if (rest_.starts_with("((")) {
      take(closing_bracket(rest_, 0) + 1);
    } else if (is_at("<>")) {
      redirect();
    } else if (is_at(";&|()\n")) {
      separate(take(rest_.starts_with("&&") || rest_.starts_with("||") ? 2 : 1));
    } else {
      current_.words.push_back(word());
    }
  }

  void separate(std::string_view mark) {
    current_.in_background = mark == "&";
    current_.is_tested = mark.size() == 2;
    end_command();
    if (mark == "(" || mark == ")") commands_.push_back({.words = {std::string(mark)}});
    if (mark == "\n" && !document_end_.empty()) read_document();
  }

  void redirect() {
    const auto mark = take(rest_.find_first_not_of("<>&|-"));
    take(rest_.find_first_not_of(" \t"));
    if (mark == "<<" || mark == "<<-") {
      document_end_ = word();
      document_owner_ = commands_.size();
      current_.read.emplace_back();
    } else {
      (mark.front() == '<' ? current_.read : current_.written).push_back(word());
      if (mark == "<<<") current_.document = current_.read.back();
    }
  }

  void read_document() {
    const std::vector end{std::exchange(document_end_, {})};
    while (!rest_.empty()) {
      const auto line = take_through('\n');
      if (split_at_any(line, "\t\r") == end) return;
      commands_[document_owner_].document.append(line).push_back('\n');
    }
  }

  std::string word() {
    std::string text;
    bool is_quoted = false;
    while (!rest_.empty() && (is_quoted || !is_at(" \t\r\n;&|()<>"))) {
      if (rest_.starts_with("$(") || rest_.starts_with("${") || (!is_quoted && rest_.starts_with("=("))) {
        text += take(closing_bracket(rest_, 1) + 1);
      } else if (is_at_continuation()) {
        take_through('\n');
      } else if (const char c = take(1).front(); c == '"') {
        is_quoted = !is_quoted;
      } else if (c == '\'' && !is_quoted) {
        text += take_through('\'');
      } else if (c == '`') {
        text.append("$(").append(take_through('`')).append(")");
      } else if (c != '\\') {
        text += c;
      } else {
        text += take(1);
      }
    }
    return text;
  }

  void end_command() {
    auto command = std::exchange(current_, {});
    if (!command.words.empty() || !command.read.empty() || !command.written.empty() || command.in_background)
      commands_.push_back(std::move(command));
  }

  std::string_view rest_;
  std::vector<ShellCommand> commands_;
  ShellCommand current_;
  std::string document_end_;  // the delimiter of the here-document that begins on the next line
  std::size_t document_owner_ = 0;
};

}  // namespace

std::vector<ShellCommand> shell_commands(std::string_view script) {
  return ShellSplitter(script).commands();
}

std::size_t closing_bracket(std::string_view text, std::size_t open) {
  const char close = text[open] == '(' ? ')' : '}';
  std::size_t depth = 0;
  for (auto at = open; at < text.size(); ++at) {
    if (text[at] == text[open]) ++depth;
    if (text[at] == close && --depth == 0) return at;
  }
  return text.size();
}

bool is_among(std::string_view word, std::string_view words) {
  return word.size() < words.size() && word.find(' ') == word.npos &&
         words.find(std::string(" ").append(word).append(" ")) != words.npos;
}

std::size_t name_length(std::string_view text) {
  const auto end = std::ranges::find_if(text, [](unsigned char c) { return c != '_' && std::isalnum(c) == 0; });
  return static_cast<std::size_t>(end - text.begin());
}

}  // namespace hansa::client
