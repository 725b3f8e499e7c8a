// Provider: the platform's identity provider, asked through the program hansa-oidc (src/platform/oidc/flows.hpp).
//
// Each step of a sign-in is one run of that program. So the daemon loads no library for it, parses nothing that the
// provider sends, and keeps nothing for visitors who have not signed in.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "hansa/types/result.hpp"
#include "src/base/os/adapter.hpp"

namespace hansa::platform {

class Provider {
 public:
  using Fields = std::map<std::string, std::string>;
  using Answer = Result<nlohmann::json>;

  // The fields of `client` are added to the request of each step.
  Provider(std::string title, Fields client, AdapterHost& adapters)
      : title_(std::move(title)),
        client_(std::move(client)),
        stopping_(adapters.stopping()),
        adapter_(adapters, {.name = "sign-ins", .sharing = rule_of(SharedResource::provider_calls)}) {}

  const std::string& title() const { return title_; }
  // Any thread; never blocks. Calls `done` within 15 s, on another thread.
  void ask(const std::string& step, Fields fields, const std::function<void(const Answer&)>& done);

 private:
  using Deadline = std::chrono::steady_clock::time_point;
  Answer run(const Fields& fields, Deadline deadline) const;
  Answer read_answer(int socket, Deadline deadline) const;

  const std::string title_;
  const Fields client_;
  const std::atomic<bool>& stopping_;
  const Adapter<> adapter_;  // each kind of step has its own share, so a flood of one leaves room for the others
};

}  // namespace hansa::platform
