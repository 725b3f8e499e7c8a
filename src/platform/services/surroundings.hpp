// What services need of the daemon around them. Everything referred to here must outlive the actors of `adapters`.
#pragma once

#include <future>

#include "src/platform/tokens/tokens.hpp"
#include "src/site/requests/ask_controller.hpp"
#include "src/site/requests/run_index.hpp"
#include "src/site/streams/stream_access.hpp"

namespace hansa::serving {

struct Mail {
  std::string user;
  Reason subject;
  Reason text;
  std::string quoted{};  // lines that follow the text
  bool is_about_money = false;
  std::string screen = "services";  // of the page, for a person of an organisation
  std::string address{};            // for a local user; empty: the user's name
};

struct Surroundings {
  SiteName site;
  std::string url;  // of the site, without a slash at its end
  AskController controller;
  ApiHandler& api;
  const RunIndex& jobs;
  StreamAccess& streams;
  TokenBook& keys;  // kept apart from the API's tokens
  AdapterHost& adapters;
  std::function<Now()> clock;
  std::function<bool(const std::string& user)> is_suspended;
  std::function<WallTime()> in_doubt_before;  // as in PlatformAccess
  std::function<void(Mail)> mail;
};

// Services act with the rights of their submitters.
inline Caller submitter_of(const JobRequest& request) {
  const auto& home = *request.home;
  const auto kind = home.by_namesake ? UserKind::namesake : home.by_token ? UserKind::token : UserKind::local;
  return {.user = request.user, .account = home.account, .kind = kind};
}

// An answer that an actor polls for at each tick. This object may be destroyed before the answer comes.
template <class T>
class Awaited {
 public:
  bool is_open() const { return answer_.valid(); }
  // Returns the callback that delivers the answer.
  AnswerTo<T> ask() {
    told_ = std::make_shared<std::promise<Result<T>>>();
    answer_ = told_->get_future();
    return [told = told_](Result<T> result) { told->set_value(std::move(result)); };
  }
  // Returns the answer once, and nothing while it has not come.
  std::optional<Result<T>> take() {
    if (!is_open() || answer_.wait_for(Duration{0}) != std::future_status::ready) return std::nullopt;
    return answer_.get();
  }

 private:
  std::shared_ptr<std::promise<Result<T>>> told_;
  std::future<Result<T>> answer_;
};

}  // namespace hansa::serving
