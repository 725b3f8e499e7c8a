// Directory: links of invitation. The store keeps only the hash of a link's secret.
#include "messages/platform.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/platform/orgs/directory.hpp"
#include "src/site/store/platform_store.hpp"

namespace hansa::platform {
namespace {

constexpr std::size_t link_id_size = 12;

std::vector<Link> open_links_where(Transaction& db, WallTime now, const std::string& condition, SqlValue value) {
  const std::string select = "SELECT id, kind, organisation, person, name, made_by, token, expires FROM links ";
  std::vector<Link> found;
  for (const auto& row : db.rows(select + "WHERE expires > ? AND " + condition + " ORDER BY rowid", {now, value})) {
    found.push_back({row.text(0), static_cast<LinkKind>(row.integer(1)), row.text(2), row.text(3), row.text(4),
                     row.text(5), row.text(6), row.time(7), ""});
  }
  return found;
}

bool adds_member(const Link& link) {
  return link.kind == LinkKind::member || link.kind == LinkKind::administrator;
}

Status check_room(const Result<Organisation>& organisation, std::int64_t members_max) {
  if (!organisation) return organisation.error();
  if (!organisation->was_approved()) return refusal(ReasonCode::organisation_not_approved);
  if (organisation->members >= members_max) return refusal({ReasonCode::members_limit, {{"most", members_max}}});
  return success();
}

}  // namespace

Result<Link> Directory::make_link(Link link, Duration valid_for) {
  const auto now = options_.clock();
  link.id = to_hex(random_key<BidId>()).substr(0, link_id_size);
  link.secret = std::string(link_prefix) + to_hex(random_key<BidId>());
  link.expires = {now.unix_ms + valid_for / std::chrono::milliseconds(1)};
  return store_.transact([&](Transaction& db) -> Result<Link> {
    const auto room = adds_member(link) ? check_room(organisation(link.organisation), options_.members_max) : success();
    if (!room) return room.error();
    if (const auto who = person(link.person); who && !who->issuer.empty()) return refusal(ReasonCode::has_provider);
    db.run("DELETE FROM links WHERE expires <= ? OR person = ?", {now, link.person});
    const auto most = link.organisation.empty() ? options_.newcomers_max : options_.members_max;
    if (db.number("SELECT count(*) FROM links WHERE organisation IS nullif(?, '')", {link.organisation}) >= most)
      return refusal({ReasonCode::links_limit, {{"most", most}}});
    db.run("INSERT INTO links VALUES (?, ?, ?, nullif(?, ''), nullif(?, ''), ?, nullif(?, ''), ?, ?)",
           {link.id, to_hex(content_hash(link.secret)), static_cast<int>(link.kind), link.organisation, link.person,
            link.name, link.made_by, link.token, link.expires});
    return link;
  });
}

Result<std::vector<Link>> Directory::links(const std::string& organisation) const {
  return store_.transact([&](Transaction& db) {
    return Result(open_links_where(db, options_.clock(), "organisation IS nullif(?, '')", organisation));
  });
}

Status Directory::withdraw_link(const std::string& organisation, const std::string& id) {
  return store_.transact([&](Transaction& db) {
    const auto deleted = db.run("DELETE FROM links WHERE id = ? AND organisation IS nullif(?, '')", {id, organisation});
    return deleted > 0 ? success() : Status(not_found(ReasonCode::link_over));
  });
}

Result<Link> Directory::find_link(std::string_view secret) const {
  return store_.transact([&](Transaction& db) -> Result<Link> {
    const auto found = open_links_where(db, options_.clock(), "secret_hash = ?", to_hex(content_hash(secret)));
    if (found.empty()) return refusal(ReasonCode::link_over);
    if (const auto own = organisation(found.front().organisation); own && own->state == OrgState::suspended)
      return refusal(ReasonCode::link_of_suspended);
    return found.front();
  });
}

Status Directory::join(const Person& who, const Link& link) {
  return store_.transact([&](Transaction& db) -> Status {
    if (auto left = give_up_registration(who); !left) return left;
    if (auto room = check_room(organisation(link.organisation), options_.members_max); !room) return room;
    db.run("UPDATE people SET organisation = ?, is_administrator = ? WHERE id = ?",
           {link.organisation, link.kind == LinkKind::administrator, who.id});
    return success();
  });
}

Result<Person> Directory::redeem(std::string_view secret, const std::string& person_id, const std::string& name) {
  return store_.transact([&](Transaction& db) -> Result<Person> {
    const auto link = find_link(secret);
    if (!link) return link.error();
    db.run("DELETE FROM links WHERE id = ?", {link->id});
    if (link->kind == LinkKind::sign_in) return person(link->person);
    auto who = person_id.empty() ? sign_in({"", random_token(), name.empty() ? link->name : name}) : person(person_id);
    if (who && !adds_member(*link)) db.run("INSERT OR IGNORE INTO invited_people VALUES (?)", {who->id});
    if (!who || !adds_member(*link)) return who;
    if (auto joined = join(*who, *link); !joined) return joined.error();
    return person(who->id);
  });
}

}  // namespace hansa::platform
