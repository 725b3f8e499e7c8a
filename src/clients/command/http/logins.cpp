#include "src/clients/command/http/logins.hpp"

#include <algorithm>
#include <cstring>
#include <fstream>

#include "hansa/types/translation.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/replace_file.hpp"

namespace hansa::client {
namespace {

constexpr off_t logins_bytes_max = 64 << 10;

Error damaged_logins() {
  return refusal(tr("{} is not as hansa login wrote it: remove it, and sign in again", logins_path()));
}

Result<Logins> parse_logins(std::istream& file) {
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  Logins logins;
  for (std::string url, token; file >> url;) {
    if (url.starts_with(byte_order_mark)) url.erase(0, byte_order_mark.size());
    if (url.empty()) continue;
    if (!(file >> token) || !is_token_text(token)) return damaged_logins();
    const auto login = find_daemon("", url, token);
    if (!login) return damaged_logins();
    logins.push_back(*login);
  }
  return logins;
}

}  // namespace

std::string logins_path() {
  const auto folder = from_environment("XDG_CONFIG_HOME");
  return (folder.starts_with('/') ? folder : from_environment("HOME") + "/.config") + "/hansa/logins";
}

bool is_token_text(std::string_view text) {
  const auto is_plain = [](unsigned char c) { return c > ' ' && c <= '~'; };
  return !text.empty() && text.size() <= 4'096 && std::all_of(text.begin(), text.end(), is_plain);
}

Result<Logins> read_logins() {
  const auto path = logins_path();
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0 || about.st_uid != ::geteuid()) return Logins();
  if (!S_ISREG(about.st_mode) || about.st_size > logins_bytes_max) return damaged_logins();
  if ((about.st_mode & 077) != 0) return refusal(tr("your sign-in is open to others: run chmod 600 {}", path));
  std::ifstream file(path);
  return parse_logins(file);
}

Status write_logins(const Logins& logins) {
  const auto path = logins_path();
  std::string text;
  for (const auto& login : logins) text += login.text() + ' ' + login.token + '\n';
  std::error_code error;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), error);
  if (!error && replace_file(path, text, {.draft = Draft::unique, .is_synced = true})) return success();
  return refusal(tr("can't store the sign-in in {}: {}", path, std::strerror(error ? error.value() : errno)));
}

Result<DaemonAddress> chosen_daemon() {
  const auto socket = from_environment("HANSA_SOCKET");
  const auto url = from_environment("HANSA_URL");
  const auto token = from_environment("HANSA_TOKEN");
  auto address = find_daemon(socket, url, token);
  if (!address || !socket.empty() || !token.empty()) return address;
  const auto logins = read_logins();
  if (!logins) return logins.error();
  for (const auto& login : *logins) {
    if (url.empty() || login.text() == address->text()) return login;
  }
  return address;
}

}  // namespace hansa::client
