// Health: whether a running replica is ready for requests, by asking its server again and again.
#pragma once

#include "src/platform/services/surroundings.hpp"

namespace hansa::serving {

class Health {
 public:
  using Connect = std::function<void(AnswerTo<PortStream>)>;

  // A check is sent as a client's request would be.
  struct Probe {
    std::string path;  // empty: any response below 500 to "/" counts as ready
    std::string host;
    std::string prefix;
    bool has_open_requests = false;
  };

  // Begins or continues a check.
  void tick(Instant now, const Probe& probe, const Connect& connect);
  // Call this when the server has answered a client well. For a while, it then counts as busy if it can't take a check.
  void note_answer(Instant now, Duration took);
  // Call this while the host is silent: that time does not count against the server.
  void excuse(Instant now) { last_response_ = now; }
  // Call this when a request could not reach the server. The replica gets no requests until it has passed a check.
  void doubt(Instant now, Reason why);

  bool is_ready() const { return is_ready_; }
  // Whether the server refuses the site's name in a request, and accepts localhost, as Ollama does.
  bool has_local_host() const { return has_local_host_; }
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

  void follow(Instant now, const Probe& probe);
  void take_status(Instant now, const Probe& probe, unsigned status);
  void end_check(Instant now, Reason problem, bool is_busy = false);

  std::optional<Check> check_;
  Instant next_check_{};
  Instant last_response_{};
  std::optional<Instant> last_ready_;
  unsigned failures_ = 0;  // in a row
  bool is_ready_ = false;
  bool has_local_host_ = false;
  unsigned refusal_ = 0;  // not 0: the site's name got this status, and the present check tries localhost
  Instant busy_until_{};
  Reason problem_;
};

}  // namespace hansa::serving
