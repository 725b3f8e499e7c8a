#include "hansa/types/platform_user.hpp"
#include "messages/platform.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/platform/orgs/directory.hpp"
#include "src/platform/orgs/similar_names.hpp"
#include "src/site/store/platform_store.hpp"

namespace hansa::platform {
namespace {

constexpr std::int64_t hour_ms = 3'600'000;
constexpr std::int64_t registrations_of_person_max = 5;  // in an hour
constexpr int pending_state = static_cast<int>(OrgState::pending);
constexpr int rejected_state = static_cast<int>(OrgState::rejected);

std::vector<Organisation> organisations_where(Transaction& db, const std::string& condition, SqlValues values) {
  const std::string select =
      "SELECT name, contact, registry_number, purpose, id, state, reason, registered, "
      "(SELECT count(*) FROM people WHERE organisation = organisations.id) FROM organisations WHERE ";
  std::vector<Organisation> found;
  for (const auto& row : db.rows(select + condition + " ORDER BY registered, rowid", values)) {
    const Registration form{row.text(0), row.text(1), row.text(2), row.text(3)};
    found.push_back(
        {form, row.text(4), static_cast<OrgState>(row.integer(5)), row.text(6), row.time(7), row.integer(8)});
  }
  return found;
}

// Checked at approval, against approved organisations only. So registering neither blocks a name nor reveals customers.
Status check_name_is_free(Transaction& db, const std::string& name) {
  for (const auto& row :
       db.rows("SELECT name FROM organisations WHERE state NOT IN (?, ?)", {pending_state, rejected_state})) {
    if (look_alike(row.text(0), name)) return refusal({ReasonCode::organisation_exists, {{"name", row.text(0)}}});
  }
  return success();
}

bool may_become(const Organisation& organisation, OrgState state) {
  if (state == OrgState::rejected) return !organisation.was_approved();
  if (state == OrgState::suspended) return organisation.was_approved();
  return state == OrgState::approved;
}

}  // namespace

Result<Organisation> Directory::organisation(const std::string& id) const {
  return store_.transact([&](Transaction& db) -> Result<Organisation> {
    const auto found = organisations_where(db, "id = ?", {id});
    if (found.empty()) return not_found(ReasonCode::organisation_not_found);
    return found.front();
  });
}

Result<std::vector<Organisation>> Directory::organisations() const {
  return store_.transact([](Transaction& db) { return Result(organisations_where(db, "TRUE", {})); });
}

Status Directory::give_up_registration(const Person& who) {
  return store_.transact([&](Transaction& db) -> Status {
    const auto own = organisation(who.organisation);
    if (own && own->was_approved()) return refusal({ReasonCode::in_organisation, {{"name", own->name}}});
    db.run("DELETE FROM organisations WHERE id = ?", {who.organisation});
    return success();
  });
}

// Invited people and visitors have separate limits, so that a flood of visitors can't block the invited.
Status Directory::admit_registration(const Person& who) {
  return store_.transact([&](Transaction& db) -> Status {
    const auto now = options_.clock();
    db.run("DELETE FROM recent_registrations WHERE abs(? - at) >= ?", {now, hour_ms});
    const auto is_invited = db.number("SELECT ? IN invited_people", {who.id});
    const auto recent =
        db.number("SELECT count(*) FROM recent_registrations WHERE (person IN invited_people) = ?", {is_invited});
    if (recent >= options_.registrations_per_hour_max ||
        db.number("SELECT count(*) FROM recent_registrations WHERE person = ?", {who.id}) >=
            registrations_of_person_max)
      return overloaded(ReasonCode::registration_rate);
    const auto pending = db.number(
        "SELECT count(*) FROM organisations WHERE state = ? AND "
        "EXISTS (SELECT 1 FROM people WHERE organisation = organisations.id AND id IN invited_people) = ?",
        {pending_state, is_invited});
    const auto approved =
        db.number("SELECT count(*) FROM organisations WHERE state NOT IN (?, ?)", {pending_state, rejected_state});
    if (pending >= options_.pending_max || approved + pending >= options_.organisations_max)
      return overloaded(ReasonCode::registrations_full);
    db.run("INSERT INTO recent_registrations VALUES (?, ?)", {who.id, now});
    db.run(
        "DELETE FROM organisations WHERE id IN "
        "(SELECT id FROM organisations WHERE state = ? ORDER BY registered DESC LIMIT -1 OFFSET ?)",
        {rejected_state, options_.pending_max});
    return success();
  });
}

// A changed registration gets a new id, so the operator approves only what the operator has read.
Result<Organisation> Directory::register_organisation(const std::string& person_id, const Registration& form) {
  return store_.transact([&](Transaction& db) -> Result<Organisation> {
    const auto who = person(person_id);
    if (!who) return who.error();
    if (auto left = give_up_registration(*who); !left) return left.error();
    if (auto admitted = admit_registration(*who); !admitted) return admitted.error();
    std::string id;
    while (id.empty() || organisation(id)) id = to_hex(random_key<BidId>()).substr(0, organisation_id_size);
    db.run("INSERT INTO organisations VALUES (?, ?, ?, ?, ?, ?, '', ?)",
           {id, form.name, form.contact, form.registry_number, form.purpose, pending_state, options_.clock()});
    db.run("UPDATE people SET organisation = ?, is_administrator = 1 WHERE id = ?", {id, person_id});
    return organisation(id);
  });
}

Result<Organisation> Directory::decide(const std::string& id, OrgState state, const std::string& reason) {
  return store_.transact([&](Transaction& db) -> Result<Organisation> {
    const auto found = organisation(id);
    if (!found) return found.error();
    if (!may_become(*found, state))
      return refusal(found->was_approved() ? ReasonCode::organisation_approved : ReasonCode::organisation_not_approved);
    if (state == OrgState::approved && !found->was_approved()) {
      if (auto free = check_name_is_free(db, found->name); !free) return free.error();
    }
    db.run("UPDATE organisations SET state = ?, reason = ? WHERE id = ?", {static_cast<int>(state), reason, id});
    return organisation(id);
  });
}

// "state = state" fires the ChangeLog's trigger, which watches only that column.
Result<Organisation> Directory::set_registry_number(const std::string& id, const std::string& number) {
  return store_.transact([&](Transaction& db) -> Result<Organisation> {
    if (const auto found = organisation(id); found && !found->was_approved())
      return refusal(ReasonCode::organisation_not_approved);
    db.run("UPDATE organisations SET registry_number = ?, state = state WHERE id = ?", {number, id});
    return organisation(id);
  });
}

}  // namespace hansa::platform
