// Tokens: who may use the API over TCP, as whom, and until when.
//
// A token is an id, which may be known, and a secret of 256 random bits, which is shown once. The file keeps only the
// secret's hash: whoever reads it can use none of them. A hash without salt or stretching is enough for a secret that
// nobody chose. Any thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/api.hpp"
#include "hansa/types/crypto.hpp"

namespace hansa {

enum class TokenRole : std::uint8_t { reader, user, operator_ };
std::string_view to_word(TokenRole role);  // "operator"
std::optional<TokenRole> parse_role(std::string_view word);

struct Token {
  std::string id;
  std::string user;
  TokenRole role = TokenRole::user;
  WallTime created;
  WallTime expires;
  ContentHash secret_hash;
  std::string account{};  // the local one that root assigned to it; empty: none

  bool operator==(const Token&) const = default;
};

inline constexpr const char* site_token_id = "of the site";

class TokenBook {
 public:
  // The file is made with the first token. One that others can read is refused, as is one that makes no sense.
  static Result<std::unique_ptr<TokenBook>> open(std::string path, std::function<WallTime()> clock);

  struct Created {
    Token token;
    std::string text;  // shown once: what goes into $HANSA_TOKEN
  };
  // On disk when it returns.
  Result<Created> create(const std::string& user, TokenRole role, Duration valid_for, const std::string& account = {});
  Status revoke(const std::string& id);
  // It may wait for the disk, and must not call the book. Set it before threads share the book.
  void on_revoke(std::function<void(const std::string& id)> listener) { on_revoke_ = std::move(listener); }
  std::vector<Token> list() const;
  bool is_valid(const std::string& id) const;

  // Whose token this is; one sentence when it is nobody's, or expired.
  Result<Token> find(std::string_view text) const;

 private:
  TokenBook(std::string path, std::function<WallTime()> clock) : path_(std::move(path)), clock_(std::move(clock)) {}
  Status load();
  Status save(const std::map<std::string, Token>& tokens) const;

  std::string path_;
  std::function<WallTime()> clock_;
  std::function<void(const std::string&)> on_revoke_ = [](const std::string&) {};
  mutable std::mutex mutex_;
  std::map<std::string, Token> tokens_;
};

// A line of the file; any bytes give a token or nothing.
std::string write_token(const Token& token);
std::optional<Token> read_token(std::string_view line);

Caller caller_of(const Token& token);

}  // namespace hansa
