// SignIns: short sessions of the web page, and the one-time codes that `hansa web` signs in with.
//
// A session's token says who its holder is and until when, under a keyed hash. So sessions cost no memory and outlast a
// restart. Codes are kept in memory. Only end() may be called outside the gateway's thread.
// The people of a platform have stored sign-ins instead of these sessions (platform/sign_in/credentials.hpp).
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "hansa/types/api.hpp"
#include "src/gateway/callers/sign_outs.hpp"
#include "src/platform/tokens/tokens.hpp"

namespace hansa::gateway {

class SignIns {
 public:
  // A session that was begun with one of `tokens` ends when that token does.
  SignIns(std::string key, const TokenBook* tokens, std::function<WallTime()> clock)
      : key_(std::move(key)), tokens_(tokens), clock_(std::move(clock)) {}

  static bool is_code(std::string_view text) { return text.starts_with("code_"); }
  static bool is_session(std::string_view text) { return text.starts_with("session_"); }

  struct Secret {
    std::string text;
    WallTime expires;
  };
  Result<Secret> make_code(const Caller& caller);
  Result<Caller> use_code(std::string_view code);

  Secret begin(const Caller& caller) const;
  Result<Caller> find(std::string_view session) const;
  Status end(const std::string& session, const Caller& caller);
  SignOuts& sign_outs() { return ended_; }

 private:
  struct Entry {
    Caller caller;
    WallTime expires;
  };
  std::string seal(std::string_view claims) const;

  const std::string key_;
  const TokenBook* tokens_;
  const std::function<WallTime()> clock_;
  std::map<std::string, Entry> codes_;
  SignOuts ended_;
};

}  // namespace hansa::gateway
