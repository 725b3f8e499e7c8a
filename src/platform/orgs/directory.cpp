#include "src/platform/orgs/directory.hpp"

#include "src/site/store/platform_store.hpp"

namespace hansa::platform {

static constexpr const char* directory_tables = R"(
CREATE TABLE organisations (
  id TEXT PRIMARY KEY, name TEXT NOT NULL COLLATE NOCASE, contact TEXT NOT NULL, registry_number TEXT NOT NULL,
  purpose TEXT NOT NULL, state INTEGER NOT NULL, reason TEXT NOT NULL, registered INTEGER NOT NULL);
CREATE TABLE people (
  id TEXT PRIMARY KEY, issuer TEXT NOT NULL, subject TEXT NOT NULL, name TEXT NOT NULL, since INTEGER NOT NULL,
  organisation TEXT REFERENCES organisations ON DELETE SET NULL, is_administrator INTEGER NOT NULL DEFAULT 0,
  UNIQUE (issuer, subject));
CREATE INDEX people_by_organisation ON people (organisation, since);
CREATE TABLE links (
  id TEXT PRIMARY KEY, secret_hash TEXT NOT NULL UNIQUE, kind INTEGER NOT NULL,
  organisation TEXT REFERENCES organisations ON DELETE CASCADE, person TEXT REFERENCES people ON DELETE CASCADE,
  name TEXT NOT NULL, made_by TEXT REFERENCES people ON DELETE CASCADE, token TEXT NOT NULL,
  expires INTEGER NOT NULL);
CREATE INDEX links_by_organisation ON links (organisation);
CREATE TABLE recent_registrations (person TEXT NOT NULL, at INTEGER NOT NULL);
)";

// Charges refer to users (platform_user.hpp) who may have left, so keep their names. States 1, 3: approved, suspended.
constexpr const char* former_member_tables = R"(
CREATE TABLE former_members (user TEXT PRIMARY KEY, name TEXT NOT NULL);
CREATE TRIGGER member_left AFTER DELETE ON people
  WHEN old.name != '' AND (SELECT state FROM organisations WHERE id = old.organisation) IN (1, 3) BEGIN
  DELETE FROM former_members WHERE user = 'org:' || old.organisation || ':' || old.id;
  INSERT INTO former_members VALUES ('org:' || old.organisation || ':' || old.id, old.name);
END;
)";

// The people who came by an operator's link. Their registrations have limits of their own, which visitors can't use up.
// The INSERT covers older stores: there, a person without provider and organisation can only have come by a link.
constexpr const char* invited_people_table = R"(
CREATE TABLE invited_people (person TEXT PRIMARY KEY REFERENCES people ON DELETE CASCADE);
INSERT INTO invited_people SELECT id FROM people WHERE issuer = '' AND organisation IS NULL;
)";

Result<std::unique_ptr<Directory>> Directory::open(PlatformStore& store, DirectoryOptions options) {
  if (auto made = store.migrate("directory", {directory_tables}); !made) return made.error();
  if (auto made = store.migrate("former members", {former_member_tables}); !made) return made.error();
  if (auto made = store.migrate("invited people", {invited_people_table}); !made) return made.error();
  return std::unique_ptr<Directory>(new Directory(store, std::move(options)));
}

}  // namespace hansa::platform
