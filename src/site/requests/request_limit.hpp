// RequestLimit: how much that users ask may wait for the controller and the disk.
//
// The gateway bounds connections and bytes; this bounds what they become: jobs on their way to the journal, other
// questions, and waits for more of a log. A caller whose share is used up gets 429 before anything was done.
// Operators have room of their own, so that they can always look and act. The daemon's own questions, which have no
// user's name, are let through.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "hansa/types/api.hpp"
#include "messages/limits.hpp"
#include "src/base/os/shares.hpp"

namespace hansa {

// Of one party, and of all operators. All users together have twice as much.
struct RequestLimitOptions {
  std::size_t jobs_max = 20'000;  // a larger request counts as this many
  std::size_t questions_max = 512;
  std::size_t followed_logs_max = 512;
};

class RequestLimit {
 public:
  using Answer = std::function<void(ApiReply)>;
  using LogAnswer = std::function<void(Result<LogPiece>)>;

  explicit RequestLimit(RequestLimitOptions bounds = {})
      : jobs_("submissions", bounds.jobs_max),
        questions_("requests", bounds.questions_max),
        logs_("followed logs", bounds.followed_logs_max) {}

  // The answer wrapped so that it gives its share back; an Error when there is no room. It may outlive the limit.
  Result<Answer> enter(const Caller& caller, const ApiCall& call, Answer answer) {
    if (caller.user.empty() || is_long_poll(call)) return answer;
    if (const auto* submit = std::get_if<SubmitJobs>(&call))
      return jobs_.enter(caller, submit->jobs.size(), std::move(answer));
    return questions_.enter(caller, 1, std::move(answer));
  }
  Result<LogAnswer> follow_log(const Caller& caller, LogAnswer answer) {
    return logs_.enter(caller, 1, std::move(answer));
  }

 private:
  class Room {
   public:
    Room(std::string_view what, std::size_t size)
        : what_(what), size_(size), users_(shared_by_users(2 * size)), operators_({.total = size}) {}

    template <class Reply>
    Result<std::function<void(Reply)>> enter(const Caller& caller, std::size_t amount,
                                             std::function<void(Reply)> answer) {
      auto& shares = caller.is_operator ? operators_ : users_;
      auto share = shares.take(holder_of(caller), std::clamp<std::size_t>(amount, 1, size_));
      if (!share) return overloaded({ReasonCode::too_many_at_once, {{"what", what_}}});
      // Copies of the answer may be kept after it was given.
      return std::function<void(Reply)>(
          [held = std::make_shared<Share>(std::move(share)), answer = std::move(answer)](Reply reply) {
            held->reset();
            answer(std::move(reply));
          });
    }

   private:
    std::string_view what_;
    std::size_t size_;
    Shares users_;
    Shares operators_;
  };

  // It holds nothing but its connection, of which the gateway has so many.
  static bool is_long_poll(const ApiCall& call) {
    const auto* get = std::get_if<GetJob>(&call);
    return get && get->wait > Duration{0};
  }

  Room jobs_;
  Room questions_;
  Room logs_;
};

}  // namespace hansa
