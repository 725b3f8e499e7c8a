#include "src/platform/sign_in/credentials.hpp"

#include <algorithm>

#include "messages/access.hpp"
#include "messages/platform.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/platform/sign_in/mail_addresses.hpp"
#include "src/site/store/platform_store.hpp"

namespace hansa::platform {
namespace {

constexpr std::string_view token_prefix = "hansap_";
constexpr std::string_view sign_in_prefix = "hansas_";
constexpr std::size_t id_size = 12;  // longer than the 8 characters of an operator's token id

constexpr const char* schema = R"(
CREATE TABLE credentials (
  id TEXT PRIMARY KEY,
  person TEXT NOT NULL REFERENCES people (id) ON DELETE CASCADE,
  name TEXT NOT NULL,
  is_token INTEGER NOT NULL,
  reads_only INTEGER NOT NULL,
  parent TEXT REFERENCES credentials (id) ON DELETE CASCADE,
  sponsor TEXT REFERENCES people (id) ON DELETE CASCADE,
  created INTEGER NOT NULL,
  expires INTEGER NOT NULL,
  secret_hash TEXT NOT NULL UNIQUE);
CREATE INDEX credentials_by_person ON credentials (person);
CREATE INDEX credentials_by_parent ON credentials (parent);
CREATE INDEX credentials_by_sponsor ON credentials (sponsor);
CREATE TRIGGER sponsor_demoted AFTER UPDATE OF is_administrator ON people WHEN NOT new.is_administrator
  BEGIN DELETE FROM credentials WHERE sponsor = new.id; END;
)";

// These columns are a separate migration, so that release 0.3.0 can still open the store.
constexpr const char* password_columns = R"(
ALTER TABLE people ADD COLUMN reset_by TEXT NOT NULL DEFAULT '';
ALTER TABLE people ADD COLUMN email TEXT NOT NULL DEFAULT '';
ALTER TABLE people ADD COLUMN password_hash TEXT NOT NULL DEFAULT '';
ALTER TABLE people ADD COLUMN password_sponsor TEXT NOT NULL DEFAULT '';
CREATE INDEX people_with_password ON people (email) WHERE password_hash != '';
CREATE INDEX people_by_sponsor ON people (password_sponsor);
CREATE TRIGGER password_sponsor_demoted AFTER UPDATE OF is_administrator ON people WHEN NOT new.is_administrator
  BEGIN UPDATE people SET email = '', password_hash = '', password_sponsor = '' WHERE password_sponsor = new.id; END;
CREATE TRIGGER password_sponsor_removed AFTER DELETE ON people
  BEGIN UPDATE people SET email = '', password_hash = '', password_sponsor = '' WHERE password_sponsor = old.id; END;
)";

std::vector<Credential> valid_where(Transaction& db, WallTime now, const std::string& column, SqlValue value) {
  const auto sql =
      "SELECT id, person, name, is_token, reads_only, parent, sponsor, created, expires, "
      "id = (SELECT reset_by FROM people WHERE people.id = person) FROM credentials WHERE " +
      column + " = ? AND expires > ? ORDER BY rowid DESC LIMIT 1000";
  std::vector<Credential> found;
  for (const auto& row : db.rows(sql, {value, now})) {
    found.push_back({row.text(0), row.text(1), row.text(2), row.integer(3) != 0, row.integer(4) != 0, row.text(5),
                     row.text(6), row.time(7), row.time(8), "", row.integer(9) != 0});
  }
  return found;
}

// Returns the administrator who made a sign-in link for a colleague, else "". The administrator could have used that
// link personally, so its sign-in must end when the administrator loses the role.
std::string sponsor_of(const Link& link) {
  const bool is_for_colleague = link.kind == LinkKind::sign_in && link.made_by != link.person;
  return is_for_colleague ? link.made_by : std::string();
}

Status make_room(Transaction& db, const Credential& made) {
  db.run("DELETE FROM credentials WHERE person = ? AND expires <= ?", {made.person, made.created});
  if (made.is_token) {
    const auto count = db.number("SELECT count(*) FROM credentials WHERE person = ? AND is_token", {made.person});
    return count < credentials_max ? success() : refusal({ReasonCode::tokens_limit, {{"most", credentials_max}}});
  }
  db.run(
      "DELETE FROM credentials WHERE id IN (SELECT id FROM credentials WHERE person = ? AND NOT is_token "
      "AND ifnull(parent, '') = ? ORDER BY rowid DESC LIMIT -1 OFFSET ?)",
      {made.person, made.parent, credentials_max - 1});
  return success();
}

}  // namespace

Result<std::unique_ptr<Credentials>> Credentials::open(PlatformStore& store, std::function<WallTime()> clock) {
  if (auto migrated = store.migrate("sign_in", {schema}); !migrated) return migrated.error();
  if (auto migrated = store.migrate("passwords", {password_columns}); !migrated) return migrated.error();
  return std::unique_ptr<Credentials>(new Credentials(store, std::move(clock)));
}

bool Credentials::is_secret(std::string_view text) {
  return text.starts_with(token_prefix) || text.starts_with(sign_in_prefix);
}

WallTime Credentials::after(Duration life) const {
  return {clock_().unix_ms + life / std::chrono::milliseconds(1)};
}

Result<Credential> Credentials::add(Transaction& db, Credential made) {
  made.id = to_hex(random_key<BidId>()).substr(0, id_size);
  made.secret = std::string(made.is_token ? token_prefix : sign_in_prefix) + made.id + '_' + random_token();
  made.created = clock_();
  if (auto room = make_room(db, made); !room) return room.error();
  db.run("INSERT INTO credentials VALUES (?, ?, ?, ?, ?, nullif(?, ''), nullif(?, ''), ?, ?, ?)",
         {made.id, made.person, made.name, made.is_token, made.reads_only, made.parent, made.sponsor, made.created,
          made.expires, to_hex(content_hash(made.secret))});
  if (made.resets) db.run("UPDATE people SET reset_by = ? WHERE id = ?", {made.id, made.person});
  return made;
}

// Builds, without storing it, a sign-in that has the rights and expiry of the credential `maker_id`.
Result<Credential> Credentials::child_of(Transaction& db, const std::string& maker_id, const std::string& name) const {
  const auto found = with_id(db, maker_id);
  if (!found) return found.error();
  const auto& maker = *found;
  return Credential{.person = maker.person,
                    .name = name,
                    .reads_only = maker.reads_only,
                    .parent = maker.is_token ? maker.id : maker.parent,
                    .sponsor = maker.sponsor,
                    .expires = maker.expires};
}

Result<Credential> Credentials::sign_in(const std::function<Result<Person>()>& identify, const std::string& name,
                                        Duration life, const Link& link) {
  return store_.transact([&](Transaction& db) -> Result<Credential> {
    const auto who = identify();
    if (!who) return who.error();
    Credential made{
        .person = who->id, .name = name, .parent = link.token, .sponsor = sponsor_of(link), .expires = after(life)};
    made.resets = link.kind == LinkKind::sign_in && link.made_by != link.person;
    if (!link.token.empty()) {
      const auto tokens = valid_where(db, clock_(), "id", link.token);
      if (tokens.empty()) return refusal(ReasonCode::link_over);
      made.expires = std::min(made.expires, tokens.front().expires);
    }
    auto added = add(db, made);
    // End the member's other sign-ins, so that the member notices if somebody else has opened the reset link.
    if (added && added->resets) end_other_sign_ins(db, *added);
    return added;
  });
}

void Credentials::end_other_sign_ins(Transaction& db, const Credential& kept) {
  db.run("DELETE FROM credentials WHERE person = ? AND id != ? AND NOT is_token", {kept.person, kept.id});
  db.run("DELETE FROM links WHERE person = ?", {kept.person});
}

Result<Credential> Credentials::sign_in_with(const std::string& maker_id, const std::string& name) {
  return store_.transact([&](Transaction& db) {
    const auto child = child_of(db, maker_id, name);
    return child ? add(db, *child) : child;
  });
}

Result<Credential> Credentials::make_token(const std::string& maker_id, const std::string& name, bool reads_only,
                                           std::optional<Duration> life) {
  return store_.transact([&](Transaction& db) -> Result<Credential> {
    auto token = child_of(db, maker_id, name);
    if (!token) return token;
    const auto wanted = after(life.value_or(token_life_usual));
    const bool outlives = !token->parent.empty() && wanted > token->expires;
    if (outlives && life) return refusal({ReasonCode::token_outlives_maker, {{"at", format_utc(token->expires)}}});
    if (!outlives) token->expires = wanted;
    token->is_token = true;
    token->reads_only = token->reads_only || reads_only;
    return add(db, *token);
  });
}

Result<std::string> Credentials::token_for_link(const std::string& id) const {
  const auto child = store_.transact([&](Transaction& db) { return child_of(db, id, ""); });
  if (!child) return child.error();
  if (!child->sponsor.empty()) return refusal(ReasonCode::signed_in_by_colleague);
  return child->parent;
}

Result<Credential> Credentials::with_id(Transaction& db, const std::string& id) const {
  const auto found = valid_where(db, clock_(), "id", id);
  if (found.empty()) return refusal(ReasonCode::sign_in_over);
  return found.front();
}

Result<Credential> Credentials::find(std::string_view secret) const {
  return store_.transact([&](Transaction& db) -> Result<Credential> {
    const auto found = valid_where(db, clock_(), "secret_hash", to_hex(content_hash(secret)));
    if (!found.empty()) return found.front();
    return refusal(secret.starts_with(token_prefix) ? ReasonCode::own_token_over : ReasonCode::sign_in_over);
  });
}

Result<std::vector<Credential>> Credentials::list(const std::string& person) const {
  return store_.transact([&](Transaction& db) {
    const auto now = clock_();
    if (!person.empty()) return Result(valid_where(db, now, "person", person));
    auto all = valid_where(db, now, "is_token", true);
    for (auto& each : valid_where(db, now, "is_token", false)) all.push_back(std::move(each));
    return Result(std::move(all));
  });
}

Result<std::vector<Credential>> Credentials::list_of_organisation(const std::string& organisation) const {
  return store_.transact([&](Transaction& db) {
    return Result(
        valid_where(db, clock_(), "(SELECT organisation FROM people WHERE people.id = person)", organisation));
  });
}

Status Credentials::revoke(const std::string& person, const std::string& id) {
  return store_.transact([&](Transaction& db) -> Status {
    if (db.run("DELETE FROM credentials WHERE id = ? AND ? IN ('', person)", {id, person}) > 0) return success();
    return not_found({ReasonCode::token_not_found, {{"token", id}}});
  });
}

Status Credentials::sign_out(const std::string& id) {
  return store_.transact([&](Transaction& db) {
    db.run("DELETE FROM credentials WHERE id = ? AND NOT is_token", {id});
    return success();
  });
}

std::string Credentials::address_of(const std::string& person) const {
  const auto found = store_.transact(
      [&](Transaction& db) { return Result(db.rows("SELECT email FROM people WHERE id = ?", {person})); });
  return found && !found->empty() ? found->front().text(0) : "";
}

Status Credentials::note_address(const std::string& person, const std::string& address) {
  const auto email = mail_address(address);
  return store_.transact([&](Transaction& db) {
    db.run("UPDATE people SET email = ?1 WHERE id = ?2 AND ?1 NOT IN ('', email)", {email, person});
    return success();
  });
}

}  // namespace hansa::platform
