// Following a job through a restart of the daemon.
//
// A restart ends no job, so it must not end `hansa wait` or `hansa logs -f` either: a script would think that
// the job has failed.
#pragma once

#include <chrono>
#include <functional>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// The time, and what lets some of it pass.
struct Pauses {
  std::function<std::chrono::steady_clock::time_point()> now;
  std::function<void()> pass;
};

// What `ask` answers. While nobody can be reached it is asked again, for a minute at most; standard error is told once.
Result<Reply> ask_until_reached(const std::function<Result<Reply>()>& ask, const Pauses& pauses);

// What `ask` answers. A restored site takes no jobs until it knows that its original is dead, and `is_in_doubt` tells
// whether that is why it refuses. It is then asked again, for two minutes at most; standard error is told once.
Result<Reply> ask_until_original_is_dead(const std::function<Result<Reply>()>& ask,
                                         const std::function<bool()>& is_in_doubt, const Pauses& pauses);
// As daemon.ask for a submission, with that patience.
Result<Reply> ask_to_submit(Daemon& daemon, const Ask& submission);

// As daemon.ask for news of `target`, which may take some seconds to come, with that patience for a daemon that has
// answered before. So the first question doesn't wait for news: a restart may come sooner.
Result<Reply> ask_for_news(Daemon& daemon, const std::string& target, const std::string& wait);

}  // namespace hansa::client
