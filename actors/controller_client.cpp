#include "actors/controller_client.hpp"

#include "actors/caf.hpp"
#include "actors/messages.hpp"
#include "messages/limits.hpp"

namespace hansa {
namespace {

bool is_one_job(const ApiCall& call) {
  const auto* submit = std::get_if<SubmitJobs>(&call);
  return submit && submit->jobs.size() == 1;
}

}  // namespace

void ControllerClient::operator()(const Caller& caller, ApiCall call, std::function<void(ApiReply)> answer) const {
  const auto controller = addresses_->get(Role::controller);
  if (!controller) {
    return answer(unreachable(ReasonCode::site_starting));
  }
  const bool at_once = caller.asks_alone && is_one_job(call);
  UserAsks question{caller, std::move(call), std::move(answer)};
  if (at_once) return AskingThread(controller->home_system()).ask(controller, std::move(question));
  tell_actor(controller, std::move(question));
}

}  // namespace hansa
