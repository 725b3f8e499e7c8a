#include "protocol/centre/pseudonyms.hpp"

#include "hansa/types/platform_user.hpp"
#include "protocol/wire/codec.hpp"

namespace hansa {
namespace {

constexpr std::size_t pseudonym_digits = 16;

// Lists what hosts need, so that a new field of JobHome stays at home until somebody adds it here.
JobHome home_for_hosts(const JobHome& home) {
  return {.folder = home.folder,
          .start_folder = home.start_folder,
          .folder_stays = home.folder_stays,
          .restarts = home.restarts,
          .stdout_path = home.stdout_path,
          .stderr_path = home.stderr_path,
          .family_only = home.family_only,
          .umask = home.umask,
          .mounts = home.mounts,
          .users_home = home.users_home,
          .is_remote = home.is_remote,
          .misses = home.misses};
}

}  // namespace

// Folds the key into a quarter of its size. That tells centres apart, and does not give the key away.
CentreMark mark_of(const IdentityKey& centre) {
  CentreMark mark = 0;
  for (std::size_t i = 0; i < centre.bytes.size(); ++i) mark ^= CentreMark{centre.bytes[i]} << (8 * (i % 8));
  return mark;
}

bool is_pseudonym_of_owner(std::string_view text) {
  return text.size() == pseudonym_digits && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

// Ed25519 signs the same bytes always alike, and this signature never leaves the daemon.
Pseudonyms::Pseudonyms(const Signatures& signatures) : signatures_(signatures) {
  const auto signature = signatures.sign("hansa/centre-secret/1:", "");
  secret_.assign(signature.bytes.begin(), signature.bytes.end());
}

std::string Pseudonyms::hex_of(const std::string& text, std::size_t digits) const {
  return to_hex(signatures_.hash(secret_ + text)).substr(0, digits);
}

StoreId Pseudonyms::alias_of(const StoreId& store) const {
  return make_alias(signatures_.identity(), signatures_.hash(secret_ + "store " + to_hex(store)));
}

// An organisation's user stays one, because hosts keep organisations apart more strictly than other guests.
std::string Pseudonyms::user_of(const std::string& owner, const std::string& user) const {
  const auto person = hex_of("user " + owner + user, person_id_size);
  if (!is_platform_user(user)) return "u" + person;
  return platform_user(hex_of("organisation " + owner + organisation_id_of(user), organisation_id_size), person);
}

Shared<JobRequest> Pseudonyms::passed_on(const JobRequest& request, const IdentityKey& origin_key,
                                         const std::string& origin_region) const {
  const auto owner = hex_of("owner " + to_hex(origin_key) + request.route->owner, pseudonym_digits);
  auto passed = request;
  passed.route = JobRoute{.owner = owner, .region = request.route->exists() ? request.route->region : origin_region};
  passed.user = user_of(owner, request.user);
  passed.dependencies.clear();
  passed.wishes.excluded.clear();
  auto home = home_for_hosts(*request.home);
  if (!request.home->budget.empty())
    home.budget = "b" + hex_of("budget " + owner + request.home->budget, pseudonym_digits);
  passed.home = std::move(home);
  return passed;
}

EncodedPayload without_addresses(const EncodedPayload& payload) {
  const auto decoded = decode<JobPayload>(*payload);
  if (!decoded) return payload;  // the host will refuse to start it
  auto passed = *decoded;
  auto& options = passed.passed_through;
  for (auto* option : {&options.mail_user, &options.account, &options.qos}) option->reset();
  // A job that was submitted from inside another job has that job's variables. The host sets them anew.
  for (const auto* name : {"HANSA_SITE", "HANSA_ORIGIN", "HANSA_CENTRE", "HANSA_JOB_ID", "HANSA_JOB_USER", "HANSA_RUN",
                           "HANSA_CHECKPOINT_FROM"})
    passed.environment.erase(name);
  if (passed.checkpoint.source.exists()) passed.checkpoint.source.site = {"elsewhere"};
  return passed == *decoded ? payload : EncodedPayload(encode(passed));
}

}  // namespace hansa
