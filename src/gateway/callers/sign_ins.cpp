#include "src/gateway/callers/sign_ins.hpp"

#include <algorithm>
#include <boost/algorithm/hex.hpp>
#include <nlohmann/json.hpp>

#include "messages/access.hpp"
#include "messages/limits.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/gateway/callers/callers.hpp"

namespace hansa::gateway {
namespace {

constexpr std::int64_t code_life_ms = 600'000;
constexpr std::int64_t session_life_ms = 43'200'000;
constexpr std::ptrdiff_t codes_per_user_max = 256;

}  // namespace

// BLAKE2b resists length extension, so hashing the key in front of the claims gives a secure MAC.
std::string SignIns::seal(std::string_view claims) const {
  return "session_" + to_hex(content_hash(key_ + '\n' + std::string(claims))) + "_" + std::string(claims);
}

Result<SignIns::Secret> SignIns::make_code(const Caller& caller) {
  std::erase_if(codes_, [now = clock_()](const auto& each) { return each.second.expires < now; });
  const auto is_own = [&](const auto& each) { return each.second.caller.user == caller.user; };
  if (std::count_if(codes_.begin(), codes_.end(), is_own) >= codes_per_user_max)
    return overloaded({ReasonCode::too_many_at_once, {{"what", "sign-ins"}}});
  Secret code{"code_" + to_hex(random_key<BidId>()), {clock_().unix_ms + code_life_ms}};
  codes_[code.text] = {caller, code.expires};
  return code;
}

Result<Caller> SignIns::use_code(std::string_view code) {
  const auto entry = codes_.extract(std::string(code));
  if (entry.empty() || entry.mapped().expires < clock_()) return refusal(ReasonCode::session_over);
  return entry.mapped().caller;
}

SignIns::Secret SignIns::begin(const Caller& caller) const {
  const WallTime expires{clock_().unix_ms + session_life_ms};
  // A session never carries the account root: what only root may do needs the Unix socket.
  const auto account = caller.account == "root" ? "" : caller.account;
  std::string claims;
  nlohmann::json::to_msgpack({expires.unix_ms, caller.user, caller.is_operator, caller.reads_only, caller.token,
                              account, to_hex(random_key<BidId>())},
                             claims);
  return {seal(boost::algorithm::hex(claims)), expires};
}

Result<Caller> SignIns::find(std::string_view session) const {
  const std::string text(session.substr(session.rfind('_') + 1));
  if (!same_token(session, seal(text)) || ended_.contains(session)) return refusal(ReasonCode::session_over);
  const auto claims = nlohmann::json::from_msgpack(boost::algorithm::unhex(text));
  Caller caller{
      .user = claims[1], .is_operator = claims[2], .reads_only = claims[3], .token = claims[4], .account = claims[5]};
  const bool has_ground =
      caller.token.empty() || caller.token == site_token_id || (tokens_ != nullptr && tokens_->is_valid(caller.token));
  if (!has_ground || claims[0] < clock_().unix_ms) return refusal(ReasonCode::session_over);
  return caller;
}

Status SignIns::end(const std::string& session, const Caller& caller) {
  return ended_.add(session, caller.user, {clock_().unix_ms + session_life_ms}, clock_());
}

}  // namespace hansa::gateway
