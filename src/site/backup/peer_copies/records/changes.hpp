// The changes outside the journal that must outlive a restore from an older backup, and their bytes.
//
// Two peers keep each batch of changes, sealed with this site's key. Batches return in any order and more than once. So
// a change is either final, or it has a version that grows with time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa::sealed {

// --- Of a platform

struct Organisation {
  std::string name, contact, registry_number, purpose;
  std::int64_t state = 0;  // a platform::OrgState
  std::string reason;
  std::int64_t registered_ms = 0;

  bool operator==(const Organisation&) const = default;
};

struct Member {
  std::string issuer, subject, name;
  std::int64_t since_ms = 0;
  std::string organisation;
  std::int64_t is_administrator = 0;
  std::string email, password_hash, password_sponsor;

  bool operator==(const Member&) const = default;
};

struct FormerMember {
  std::string name;

  bool operator==(const FormerMember&) const = default;
};

// --- Of any site

struct SignOut {
  std::string user_hash;
  std::int64_t until_ms = 0;  // when the session would have expired

  bool operator==(const SignOut&) const = default;
};

struct Ban {
  bool operator==(const Ban&) const = default;
};

struct DatasetSites {
  std::string sites;           // with spaces between them; empty for all
  std::string oldest_version;  // the hash of the data set's oldest version

  bool operator==(const DatasetSites&) const = default;
};

// Kinds are stored by number. A release ignores the numbers that it does not know.
enum class Kind : std::uint8_t {
  organisation = 0,    // Organisation
  person = 1,          // Member, or nothing for a person who was removed
  credential = 2,      // a person's sign-in or token has ended
  link = 3,            // an invitation link was used or withdrawn
  former_member = 4,   // FormerMember
  password = 9,        // a password has ended; the id is the person's, followed by the end of the old hash
  token = 10,          // an operator revoked a token
  session = 11,        // SignOut; the id is the session's hash
  invitation = 12,     // an invitation for a site was withdrawn
  ban = 13,            // Ban, or nothing when it was lifted; the id is the site's name
  dataset_sites = 14,  // DatasetSites; the id is the hash of the owner, a slash and the data set's name
};

constexpr bool is_of_platform(Kind kind) {
  return kind < Kind::token;
}

struct Change {
  Kind kind = Kind::organisation;
  std::string id;
  std::int64_t version = 0;
  std::variant<std::monostate, Organisation, Member, FormerMember, SignOut, Ban, DatasetSites> record{};

  bool operator==(const Change&) const = default;
};
using Batch = std::vector<Change>;

// A batch of just one revoked token is written as "token ID", the form that release 0.4.0 reads.
std::string to_bytes(const Batch& batch);
// Leaves out changes of unknown kinds. Returns nullopt if the bytes are not a batch.
std::optional<Batch> read_batch(std::string_view bytes);

// Supplies the changes to send, and applies those that peers return. Any thread; the calls may wait for the disk.
class ChangeSource {
 public:
  virtual ~ChangeSource() = default;
  // Returns an empty batch when all changes are sent.
  virtual Result<Batch> next_batch() const = 0;
  virtual Status mark_sent(const Batch& batch) = 0;
  virtual Status apply(const Batch& batch) = 0;
};

}  // namespace hansa::sealed
