// `hansa ssh-config` lets OpenSSH connect through a stream to an sshd that runs in the job, without a port.
//
// That sshd accepts only the job's account, whose name differs from host to host. So the printed configuration makes
// ssh call `--prepare`, which asks the job for the name and writes a Host entry, and then include that entry.
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "hansa/types/ids.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/helper_path.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/clients/command/http/logins.hpp"
#include "src/clients/command/reach/job_stream.hpp"
#include "src/clients/command/reach/reach_verbs.hpp"
#include "src/clients/command/reach/run_in_job.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

constexpr const char* sshd_script =
#include "start_sshd.inc"
    ;

std::string ssh_folder() {
  return std::filesystem::absolute(logins_path()).replace_filename("ssh");
}

Result<std::string> public_ssh_key() {
  const auto folder = ssh_folder(), key = folder + "/key";
  std::error_code ignored;
  const auto mask = ::umask(077);
  std::filesystem::create_directories(folder, ignored);
  ::umask(mask);
  const Fd lock(::open(folder.c_str(), O_RDONLY | O_CLOEXEC));
  ::flock(lock.get(), LOCK_EX);
  if (!std::filesystem::exists(key, ignored))
    printed_by({"ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "hansa", "-f", key}, std::chrono::seconds(30));
  if (std::string line; std::getline(std::ifstream(key + ".pub"), line)) return line;
  return refusal(tr("can't make the key {}: install OpenSSH's ssh-keygen, and check that the folder is writable", key));
}

std::string without_ssh_tokens(const std::string& text) {
  std::string plain;
  for (const char c : text) plain.append(c == '%' ? 2 : 1, c);
  return plain;
}

// The hansa command for ssh to run. It sets its own variables, except the token, as an editor starts ssh without them.
std::string own_command_for_ssh(const DaemonAddress& address) {
  std::vector<std::string> words{"HANSA_SOCKET=", "HANSA_URL=" + address.text()};
  if (!address.socket_path.empty()) words = {"HANSA_SOCKET=" + std::filesystem::absolute(address.socket_path).string()};
  words.push_back("XDG_CONFIG_HOME=" + std::filesystem::path(ssh_folder()).parent_path().parent_path().string());
  if (const auto file = from_environment("HANSA_CA_FILE"); !file.empty())
    words.push_back("HANSA_CA_FILE=" + std::filesystem::absolute(file).string());
  words.push_back(helper_path("hansa"));
  std::string line = "env";
  for (const auto& word : words) {
    line += " '";
    for (const char c : word) line += c == '\'' ? std::string("'\\''") : std::string(1, c);
    line += '\'';
  }
  return without_ssh_tokens(line) + " ssh-config";
}

// The name is checked strictly, because the host chose it and it is written into ssh's configuration.
Result<std::string> account_in_job(const DaemonAddress& address, const std::string& job) {
  JobStream stream(address);
  if (auto opened = stream.open(job, {.command = {"id", "-un"}, .for_sshd = true}); !opened) return opened.error();
  std::string name;
  const auto code = stream.carry(-1, -1, [&](streams::Frame frame) {
    if (frame.kind == streams::FrameKind::data) name += frame.payload;
    return name.size() < 256;
  });
  if (!code) return code.error();
  if (name.ends_with('\n')) name.pop_back();
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.' || c == '@';
  };
  if (*code == 0 && !name.empty() && name.front() != '-' && std::ranges::all_of(name, is_plain)) return name;
  return refusal(tr("the job's user has no name that ssh can use: enter it with hansa shell"));
}

// Host keys are not checked, because the stream has already authenticated the job.
std::string ssh_entry(const DaemonAddress& address, const std::string& job, const std::string& account) {
  return "Host " + job + "\n  User " + account + "\n  ProxyCommand " + own_command_for_ssh(address) + " --connect " +
         job + "\n  IdentityFile \"" + without_ssh_tokens(ssh_folder()) +
         "/key\"\n"
         "  IdentitiesOnly yes\n  PreferredAuthentications publickey\n  StrictHostKeyChecking no\n  UserKnownHostsFile "
         "/dev/null\n"
         "  ForwardAgent no\n  ForwardX11 no\n  LogLevel ERROR\n";
}

Outcome keep_ssh_entry(const std::string& job, const std::string& entry) {
  namespace files = std::filesystem;
  std::error_code error;
  const auto yesterday = files::file_time_type::clock::now() - std::chrono::hours(24);
  for (const auto& each : files::directory_iterator(ssh_folder(), error)) {
    if (each.path().extension() == ".conf" && each.last_write_time(error) < yesterday) files::remove(each, error);
  }
  auto draft = ssh_folder() + "/draft-XXXXXX";
  const Fd file(::mkstemp(draft.data()));
  return write_all(file.get(), entry) && ::rename(draft.c_str(), (ssh_folder() + "/" + job + ".conf").c_str()) == 0 ? 0
                                                                                                                    : 1;
}

Result<SiteName> site_of_daemon(Daemon& daemon) {
  const auto reply = daemon.ask({.target = "/v1/version"});
  if (!reply) return reply.error();
  const auto answer = parse_answer(reply->body);
  return answer ? parse_site_name(text_of(*answer, "site")) : answer.error();
}

}  // namespace

Outcome run_ssh_config(Context& context, const Args& args) {
  if (args.words.size() > 1) return usage_error(tr("unexpected argument '{}'", args.words[1]));
  const auto& address = context.daemon.address();
  const auto job = args.words.empty() ? "" : args.words.front();
  if (args.has("prepare") && !parse_job_name(job)) return 1;  // no job, but a machine named like "SITE-…"
  const auto key = public_ssh_key();
  if (!key) return key.error();
  if (args.has("connect")) {
    const auto lacking =
        "hansa: " + tr("the job has no sshd: install OpenSSH's server in its image, or use hansa shell");
    return run_in_job(address, job,
                      {.command = {"/bin/sh", "-c", sshd_script, "sshd", *key, lacking}, .for_sshd = true}, {});
  }
  if (job.empty()) {
    const auto site = site_of_daemon(context.daemon);
    if (!site) return site.error();
    print("\nMatch originalhost " + site->value + "-* exec \"" + own_command_for_ssh(address) +
          " --prepare '%n'\"\n  Include \"" + ssh_folder() + "/*.conf\"\n");
    return 0;
  }
  const auto account = account_in_job(address, job);
  // Write an entry even after an error, or ssh would look for a machine of that name. --connect then shows the error.
  if (args.has("prepare") && (account || account.error().kind != ErrorKind::not_found))
    return keep_ssh_entry(job, ssh_entry(address, job, account ? *account : "hansa"));
  if (!account) return account.error();
  print("\n" + ssh_entry(address, job, *account));
  return 0;
}

}  // namespace hansa::client
