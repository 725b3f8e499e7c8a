// Passwords: how people without an identity provider sign in again.
//
// A password never gives more than the sign-in that set it. So a token, or a sign-in made with one, can't set a
// password, and a password set through an administrator's link ends with that administrator's role. Any thread. A call
// with `done` never blocks, and answers within 15 s. Two hashes run at once, outside any transaction.
#pragma once

#include <mutex>

#include "src/base/os/adapter.hpp"
#include "src/base/os/throttle.hpp"
#include "src/platform/sign_in/credentials.hpp"

namespace hansa::platform {

struct PasswordForm {
  std::string email;  // as mail_address() gives it
  std::string password;
  std::string current;  // the password that it replaces
  std::string device;
  std::string source;  // the key for rate limits: a network address, or a person
};

// A person's password, and whether `credential` may change it.
struct PasswordState {
  Credential credential;
  std::string email;
  std::string hash;  // empty: none is set
  bool needs_current = false;
  Status may_set = success();
};

class Passwords {
 public:
  Passwords(PlatformStore& store, Credentials& credentials, std::function<Instant()> clock, AdapterHost& adapters);

  void sign_in(const PasswordForm& form, const AnswerTo<Credential>& done);
  // Adds a person by calling `enrol`, sets this password, and signs the person in. A failure undoes all three.
  void apply(const PasswordForm& form, const std::function<Result<Person>()>& enrol, const AnswerTo<Credential>& done);
  // Sets a password. Replacing or resetting one ends the person's other sign-ins and sign-in links, but no tokens.
  void set(const std::string& credential, const PasswordForm& form, const AnswerTo<Unit>& done);

  Result<PasswordState> state(const std::string& credential) const;
  bool has_any() const;

 private:
  template <class T>
  void attempt(const PasswordForm& form, const std::string& account, std::function<Result<T>()> work,
               const AnswerTo<T>& done);
  template <class T>
  void run(const PasswordForm& form, std::function<Result<T>()> work, const AnswerTo<T>& done);
  bool admits(Throttle& throttle, const std::string& key);
  void forgive(const std::string& account, const std::string& source);
  Result<Credential> verify(const PasswordForm& form);
  Status replace(const PasswordState& before, const PasswordForm& form);

  PlatformStore& store_;
  Credentials& credentials_;
  const std::function<Instant()> clock_;
  std::mutex mutex_;  // guards the throttles
  Throttle sources_, pairs_, accounts_, applications_, changes_;
  const Adapter<> adapter_;
};

}  // namespace hansa::platform
