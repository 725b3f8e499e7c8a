// Reading options, without a library: `hansa submit` in a loop must start fast, and building a registry of every
// verb's options costs more than the whole request to the daemon. A table of constants costs nothing.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa::client {

struct Option {
  std::string_view name;   // "time", for --time
  char letter = 0;         // 't', for -t
  std::string_view value;  // "TIME", as help shows it; empty: a flag
  std::string_view help;
  std::string_view same_as = {};  // the option that it is another name of

  // "[LIST]": only what is joined to the option, or follows it and is no option, is its value.
  bool may_lack_value() const { return value.starts_with('['); }
  // "[=TIME]": only what is joined to it, since a script may follow. Without one it is a flag.
  bool joins_value() const { return value.starts_with("[="); }
  std::string_view meaning() const { return same_as.empty() ? name : same_as; }
};

// Stands for the value of an option that was given without one. No argument can be this.
inline const std::string no_value(1, '\0');

struct Args {
  std::vector<std::pair<std::string, std::string>> given;  // by the option's name, in order
  std::vector<std::string> words;                          // what is no option
  bool after_dashes = false;                               // the words came behind "--"

  bool has(std::string_view name) const { return last(name).has_value(); }
  std::optional<std::string> last(std::string_view name) const;
};

// Whether options go on behind the first word: not for submit, whose script has arguments of its own.
// raw: the verb reads them itself, options and all.
// amounts: anywhere, and "-5" is a word.
enum class Words { anywhere, end_options, raw, amounts };

// "--name value", "--name=value", "-n value", "-nvalue", "-n=value"; flags may be joined as in "-fh". With `shortened`,
// a name may end early while only one option begins so, as Slurm's commands allow.
Result<Args> parse_args(std::span<const Option> known, std::span<const std::string> arguments, Words policy,
                        bool shortened = false);

}  // namespace hansa::client
