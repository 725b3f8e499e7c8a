// The users and groups of this machine. A static program can't load the modules for a directory (LDAP, SSSD), so it
// asks getent for those that the machine's own files lack.
#pragma once

#include <string>

namespace hansa::client {

class Daemon;

struct LocalUser {
  std::string name, uid, gid, group;
};

// All fields are empty if the user does not exist.
const LocalUser& local_user(const std::string& name_or_uid);
// Turns a known uid into the user's name, and returns any other text unchanged.
std::string name_of_user(const std::string& name_or_uid);

// The home folder of this process's account, whatever HOME says; empty if the account is unknown.
std::string home_in_passwd();

// Inside a job, the job's user at its origin. Elsewhere the account's name, or failing that $USER or $LOGNAME.
std::string user_name();
// Like user_name(), but asks the site for the name of a person who is signed in to a platform.
std::string user_name_at(Daemon& daemon);

}  // namespace hansa::client
