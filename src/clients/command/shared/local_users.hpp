// The users and groups of this machine. A static program can't load the modules for a directory (LDAP, SSSD), so it
// asks getent for those that the machine's own files lack.
#pragma once

#include <string>

namespace hansa::client {

class Daemon;

struct LocalUser {
  std::string name, uid, gid, group;
};

// By name or by number. All is empty of one who is not there.
const LocalUser& local_user(const std::string& name_or_uid);
// As it is, unless it is the number of a user.
std::string name_of_user(const std::string& name_or_uid);

// In a job its user at the origin; else the name of the account, $USER or $LOGNAME.
std::string user_name();
// The same, except for a person of a platform, whose name only the site knows.
std::string user_name_at(Daemon& daemon);

}  // namespace hansa::client
