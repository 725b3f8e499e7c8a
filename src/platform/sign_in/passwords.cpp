#include "src/platform/sign_in/passwords.hpp"

#include "messages/access.hpp"
#include "messages/limits.hpp"
#include "messages/platform.hpp"
#include "messages/sign_in.hpp"
#include "src/platform/sign_in/password_hash.hpp"
#include "src/site/store/platform_store.hpp"

namespace hansa::platform {
namespace {

constexpr Duration life_by_password = std::chrono::hours(24 * 30);
constexpr std::int64_t reset_ms_max = 3'600'000;  // how long a reset link waives the old password

ThrottleOptions attempts(double burst, double per_minute) {
  return {burst, per_minute, 600, 600, 16'384};
}

struct PasswordOwner {
  std::string person, hash, sponsor;
};

Result<PasswordOwner> owner_of(Transaction& db, const std::string& email) {
  const auto found = db.rows(
      "SELECT id, password_hash, password_sponsor FROM people WHERE email = ? AND password_hash != ''", {email});
  return found.empty() ? PasswordOwner() : PasswordOwner{found[0].text(0), found[0].text(1), found[0].text(2)};
}

Status store_password(Transaction& db, const Credential& by, const std::string& email, const std::string& hash) {
  if (const auto owner = owner_of(db, email)->person; !owner.empty() && owner != by.person)
    return refusal(ReasonCode::email_taken);
  db.run("UPDATE people SET email = ?, password_hash = ?, password_sponsor = ? WHERE id = ?",
         {email, hash, by.sponsor, by.person});
  return success();
}

}  // namespace

// `pairs_` allows one client fewer attempts on an account than `accounts_` does, so one attacker can't lock it.
Passwords::Passwords(PlatformStore& store, Credentials& credentials, std::function<Instant()> clock,
                     AdapterHost& adapters)
    : store_(store),
      credentials_(credentials),
      clock_(std::move(clock)),
      sources_(attempts(60, 60)),
      pairs_(attempts(10, 1)),
      accounts_(attempts(30, 3)),
      applications_(attempts(10, 0.2)),
      changes_(attempts(10, 1)),
      adapter_(adapters, {.name = "passwords", .sharing = rule_of(SharedResource::password_checks)}) {}

bool Passwords::admits(Throttle& throttle, const std::string& key) {
  const std::lock_guard lock(mutex_);
  return throttle.admits(key, clock_());
}

void Passwords::forgive(const std::string& account, const std::string& source) {
  const std::lock_guard lock(mutex_);
  pairs_.forgive(account + ' ' + source);
  accounts_.forgive(account);
}

template <class T>
void Passwords::attempt(const PasswordForm& form, const std::string& account, std::function<Result<T>()> work,
                        const AnswerTo<T>& done) {
  if (!admits(sources_, form.source) || !admits(pairs_, account + ' ' + form.source) || !admits(accounts_, account))
    return done(overloaded(ReasonCode::password_attempts));
  run<T>(form, std::move(work), done);
}

template <class T>
void Passwords::run(const PasswordForm& form, std::function<Result<T>()> work, const AnswerTo<T>& done) {
  const AdapterTimeout timeout{std::chrono::seconds(15),
                               overloaded({ReasonCode::too_many_at_once, {{"what", "sign-ins"}}})};
  adapter_.ask_for<T>(timeout, std::move(work), done, {.party = form.source});
}

Result<Credential> Passwords::verify(const PasswordForm& form) {
  const auto owner = store_.transact([&](Transaction& db) { return owner_of(db, form.email); });
  if (!owner) return owner.error();
  if (!matches_hash(form.password, owner->hash)) return refusal(ReasonCode::password_wrong);
  forgive(form.email, form.source);
  return store_.transact([&](Transaction& db) -> Result<Credential> {
    if (owner_of(db, form.email)->hash != owner->hash) return refusal(ReasonCode::password_wrong);  // reset meanwhile
    return credentials_.add(db, {.person = owner->person,
                                 .name = form.device,
                                 .sponsor = owner->sponsor,
                                 .expires = credentials_.after(life_by_password)});
  });
}

void Passwords::sign_in(const PasswordForm& form, const AnswerTo<Credential>& done) {
  const auto work = [this, form] { return verify(form); };
  attempt<Credential>(form, form.email, work, done);
}

void Passwords::apply(const PasswordForm& form, const std::function<Result<Person>()>& enrol,
                      const AnswerTo<Credential>& done) {
  if (auto sound = check_new_password(form.password, form.email); !sound) return done(sound.error());
  if (!admits(applications_, form.source)) return done(overloaded(ReasonCode::registration_rate));
  const auto work = [this, form, enrol]() -> Result<Credential> {
    const auto hash = hash_password(form.password);
    if (!hash) return hash.error();
    return store_.transact([&](Transaction& db) -> Result<Credential> {
      auto made = credentials_.sign_in(enrol, form.device, life_by_password);
      if (auto stored = made ? store_password(db, *made, form.email, *hash) : success(); !stored) return stored.error();
      return made;
    });
  };
  attempt<Credential>(form, "new " + form.email, work, done);
}

Status Passwords::replace(const PasswordState& before, const PasswordForm& form) {
  if (before.needs_current && !matches_hash(form.current, before.hash))
    return refusal(ReasonCode::current_password_wrong);
  const auto hash = hash_password(form.password);
  if (!hash) return hash.error();
  return store_.transact([&](Transaction& db) -> Status {
    const auto present = state(before.credential.id);
    if (!present) return present.error();
    if (present->hash != before.hash) return refusal(ReasonCode::current_password_wrong);
    if (!before.hash.empty() || before.credential.resets) {
      Credentials::end_other_sign_ins(db, before.credential);
      db.run("UPDATE people SET reset_by = '' WHERE id = ?", {before.credential.person});
    }
    return store_password(db, before.credential, form.email, *hash);
  });
}

void Passwords::set(const std::string& credential, const PasswordForm& form, const AnswerTo<Unit>& done) {
  const auto before = state(credential);
  if (!before) return done(before.error());
  if (!before->may_set) return done(before->may_set);
  if (auto sound = check_new_password(form.password, form.email); !sound) return done(sound);
  const auto work = [this, before, form] { return replace(*before, form); };
  // Changes have their own throttle, so that visitors' failed sign-ins can't keep people from setting a password.
  if (!admits(changes_, before->credential.person)) return done(overloaded(ReasonCode::password_attempts));
  run<Unit>(form, work, done);
}

Result<PasswordState> Passwords::state(const std::string& credential) const {
  return store_.transact([&](Transaction& db) -> Result<PasswordState> {
    const auto by = credentials_.with_id(db, credential);
    if (!by) return by.error();
    const auto rows = db.rows("SELECT email, password_hash, issuer FROM people WHERE id = ?", {by->person});
    if (rows.empty()) return refusal(ReasonCode::sign_in_over);
    PasswordState found{*by, rows[0].text(0), rows[0].text(1)};
    const bool resets = by->resets && credentials_.clock_().unix_ms - by->created.unix_ms < reset_ms_max;
    found.needs_current = !found.hash.empty() && !resets;
    if (by->is_token || !by->parent.empty()) found.may_set = refusal(ReasonCode::password_by_token);
    if (!rows[0].text(2).empty()) found.may_set = refusal(ReasonCode::password_at_provider);
    return found;
  });
}

bool Passwords::has_any() const {
  const auto found = store_.transact(
      [](Transaction& db) { return Result(db.number("SELECT 1 FROM people WHERE password_hash != '' LIMIT 1")); });
  return found && *found != 0;
}

}  // namespace hansa::platform
