#include "src/backends/kubernetes/cluster/exec_plugin.hpp"

#include <fcntl.h>
#include <spawn.h>

#include <array>
#include <csignal>
#include <cstring>
#include <ctime>

#include "hansa/types/utf8.hpp"
#include "src/backends/shared/run/process_handle.hpp"
#include "src/os/words.hpp"

namespace hansa::kubernetes {
namespace {

// What a plugin writes to one stream.
struct PluginStream {
  static constexpr std::size_t bytes_max = 1u << 20;
  Fd reader, writer;
  std::string text;

  PluginStream() {
    std::array<int, 2> ends{-1, -1};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return;
    reader = Fd(ends[0]);
    writer = Fd(ends[1]);
    ::fcntl(reader.get(), F_SETFL, O_NONBLOCK);
  }

  void take() {
    std::array<char, 16'384> piece{};
    while (reader.valid()) {
      const auto count = ::read(reader.get(), piece.data(), piece.size());
      if (count < 0) return;
      text.append(piece.data(), static_cast<std::size_t>(count));
      if (count == 0 || text.size() > bytes_max) reader.reset();
    }
  }
};

std::vector<std::string> plugin_environment(const ExecPlugin& plugin) {
  std::vector<std::string> all;
  for (char** each = environ; *each != nullptr; ++each) all.emplace_back(*each);
  for (const auto& own : plugin.environment) {
    std::erase_if(all, [&](const auto& each) { return each.starts_with(own.substr(0, own.find('=') + 1)); });
    all.push_back(own);
  }
  return all;
}

// In a session of its own, with no signal blocked or ignored. The result is errno's.
int spawn_plugin(const ExecPlugin& plugin, int out, int err, pid_t& pid) {
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, out, STDOUT_FILENO);
  ::posix_spawn_file_actions_adddup2(&files, err, STDERR_FILENO);
  ::posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  ::posix_spawn_file_actions_addclosefrom_np(&files, 3);
  posix_spawnattr_t start;
  ::posix_spawnattr_init(&start);
  sigset_t signals;
  ::sigemptyset(&signals);
  ::posix_spawnattr_setsigmask(&start, &signals);
  ::sigfillset(&signals);
  ::posix_spawnattr_setsigdefault(&start, &signals);
  ::posix_spawnattr_setflags(&start, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  const auto environment = plugin_environment(plugin);
  const int error = ::posix_spawnp(&pid, plugin.words[0].c_str(), &files, &start, c_strings(plugin.words).data(),
                                   c_strings(environment).data());
  ::posix_spawnattr_destroy(&start);
  ::posix_spawn_file_actions_destroy(&files);
  return error;
}

// Its exit code. An agent that it leaves behind may keep its streams open.
Result<int> await_plugin(pid_t pid, PluginStream& out, PluginStream& err, const WaitLimit& limit) {
  const ProcessHandle process(pid);
  while (true) {
    std::array<pollfd, 3> watched{
        {{process.end().get(), POLLIN, 0}, {out.reader.get(), POLLIN, 0}, {err.reader.get(), POLLIN, 0}}};
    const auto waited = limit.wait_for(watched);
    out.take();
    err.take();
    if (watched[0].revents != 0) return process.reap();
    if (waited) continue;
    ::kill(-pid, SIGKILL);  // it is not reaped yet, so the number is still its own
    process.reap();
    return waited.error();
  }
}

// ": TEXT" in one short line, or nothing.
std::string as_remark(std::string text) {
  text = cut_to_bytes(text, std::min<std::size_t>(400, text.find_last_not_of(" \r\n") + 1));
  std::ranges::replace_if(
      text, [](unsigned char c) { return c < ' '; }, ' ');
  return text.empty() ? "" : ": " + text;
}

// RFC 3339.
std::optional<std::time_t> seconds_of_timestamp(const std::string& text) {
  std::tm parts{};
  const char* rest = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (rest == nullptr || ::strptime(rest + std::strspn(rest, ".0123456789"), "%z", &parts) == nullptr) return {};
  const auto offset = parts.tm_gmtoff;
  return std::clamp<std::time_t>(::timegm(&parts) - offset, 0, std::time_t{1} << 32);
}

}  // namespace

Result<IssuedCredentials> parse_exec_credential(std::string_view text) {
  const auto printed = Json::parse(text, nullptr, false);
  const auto& status = json_at(printed, {"status"});
  IssuedCredentials issued{.credentials = {.certificate = string_at(status, {"clientCertificateData"}),
                                           .key = string_at(status, {"clientKeyData"})}};
  if (const auto authorization = bearer(string_at(status, {"token"})))
    issued.credentials.authorization = *authorization;
  if (issued.credentials == Credentials{}) return refusal("printed no ExecCredential with a token or a certificate");
  if (const auto expires = seconds_of_timestamp(string_at(status, {"expirationTimestamp"})))
    issued.expires = std::chrono::system_clock::from_time_t(*expires);
  return issued;
}

Result<IssuedCredentials> run_plugin(const ExecPlugin& plugin, const WaitLimit& limit) {
  const auto failed = [&](const std::string& what) {
    return refusal("the kubeconfig's plugin " + plugin.words[0] + " " + what);
  };
  PluginStream out, err;
  pid_t pid = 0;
  const bool has_pipes = out.writer.valid() && err.writer.valid();
  if (const int error = has_pipes ? spawn_plugin(plugin, out.writer.get(), err.writer.get(), pid) : EMFILE; error != 0)
    return failed(std::string("can't be started: ") + std::strerror(error) + as_remark(plugin.install_hint));
  out.writer.reset();
  err.writer.reset();
  const auto code = await_plugin(pid, out, err, limit);
  if (!code) return failed("did not end in time" + as_remark(err.text));
  if (*code != 0) return failed("ended with code " + std::to_string(*code) + as_remark(err.text));
  const auto issued = parse_exec_credential(out.text);
  return issued ? issued : failed(issued.error().text);
}

}  // namespace hansa::kubernetes
