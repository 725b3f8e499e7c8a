#include "src/platform/mail/checkpoint_mail.hpp"

#include "messages/transfers.hpp"

namespace hansa {

bool CheckpointMail::is_first_for(std::uint64_t number) {
  constexpr std::size_t remembered_max = 10'000;
  const std::scoped_lock lock(mutex_);
  if (told_.size() > remembered_max) told_.erase(told_.begin());
  return told_.insert(number).second;
}

void CheckpointMail::tell_of(const std::string& job) {
  const auto name = parse_job_name(job);
  if (!name || !is_first_for(name->number)) return;
  controller_({.is_operator = true}, GetJob{*name}, [send = send_](const ApiReply& reply) {
    const auto* view = reply ? std::get_if<JobView>(&*reply) : nullptr;
    if (view == nullptr || view->checkpoint->problem.empty()) return;
    send({.user = view->request->user,
          .subject = ReasonCode::mail_checkpoint_subject,
          .text = {ReasonCode::mail_checkpoint, {{"job", view->id_text}, {"why", view->checkpoint->problem.why()}}},
          .screen = "jobs/" + view->id_text,
          .address = view->request->home->mail_user});
  });
}

}  // namespace hansa
