// A batch is a JSON array of changes, each as [kind, id, version, fields]. New fields are appended.
#include "src/site/backup/peer_copies/records/changes.hpp"

#include <nlohmann/json.hpp>
#include <tuple>

namespace hansa::sealed {
namespace {

using nlohmann::json;

constexpr std::string_view lone_token_prefix = "token ";

auto fields_of(Organisation& it) {
  return std::tie(it.name, it.contact, it.registry_number, it.purpose, it.state, it.reason, it.registered_ms);
}
auto fields_of(Member& it) {
  return std::tie(it.issuer, it.subject, it.name, it.since_ms, it.organisation, it.is_administrator, it.email,
                  it.password_hash, it.password_sponsor);
}
auto fields_of(FormerMember& it) {
  return std::tie(it.name);
}
auto fields_of(SignOut& it) {
  return std::tie(it.user_hash, it.until_ms);
}
auto fields_of(Ban&) {
  return std::tie();
}
auto fields_of(DatasetSites& it) {
  return std::tie(it.sites, it.oldest_version);
}

json write_record(std::monostate) {
  return nullptr;
}
json write_record(auto record) {
  auto list = json::array();
  std::apply([&](const auto&... field) { (list.push_back(field), ...); }, fields_of(record));
  return list;
}

void read_field(const json& list, std::size_t at, std::string& into) {
  if (at < list.size() && list[at].is_string()) into = list[at];
}
void read_field(const json& list, std::size_t at, std::int64_t& into) {
  if (at < list.size() && list[at].is_number_integer()) into = list[at];
}

// Missing fields keep their defaults, because release 0.3.0 wrote fewer fields.
template <class Record>
decltype(Change::record) read_record(const json& list) {
  if (!list.is_array()) return {};
  Record record;
  [[maybe_unused]] std::size_t at = 0;
  std::apply([&](auto&... field) { (read_field(list, at++, field), ...); }, fields_of(record));
  return record;
}

std::optional<decltype(Change::record)> read_record_of(Kind kind, const json& list) {
  switch (kind) {
    case Kind::organisation:
      return read_record<Organisation>(list);
    case Kind::person:
      return read_record<Member>(list);
    case Kind::former_member:
      return read_record<FormerMember>(list);
    case Kind::session:
      return read_record<SignOut>(list);
    case Kind::ban:
      return read_record<Ban>(list);
    case Kind::dataset_sites:
      return read_record<DatasetSites>(list);
    case Kind::credential:
    case Kind::link:
    case Kind::password:
    case Kind::token:
    case Kind::invitation:
      return std::monostate();
  }
  return std::nullopt;
}

bool is_change(const json& each) {
  return each.is_array() && each.size() >= 4 && each[0].is_number_unsigned() && each[0] <= UINT8_MAX &&
         each[1].is_string() && each[2].is_number_integer();
}

}  // namespace

std::string to_bytes(const Batch& batch) {
  if (batch.size() == 1 && batch.front().kind == Kind::token) return std::string(lone_token_prefix) + batch.front().id;
  auto list = json::array();
  for (const auto& change : batch) {
    const auto fields = std::visit([](const auto& record) { return write_record(record); }, change.record);
    list.push_back({change.kind, change.id, change.version, fields});
  }
  return list.dump(-1, ' ', false, json::error_handler_t::replace);
}

std::optional<Batch> read_batch(std::string_view bytes) {
  if (bytes.starts_with(lone_token_prefix))
    return Batch{{.kind = Kind::token, .id = std::string(bytes.substr(lone_token_prefix.size()))}};
  const auto list = json::parse(bytes, nullptr, false);
  if (!list.is_array()) return std::nullopt;
  Batch batch;
  for (const auto& each : list) {
    if (!is_change(each)) return std::nullopt;
    const auto kind = each[0].get<Kind>();
    if (auto record = read_record_of(kind, each[3]))
      batch.push_back({kind, each[1].get<std::string>(), each[2].get<std::int64_t>(), std::move(*record)});
  }
  return batch;
}

}  // namespace hansa::sealed
