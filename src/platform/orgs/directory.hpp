// The directory of a platform: its people, its organisations and its links of invitation.
//
// It keeps the rules of these records; its callers decide who may ask. Any thread. A change is on disk when it returns.
// Tables of other parts refer to people(id) ON DELETE CASCADE, so that a removed person's sessions and tokens end.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/platform/orgs/records.hpp"

namespace hansa {
struct Caller;
}

namespace hansa::platform {

class PlatformStore;

struct DirectoryOptions {
  std::string key;  // secret, so that nobody can test a guessed subject against a person's id
  std::function<WallTime()> clock;
  std::int64_t organisations_max = 10'000;
  std::int64_t pending_max = 200;
  std::int64_t registrations_per_hour_max = 60;
  std::int64_t members_max = 200;       // of one organisation; also its open links
  std::int64_t newcomers_max = 10'000;  // people without an organisation; the oldest uninvited one is dropped first
};

class Directory {
 public:
  static Result<std::unique_ptr<Directory>> open(PlatformStore& store, DirectoryOptions options);

  // --- people.cpp
  Result<Person> sign_in(const Identity& identity);
  Result<Person> person(const std::string& id) const;
  Result<std::vector<Person>> members(const std::string& organisation) const;
  // Maps the user name of each former member to the person's name.
  Result<std::map<std::string, std::string>> former_members(const std::string& organisation) const;
  // Both refuse to leave an organisation without an administrator. Only an operator may remove the last one.
  Status set_administrator(const std::string& id, bool is_administrator);
  Status remove(const std::string& id, bool by_operator = false);
  // Fills in a platform user's current user name and role. Fails for a person who was removed.
  Status complete(Caller& caller) const;

  // --- organisations.cpp
  // Registers an organisation with the person as administrator. Replaces the person's pending or rejected registration.
  Result<Organisation> register_organisation(const std::string& person_id, const Registration& form);
  Result<Organisation> organisation(const std::string& id) const;
  Result<std::vector<Organisation>> organisations() const;
  Result<Organisation> decide(const std::string& id, OrgState state, const std::string& reason);
  // Refuses an organisation that was never approved: that one changes its number by registering again.
  Result<Organisation> set_registry_number(const std::string& id, const std::string& number);

  // --- links.cpp
  // Stores the link, and returns it with its id, expiry and secret filled in.
  Result<Link> make_link(Link link, Duration valid_for);
  // The unused links of an organisation. An empty `organisation` selects the links for newcomers.
  Result<std::vector<Link>> links(const std::string& organisation) const;
  Status withdraw_link(const std::string& organisation, const std::string& id);
  // Does not use the link up. Refuses the link of a suspended organisation.
  Result<Link> find_link(std::string_view secret) const;
  // Uses the link up for `person_id`. If that is empty, adds a new person, called `name` or else as the link says.
  Result<Person> redeem(std::string_view secret, const std::string& person_id = {}, const std::string& name = {});

 private:
  Directory(PlatformStore& store, DirectoryOptions options) : store_(store), options_(std::move(options)) {}
  Status give_up_registration(const Person& who);
  Status admit_registration(const Person& who);
  Status join(const Person& who, const Link& link);

  PlatformStore& store_;
  DirectoryOptions options_;
};

inline constexpr std::string_view link_prefix = "invite_";

// Returns a Caller without organisation and role. The gateway adds those at each request, by Directory::complete().
Caller caller_of_person(const std::string& id);

}  // namespace hansa::platform
