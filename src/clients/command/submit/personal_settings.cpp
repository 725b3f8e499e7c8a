#include "src/clients/command/submit/personal_settings.hpp"

#include <glob.h>

#include <algorithm>
#include <filesystem>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/mount_path.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/api/json/secret_variables.hpp"
#include "src/clients/command/submit/mount_groups.hpp"
#include "src/clients/command/submit/mount_proposal.hpp"
#include "src/clients/command/submit/written_passwords.hpp"
#include "src/files/inputs/credentials.hpp"

namespace hansa::client {
namespace {

struct KnownSettings {
  const char* programs;
  const char* patterns;  // relative to the home folder
  bool are_libraries = false;
};

// Single files are better than their folder: matplotlib ignores its settings if it can't write to their folder.
// Python's packages in ~/.local travel as an environment if a job calls Python, so only small ones are listed here.
constexpr KnownSettings known_settings[] = {
    {" R Rscript ", ".Rprofile .Renviron .R/Makevars"},
    {" R Rscript ", "R/*-library R/library R/lib R/libs R/packages", true},
    {" python ", ".config/matplotlib/matplotlibrc .config/matplotlib/stylelib .matplotlib/matplotlibrc"},
    {" python ", ".local/lib/python*/site-packages .keras/keras.json .theanorc .pytensorrc .astropy/config"},
    {" python pip pip3 ", ".config/pip/pip.conf .pip/pip.conf"},
    {" python conda mamba micromamba ", ".condarc .mambarc"},
    {" python ", ".config/fontconfig .fonts.conf"},
    {" python R Rscript blender convert dot gnuplot xelatex ", ".fonts .local/share/fonts", true},
    {" git ", ".gitconfig .gitconfig.local .gitignore_global .gitattributes"},
    {" git ", ".config/git/config .config/git/ignore .config/git/attributes"},
    {" -bash ", ".profile .bash_profile .bash_login .bashrc .bash_aliases .bash_logout .inputrc"},
    {" zsh csh tcsh ", ".zshenv .zprofile .zshrc .cshrc .tcshrc"},
    {" module ml ", ".modulerc .modulerc.lua"},
    {" mpirun mpiexec ", ".openmpi/mca-params.conf"},
    {" perl ", "perl5", true},
    {" tex latex pdflatex xelatex lualatex latexmk ", "texmf", true},
    {" julia ", ".julia/config"},
    {" ", ".ncbirc .gnuplot .config/gnuplot/gnuplotrc .octaverc .latexmkrc .gdal/gdalrc .local/share/proj"},
    {" ", ".config/ImageMagick .rootrc .vmdrc .pymolrc .sqliterc .tclshrc .psi4rc .nwchemrc .OpenFOAM"},
};

std::vector<std::string> paths_matching(const std::string& home, const std::string& pattern) {
  std::string whole;
  for (const char c : home) whole.append(c == '/' ? "" : "\\").push_back(c);
  whole.append("/").append(pattern);
  glob_t found{};
  std::vector<std::string> paths;
  if (::glob(whole.c_str(), 0, nullptr, &found) == 0) paths.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  ::globfree(&found);
  return paths;
}

// Finds `export API_KEY=…` as well as `Sys.setenv(GITHUB_PAT = "…")` and `os.environ["HF_TOKEN"] = …`.
bool assigns_secret_name(std::string_view text) {
  while (!text.empty()) {
    const auto name = text.substr(0, name_length(text));
    text.remove_prefix(std::max<std::size_t>(name.size(), 1));
    const auto rest = text.substr(std::min(text.size(), text.find_first_not_of(" \t\"']}")));
    if ((rest.starts_with('=') || rest.starts_with("<-")) && gateway::is_secret_variable(name)) return true;
  }
  return false;
}

// Conda keeps a token in a channel's address after "/t/", git keeps one in a header, and csh assigns without "=".
bool setting_file_has_keys(const std::string& file) {
  const auto text = small_text_file(file);
  if (text.contains('\0')) return false;
  const auto words = split_at_any(text, " \t\r\n");
  const auto sets_secret = [](const auto& verb, const auto& name) {
    return verb == "setenv" && gateway::is_secret_variable(name);
  };
  return text_holds_password(text, true) || assigns_secret_name(text) ||
         std::ranges::adjacent_find(words, sets_secret) != words.end() ||
         in_lower_case(text).contains("authorization:") || (text.contains("://") && text.contains("/t/"));
}

}  // namespace

std::vector<PersonalSetting> personal_settings_in(const std::string& home) {
  std::vector<PersonalSetting> found;
  if (!home.starts_with('/')) return found;
  for (const auto& known : known_settings) {
    for (const auto& pattern : split_at_any(known.patterns, " ")) {
      for (auto& path : paths_matching(home, pattern)) {
        if (::access(path.c_str(), R_OK) == 0) found.push_back({std::move(path), known.programs, known.are_libraries});
      }
    }
  }
  return found;
}

bool is_hidden_in_home(const std::string& path, const std::string& home) {
  return home.size() > 1 && path_is_within(path, home) && path.find("/.", home.size()) != std::string::npos;
}

bool is_history(const std::string& path) {
  const auto name = in_lower_case(std::filesystem::path(path).filename().string());
  return name.starts_with('.') && (name.ends_with("history") || name.ends_with("_hist") ||
                                   is_among(name, " .viminfo .lesshst .wget-hsts .histfile "));
}

// The code of a library often has a name such as `token` in it, so a folder is searched less strictly than a file.
bool setting_has_keys(const std::string& path) {
  std::error_code error;
  if (staging::holds_secrets(path)) return true;
  return std::filesystem::is_directory(path, error) ? has_file_with_password(path) : setting_file_has_keys(path);
}

bool is_small_and_whole(const std::string& path) {
  constexpr std::uint64_t bytes_max = 16U << 20, files_max = 1'000;
  constexpr std::uint64_t searched_bytes_max = 256U << 10;  // a larger file is not searched for passwords
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return std::filesystem::file_size(path, error) <= searched_bytes_max;
  return !holds_more_than(path, bytes_max, files_max) &&
         files_below(path, [](const auto&, bool) { return false; }).outside.empty();
}

}  // namespace hansa::client
