#include "src/api/job_options/directives.hpp"

#include <algorithm>
#include <utility>

#include "messages/scripts.hpp"
#include "src/api/job_options/work.hpp"

namespace hansa::client {
namespace {

bool is_blank(char c) {
  return c == ' ' || c == '\t' || c == '\r';
}

enum class Quoting : bool { as_shell, as_sbatch };

class WordReader {
 public:
  WordReader(std::string_view line, Quoting quoting) : line_(line), quoting_(quoting) {}

  Result<std::vector<std::string>> run() {
    while (at_ < line_.size() && !comment_begins()) take(line_[at_++]);
    if (quote_ != 0) return usage_error(ReasonCode::quote_not_closed);
    end_word();
    return std::move(words_);
  }

 private:
  bool comment_begins() const {
    return quote_ == 0 && line_[at_] == '#' && (!in_word_ || (quoting_ == Quoting::as_sbatch && !names_image()));
  }

  // Pyxis writes REGISTRY#NAME. Cut at the '#', that would name another image.
  bool names_image() const {
    return word_.starts_with("--container-image=") || (!words_.empty() && words_.back() == "--container-image");
  }

  void take(char c) {
    if (c == '\\' && quoting_ == Quoting::as_sbatch) return take_escaped();
    if (quote_ != 0 && c == quote_) {
      quote_ = 0;
    } else if (quote_ == 0 && is_blank(c)) {
      end_word();
    } else if (quote_ == 0 && (c == '\'' || c == '"')) {
      quote_ = c;
      in_word_ = true;
    } else {
      add(c);
    }
  }

  // A blank ends the word all the same, as in sbatch.
  void take_escaped() {
    if (at_ == line_.size() || (quote_ == 0 && is_blank(line_[at_]))) return;
    add(line_[at_++]);
  }

  void add(char c) {
    word_ += c;
    in_word_ = true;
  }

  void end_word() {
    if (in_word_) words_.push_back(std::exchange(word_, {}));
    in_word_ = false;
  }

  std::string_view line_;
  Quoting quoting_;
  std::size_t at_ = 0;
  std::vector<std::string> words_;
  std::string word_;
  bool in_word_ = false;
  char quote_ = 0;
};

struct Mark {
  std::string_view word;
  std::vector<DirectiveLine> Directives::*lines;
  Quoting quoting = Quoting::as_sbatch;
  bool takes_options_only = false;  // behind it anything else is a comment: "#PBS is what we had before"
  bool anywhere = false;            // also behind the first command
};

constexpr Mark directive_marks[] = {
    {.word = "#SBATCH", .lines = &Directives::sbatch},
    {.word = "#SLURM", .lines = &Directives::sbatch, .takes_options_only = true},
    {.word = "#HANSA", .lines = &Directives::hansa, .quoting = Quoting::as_shell},
    {.word = "#PBS", .lines = &Directives::pbs, .takes_options_only = true, .anywhere = true},
    {.word = "#BSUB", .lines = &Directives::bsub, .takes_options_only = true, .anywhere = true},
};

// Behind the word comes a blank or an option: "#SBATCHED" is a comment like any other.
const Mark* mark_of(std::string_view line) {
  const auto* mark = std::find_if(std::begin(directive_marks), std::end(directive_marks),
                                  [&](const auto& each) { return line.starts_with(each.word); });
  if (mark == std::end(directive_marks)) return nullptr;
  const auto rest = line.substr(mark->word.size());
  const auto first = std::find_if_not(rest.begin(), rest.end(), is_blank);
  const bool has_option = first != rest.end() && *first == '-';
  const bool is_parted = rest.empty() || is_blank(rest.front());
  return has_option || (is_parted && !mark->takes_options_only) ? mark : nullptr;
}

bool is_command(std::string_view line) {
  const auto first = std::find_if_not(line.begin(), line.end(), is_blank);
  return first != line.end() && *first != '#';
}

// Calls `visit(mark, number, line)` for each directive, until one fails.
template <class Visit>
Status each_directive(std::string_view text, Visit visit) {
  constexpr std::size_t lines_of_script_max = 100;  // among which sbatch looks for #PBS and #BSUB
  std::size_t number = 0;
  std::size_t lines_of_script = 0;
  bool has_begun = false;
  while (!text.empty() && lines_of_script <= lines_of_script_max) {
    const auto end = text.find('\n');
    const auto line = text.substr(0, end);
    text = end == std::string_view::npos ? std::string_view{} : text.substr(end + 1);
    ++number;
    if (!line.starts_with('#')) ++lines_of_script;
    has_begun = has_begun || is_command(line);
    const auto* mark = mark_of(line);
    if (mark == nullptr || (has_begun && !mark->anywhere)) continue;
    if (auto visited = visit(*mark, number, line); !visited) return visited;
  }
  return success();
}

}  // namespace

Result<std::vector<std::string>> split_words(std::string_view line) {
  return WordReader(line, Quoting::as_shell).run();
}

Result<std::vector<std::string>> split_sbatch_words(std::string_view line) {
  return WordReader(line, Quoting::as_sbatch).run();
}

Error at_line(const std::string& script, std::size_t number, const Error& error) {
  return make_error(error.kind, {ReasonCode::in_script_line,
                                 {{"script", script_called(script)}, {"line", number}, {"why", reason_of(error)}}});
}

Result<Directives> read_directives(std::string_view text, const std::string& script) {
  Directives directives;
  const auto read = each_directive(text, [&](const Mark& mark, std::size_t number, std::string_view line) -> Status {
    auto words = WordReader(line.substr(mark.word.size()), mark.quoting).run();
    if (!words) return at_line(script, number, words.error());
    (directives.*(mark.lines)).push_back({number, std::move(*words)});
    return success();
  });
  if (!read) return read.error();
  return directives;
}

std::size_t directive_bytes(std::string_view text) {
  std::size_t bytes = 0;
  (void)each_directive(text, [&](const Mark&, std::size_t, std::string_view line) {
    bytes += line.size();
    return success();
  });
  return bytes;
}

}  // namespace hansa::client
