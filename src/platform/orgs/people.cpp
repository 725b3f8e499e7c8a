#include <algorithm>

#include "hansa/types/api.hpp"
#include "hansa/types/platform_user.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/access.hpp"
#include "messages/platform.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/platform/orgs/directory.hpp"
#include "src/site/store/platform_store.hpp"

namespace hansa::platform {
namespace {

std::vector<Person> people_where(Transaction& db, const std::string& condition, SqlValues values) {
  const std::string select = "SELECT issuer, subject, name, id, organisation, is_administrator, since FROM people ";
  std::vector<Person> people;
  for (const auto& row : db.rows(select + "WHERE " + condition + " ORDER BY since, rowid", values)) {
    const bool is_administrator = !row.text(4).empty() && row.integer(5) != 0;
    const auto id = row.text(3);
    const auto name = row.text(2).empty() ? id : row.text(2);
    people.push_back({{row.text(0), row.text(1), name}, id, row.text(4), is_administrator, row.time(6)});
  }
  return people;
}

// A provider may give any text as a person's name. Clean it up, since an odd name is no reason to refuse the person.
std::string one_short_line(const std::string& name) {
  auto line = cut_to_bytes(name, name_bytes_max);
  line.resize(utf8_length(line));
  std::erase_if(line, [](unsigned char c) { return c < ' ' || c == 0x7f; });
  return line;
}

bool is_last_administrator(Transaction& db, const Person& who) {
  return who.is_administrator &&
         db.number("SELECT count(*) FROM people WHERE organisation = ? AND is_administrator", {who.organisation}) == 1;
}

}  // namespace

Caller caller_of_person(const std::string& id) {
  return {.user = platform_user("", id), .org_role = OrgRole::newcomer};
}

Result<Person> Directory::sign_in(const Identity& identity) {
  const auto both = std::to_string(identity.issuer.size()) + ' ' + identity.issuer + identity.subject;
  const auto id = to_hex(content_hash(options_.key + '\n' + both)).substr(0, person_id_size);
  return store_.transact([&](Transaction& db) -> Result<Person> {
    db.run(
        "INSERT INTO people (id, issuer, subject, name, since) VALUES (?, ?, ?, ?, ?) ON CONFLICT (issuer, subject) "
        "DO UPDATE SET name = excluded.name WHERE excluded.name NOT IN ('', name)",
        {id, identity.issuer, identity.subject, one_short_line(identity.name), options_.clock()});
    db.run(
        "DELETE FROM people WHERE id IN (SELECT id FROM people WHERE organisation IS NULL AND id != ? "
        "ORDER BY id IN invited_people DESC, since DESC LIMIT -1 OFFSET ?)",
        {id, options_.newcomers_max - 1});
    const auto found = people_where(db, "issuer = ? AND subject = ?", {identity.issuer, identity.subject});
    if (found.empty()) return not_found(ReasonCode::member_not_found);
    return found.front();
  });
}

Result<Person> Directory::person(const std::string& id) const {
  return store_.transact([&](Transaction& db) -> Result<Person> {
    const auto found = people_where(db, "id = ?", {id});
    if (found.empty()) return not_found(ReasonCode::member_not_found);
    return found.front();
  });
}

Result<std::vector<Person>> Directory::members(const std::string& organisation) const {
  return store_.transact([&](Transaction& db) { return Result(people_where(db, "organisation = ?", {organisation})); });
}

Result<std::map<std::string, std::string>> Directory::former_members(const std::string& organisation) const {
  constexpr std::int64_t names_max = 10'000;
  return store_.transact([&](Transaction& db) {
    std::map<std::string, std::string> names;
    for (const auto& row : db.rows("SELECT user, name FROM former_members WHERE user > 'org:' || ?1 || ':' "
                                   "AND user < 'org:' || ?1 || ';' ORDER BY rowid DESC LIMIT ?2",
                                   {organisation, names_max}))
      names[row.text(0)] = row.text(1);
    return Result(std::move(names));
  });
}

Status Directory::set_administrator(const std::string& id, bool is_administrator) {
  return store_.transact([&](Transaction& db) -> Status {
    const auto who = person(id);
    if (!who) return who.error();
    if (!is_administrator && is_last_administrator(db, *who)) return refusal(ReasonCode::last_administrator);
    db.run("UPDATE people SET is_administrator = ? WHERE id = ?", {is_administrator, id});
    if (!is_administrator) db.run("DELETE FROM links WHERE made_by = ?", {id});
    return success();
  });
}

Status Directory::remove(const std::string& id, bool by_operator) {
  return store_.transact([&](Transaction& db) -> Status {
    const auto who = person(id);
    if (!who) return who.error();
    if (!by_operator && is_last_administrator(db, *who)) return refusal(ReasonCode::last_administrator);
    db.run("DELETE FROM people WHERE id = ?", {id});
    return success();
  });
}

// A job that calls the API keeps its user name and gets no role. It counts as suspended if the organisation in that
// user name is suspended, or if the user no longer belongs to it.
Status Directory::complete(Caller& caller) const {
  return store_.transact([&](Transaction&) -> Status {
    const auto who = person(person_id_of(caller.user));
    const auto own = organisation(who ? who->organisation : "");
    const bool is_member = own && own->was_approved();
    caller.is_suspended = is_member && own->state == OrgState::suspended;
    if (caller.job.number != 0) {
      caller.is_suspended = caller.is_suspended || !is_member || own->id != organisation_id_of(caller.user);
      return success();
    }
    if (!who) return refusal(ReasonCode::session_over);
    caller.user = platform_user(is_member ? own->id : "", who->id);
    caller.org_role = OrgRole::newcomer;
    if (is_member) caller.org_role = who->is_administrator ? OrgRole::administrator : OrgRole::member;
    return success();
  });
}

}  // namespace hansa::platform
