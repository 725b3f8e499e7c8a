#include "src/clients/command/shared/local_users.hpp"

#include <unistd.h>

#include <array>
#include <cstdlib>
#include <fstream>
#include <map>
#include <sstream>

#include "src/base/os/find_program.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/clients/command/http/daemon.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

// The first fields of a line of /etc/passwd or /etc/group: name, password, id, and a user's group id, comment and home.
using AccountLine = std::array<std::string, 6>;

bool is_account_number(const std::string& text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string::npos;
}

AccountLine fields_of_account(const std::string& line) {
  std::istringstream text(line);
  AccountLine fields;
  for (auto& field : fields) std::getline(text, field, ':');
  return fields;
}

// Runs getent or id, and returns its first line. After one timeout of five seconds, no further lookup is tried.
std::string ask_directory(std::vector<std::string> words) {
  static bool is_silent = false;
  words[0] = find_program(words[0], "/usr/bin:/bin:" + from_environment("PATH"));
  if (is_silent || words[0].empty()) return {};
  const auto text = printed_by(std::move(words), std::chrono::seconds(5));
  is_silent = !text;
  return text ? text->substr(0, text->find('\n')) : "";
}

AccountLine line_of_account(const std::string& database, const std::string& name_or_number) {
  if (name_or_number.empty()) return {};
  std::ifstream file("/etc/" + database);
  for (std::string line; std::getline(file, line);) {
    auto fields = fields_of_account(line);
    if (!fields[2].empty() && (fields[0] == name_or_number || fields[2] == name_or_number)) return fields;
  }
  return fields_of_account(ask_directory({"getent", database, "--", name_or_number}));
}

// A name may be all digits, such as a student's number, which getent takes for a uid.
AccountLine line_of_user(const std::string& name_or_uid) {
  const auto uid = is_account_number(name_or_uid) ? ask_directory({"id", "-u", name_or_uid}) : "";
  return line_of_account("passwd", uid.empty() ? name_or_uid : uid);
}

}  // namespace

const LocalUser& local_user(const std::string& name_or_uid) {
  static std::map<std::string, LocalUser> known;
  const auto [entry, is_new] = known.try_emplace(name_or_uid);
  if (is_new) {
    const auto line = line_of_user(name_or_uid);
    entry->second = {.name = line[0], .uid = line[2], .gid = line[3], .group = line_of_account("group", line[3])[0]};
  }
  return entry->second;
}

std::string name_of_user(const std::string& name_or_uid) {
  const auto name = is_account_number(name_or_uid) ? local_user(name_or_uid).name : "";
  return name.empty() ? name_or_uid : name;
}

std::string home_in_passwd() {
  return line_of_account("passwd", std::to_string(geteuid()))[5];
}

std::string user_name() {
  const char* of_job = std::getenv("HANSA_JOB_USER");
  if (of_job != nullptr) return of_job;
  const auto mine = std::to_string(geteuid());
  if (auto name = line_of_account("passwd", mine)[0]; !name.empty()) return name;
  for (const auto* variable : {"USER", "LOGNAME"}) {
    if (const auto* value = std::getenv(variable); value && *value) return value;
  }
  return "uid-" + mine;
}

std::string user_name_at(Daemon& daemon) {
  const bool may_be_pseudonym = std::getenv("HANSA_CENTRE") != nullptr;
  if (daemon.address().token.empty() && !may_be_pseudonym) return user_name();
  const auto reply = daemon.ask({.target = "/v1/me"});
  const auto me = reply ? parse_answer(reply->body) : reply.error();
  return me && (may_be_pseudonym || me->contains("person")) ? text_of(*me, "user") : user_name();
}

}  // namespace hansa::client
