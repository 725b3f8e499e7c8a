// Health: whether a running replica is ready for requests, by asking its server again and again.
#pragma once

#include "src/platform/services/surroundings.hpp"

namespace hansa::serving {

class Health {
 public:
  using Connect = std::function<void(AnswerTo<PortStream>)>;

  // Begins or continues a check. Without a `path`, any response below 500 to "/" counts as ready.
  void tick(Instant now, const std::string& path, const Connect& connect);
  // Call this when a request could not reach the server. The replica gets no requests until it has passed a check.
  void doubt(Instant now, Reason why);

  bool is_ready() const { return is_ready_; }
  bool was_ready() const { return last_ready_.has_value(); }
  // True if the replica was once ready, but has not been for a minute.
  bool is_failing(Instant now) const;
  // True if the replica was once ready, but has given no response at all for five minutes.
  bool is_dead(Instant now) const;
  // Why the replica is not ready; empty while it is.
  const Reason& problem() const { return problem_; }

 private:
  struct Check {
    Instant begun;
    Awaited<PortStream> opening{};
    Fd socket{};
    std::string response{};
  };

  void follow(Instant now, const std::string& path);
  void end_check(Instant now, Reason problem);

  std::optional<Check> check_;
  Instant next_check_{};
  Instant last_response_{};
  std::optional<Instant> last_ready_;
  unsigned failures_ = 0;  // in a row
  bool is_ready_ = false;
  Reason problem_;
};

}  // namespace hansa::serving
