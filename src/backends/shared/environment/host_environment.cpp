#include "src/backends/shared/environment/host_environment.hpp"

#include <algorithm>
#include <array>

#include "hansa/types/job.hpp"

namespace hansa {
namespace {

using Environment = std::map<std::string, std::string>;

constexpr std::array<std::string_view, 26> session_names{
    "COLORTERM",     "DESKTOP_SESSION", "DISPLAY",       "HOST",
    "HOSTNAME",      "ICEAUTHORITY",    "INVOCATION_ID", "JOURNAL_STREAM",
    "KRB5CCNAME",    "LS_COLORS",       "MAIL",          "MANAGERPID",
    "NOTIFY_SOCKET", "SESSION_MANAGER", "STY",           "SYSTEMD_EXEC_PID",
    "TERM",          "TERMCAP",         "TTY",           "WATCHDOG_PID",
    "WATCHDOG_USEC", "WAYLAND_DISPLAY", "WINDOW",        "WINDOWID",
    "XAUTHORITY",    "XMODIFIERS"};
constexpr std::array<std::string_view, 12> session_beginnings{"DBUS_", "GNOME_", "GPG_", "KDE_",    "LISTEN_", "SSH_",
                                                              "SUDO_", "TERM_",  "TMUX", "VSCODE_", "VTE_",    "XDG_"};

// If one of these variables names a missing folder or file, programs fail that would run without the variable.
constexpr std::array<std::string_view, 30> search_paths{"ACLOCAL_PATH",
                                                        "CLASSPATH",
                                                        "CMAKE_PREFIX_PATH",
                                                        "CONDA_PREFIX",
                                                        "CPATH",
                                                        "CPLUS_INCLUDE_PATH",
                                                        "CURL_CA_BUNDLE",
                                                        "C_INCLUDE_PATH",
                                                        "GI_TYPELIB_PATH",
                                                        "GOPATH",
                                                        "INFOPATH",
                                                        "JAVA_HOME",
                                                        "LD_LIBRARY_PATH",
                                                        "LD_PRELOAD",
                                                        "LIBRARY_PATH",
                                                        "MANPATH",
                                                        "MODULEPATH",
                                                        "NODE_PATH",
                                                        "PATH",
                                                        "PERL5LIB",
                                                        "PKG_CONFIG_PATH",
                                                        "PYTHONHOME",
                                                        "PYTHONPATH",
                                                        "REQUESTS_CA_BUNDLE",
                                                        "RUBYLIB",
                                                        "R_LIBS",
                                                        "R_LIBS_USER",
                                                        "SSL_CERT_DIR",
                                                        "SSL_CERT_FILE",
                                                        "VIRTUAL_ENV"};

bool is_of_session(std::string_view name) {
  return std::find(session_names.begin(), session_names.end(), name) != session_names.end() ||
         std::any_of(session_beginnings.begin(), session_beginnings.end(),
                     [&](auto beginning) { return name.starts_with(beginning); });
}

// The words of the job's --export. Empty if a program or an older client chose the variables itself.
std::vector<std::string> words_of_export(const Environment& environment) {
  std::vector<std::string> words;
  const auto found = environment.find(std::string(export_variable));
  if (found == environment.end()) return words;
  const auto& text = found->second;
  for (std::size_t at = 0; at < text.size();) {
    const auto comma = std::min(text.find(',', at), text.size());
    words.push_back(text.substr(at, comma - at));
    at = comma + 1;
  }
  return words;
}

bool contains(const std::vector<std::string>& words, std::string_view word) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

}  // namespace

void fit_to_host(const HostAccount& account, Environment& environment) {
  const auto words = words_of_export(environment);
  const bool is_whole = contains(words, "ALL");
  const auto put = [&](const std::string& name, const std::string& value) {
    if (contains(words, name)) return;
    environment.erase(name);
    if (!value.empty()) environment[name] = value;
  };
  put("HOME", "");
  put("TMPDIR", "");
  put("USER", account.user);
  put("LOGNAME", account.user);
  put("SHELL", account.shell);
  std::erase_if(environment, [&](const auto& variable) {
    return is_whole && is_of_session(variable.first) && !contains(words, variable.first);
  });
}

void fit_to_image(const Environment& of_image, Environment& environment) {
  if (of_image.empty()) return;
  const auto named = named_variables(environment);
  for (const auto& [name, value] : of_image) {
    if (!contains(named, name)) environment[name] = value;
  }
}

std::vector<std::string> named_variables(const Environment& environment) {
  const auto words = words_of_export(environment);
  std::vector<std::string> names;
  for (const auto& [name, value] : environment) {
    if (words.empty() || contains(words, name)) names.push_back(name);
  }
  return names;
}

std::vector<std::string> search_paths_in(const Environment& environment) {
  const auto words = words_of_export(environment);
  std::vector<std::string> names;
  for (const auto path : search_paths) {
    const std::string name(path);
    if (environment.contains(name) && !contains(words, name)) names.push_back(name);
  }
  return names;
}

}  // namespace hansa
