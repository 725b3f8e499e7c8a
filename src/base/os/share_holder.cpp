#include "src/base/os/share_holder.hpp"

#include "hansa/types/job_rights.hpp"
#include "hansa/types/platform_user.hpp"

namespace hansa {

ShareHolder holder_of_user(const std::string& user) {
  if (!is_platform_user(user)) return {.party = user};
  return {.party = user.substr(0, user.rfind(':')), .person = person_id_of(user)};
}

ShareHolder holder_of(const Caller& caller) {
  if (is_platform_user(caller.user)) return holder_of_user(caller.user);
  return {.party = person_of(caller), .is_operator = caller.is_operator};
}

ShareHolder holder_of(const JobRequest& request) {
  return holder_of_user(is_platform_user(request.user) ? request.user : person_of(request));
}

}  // namespace hansa
