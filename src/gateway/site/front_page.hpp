// The public front page of a platform. Another site's name and prices are shown only if it has the label "public=yes".
#pragma once

#include <chrono>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include "src/gateway/http/http.hpp"

namespace hansa {

inline constexpr std::string_view consent_label = "public=yes";

class FrontPage {
 public:
  struct About {
    std::string name;
    std::string contact;
    std::string join;
    std::string currency;
  };

  explicit FrontPage(About about) : about_(std::move(about)) {}

  // However many callers come, the controller is asked once in two seconds. This object must outlive the answer.
  void answer(ApiHandler& handler, std::chrono::steady_clock::time_point now, gateway::Respond respond);

 private:
  const About about_;
  std::mutex mutex_;
  std::string body_;
  std::chrono::steady_clock::time_point fresh_until_;
};

}  // namespace hansa
