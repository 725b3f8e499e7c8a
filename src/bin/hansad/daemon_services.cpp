#include "actors/controller_client.hpp"
#include "hansa/types/platform_user.hpp"
#include "src/bin/hansad/daemon_parts.hpp"

namespace hansa {

Status Daemon::Parts::open_services(PlatformAccess& access) {
  auto book = TokenBook::open(config.state + "/service_keys", [this] { return clock.now().wall; });
  if (!book) return book.error();
  service_keys = std::move(*book);
  services = std::make_unique<serving::Services>(
      serving::Surroundings{.site = config.site,
                            .url = access.url,
                            .controller = ControllerClient(addresses),
                            .api = *api,
                            .jobs = *directory,
                            .streams = *job_streams,
                            .keys = *service_keys,
                            .adapters = *runtime,
                            .clock = [this] { return clock.now(); },
                            .is_suspended = std::bind_front(&Parts::is_suspended, this),
                            .in_doubt_before = access.in_doubt_before,
                            .mail = std::bind_front(&Parts::mail_to_user, this)});
  checkpoint_mail =
      std::make_unique<CheckpointMail>(ControllerClient(addresses), std::bind_front(&Parts::mail_to_user, this));
  directory->watch_services([this] { services->look(); });
  access.services = services.get();
  return success();
}

void Daemon::Parts::mail_to_user(const serving::Mail& letter) const {
  if (is_platform_user(letter.user)) {
    if (platform_mail) platform_mail->tell_user(letter);
  } else if (mail) {
    mail->post(holder_of_user(letter.user), letter.address.empty() ? letter.user : letter.address,
               "Hansa: " + to_text(letter.subject), to_text(letter.text) + "\n\n" + letter.quoted, "");
  }
}

}  // namespace hansa
