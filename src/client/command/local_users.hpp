// The users and groups in this machine's own files. A static program asks no directory.
#pragma once

#include <string>

namespace hansa::client {

struct LocalUser {
  std::string name, uid, gid, group;
};

// By name or by number. All is empty of one who is not there.
const LocalUser& local_user(const std::string& name_or_uid);
// As it is, unless it is the number of a user.
std::string name_of_user(const std::string& name_or_uid);

// In a job its user at the origin; else $USER, $LOGNAME, or as /etc/passwd has it. (A static program asks no directory;
// the daemon knows better anyway.)
std::string user_name();

}  // namespace hansa::client
