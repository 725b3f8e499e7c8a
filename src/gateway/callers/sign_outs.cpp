#include "src/gateway/callers/sign_outs.hpp"

#include <algorithm>
#include <cstring>
#include <fstream>
#include <sstream>

#include "messages/access.hpp"
#include "messages/limits.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/base/os/replace_file.hpp"

namespace hansa::gateway {

static Error cannot_keep_sign_outs(const std::string& path) {
  return internal_error({ReasonCode::sign_outs_not_kept, {{"path", path}, {"error", std::strerror(errno)}}});
}

Status SignOuts::load(std::string path, Listener listener) {
  path_ = std::move(path);
  listener_ = std::move(listener);
  std::ifstream file(path_);
  if (!file && errno != ENOENT) return cannot_keep_sign_outs(path_);
  for (std::string line, hash; std::getline(file, line);) {
    Entry entry;
    std::istringstream words(line);
    if (!(words >> entry.until.unix_ms >> entry.user_hash >> hash) || !parse_key<ContentHash>(hash))
      return corrupt({ReasonCode::sign_outs_damaged, {{"path", path_}}});
    entries_[hash] = entry;
  }
  return success();
}

Status SignOuts::add(std::string_view session, std::string_view user, WallTime until, WallTime now) {
  constexpr std::ptrdiff_t per_user_max = 256;
  const Entry added{to_hex(content_hash(user)), until};
  const auto is_own = [&](const auto& each) { return each.second.user_hash == added.user_hash; };
  const std::lock_guard writing(writing_);
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(entries_, [&](const auto& each) { return each.second.until < now; });
    if (std::count_if(entries_.begin(), entries_.end(), is_own) >= per_user_max)
      return overloaded({ReasonCode::too_many_at_once, {{"what", "sign-ins"}}});
    entries_[to_hex(content_hash(session))] = added;
  }
  if (listener_) listener_({to_hex(content_hash(session)), added.user_hash, until});
  return save();
}

Status SignOuts::restore(const SignOut& sign_out) {
  const std::lock_guard writing(writing_);
  {
    const std::lock_guard lock(mutex_);
    entries_[sign_out.session_hash] = {sign_out.user_hash, sign_out.until};
  }
  return save();
}

// The caller must hold `writing_`.
Status SignOuts::save() const {
  std::string text;
  for (const auto& [hash, entry] : entries_)
    text += std::to_string(entry.until.unix_ms) + ' ' + entry.user_hash + ' ' + hash + '\n';
  if (!path_.empty() && !replace_file(path_, text, {.is_synced = true})) return cannot_keep_sign_outs(path_);
  return success();
}

bool SignOuts::contains(std::string_view session) const {
  const std::lock_guard lock(mutex_);
  return entries_.contains(to_hex(content_hash(session)));
}

}  // namespace hansa::gateway
