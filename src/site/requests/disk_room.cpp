#include "src/site/requests/disk_room.hpp"

#include <sys/statvfs.h>
#include <future>

namespace hansa {
namespace {

// Extra room to free, because other writers use up space between making room and using it.
constexpr std::uint64_t spare_bytes = 1u << 20;

bool adds_jobs(const ApiCall& call) {
  const auto* act = std::get_if<ActOnJob>(&call);
  return std::holds_alternative<SubmitJobs>(call) || (act != nullptr && act->act == JobAct::rerun);
}

}  // namespace

std::uint64_t writable_bytes(const std::string& folder) {
  struct statvfs space {};
  if (statvfs(folder.c_str(), &space) != 0) return ~std::uint64_t{0};
  if (space.f_files > 0 && space.f_favail == 0) return 0;  // out of inodes: no file can be created
  return std::uint64_t{space.f_bavail} * space.f_frsize;
}

void wait_for_room(Backend& backend, std::uint64_t bytes) {
  constexpr auto patience = std::chrono::seconds(10);
  const auto made = std::make_shared<std::promise<void>>();
  const auto awaited = made->get_future();
  backend.make_room(bytes + spare_bytes, [made] { made->set_value(); });
  awaited.wait_for(patience);
}

AskController controller_with_room(AskController ask, Backend& backend, const SiteConfig& config) {
  return [ask = std::move(ask), &backend, &config](const Caller& caller, ApiCall call,
                                                   std::function<void(ApiReply)> answer) {
    if (!adds_jobs(call) || writable_bytes(config.state) >= config.limits.disk_free_bytes_min + spare_bytes)
      return ask(caller, std::move(call), std::move(answer));
    backend.make_room(spare_bytes,
                      [ask, caller, call = std::move(call), answer = std::move(answer)] { ask(caller, call, answer); });
  };
}

}  // namespace hansa
