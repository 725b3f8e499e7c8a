#include "src/node/shim/sandbox/sandbox_trial.hpp"

#include <linux/seccomp.h>
#include <sched.h>
#include <sys/prctl.h>

#include "src/node/shim/namespaces.hpp"
#include "src/node/shim/outbound_network.hpp"
#include "src/node/shim/root/job_view.hpp"
#include "src/node/shim/root/new_root.hpp"

namespace hansa {

static std::optional<ReasonId> isolated_if(bool works) {
  return works ? std::nullopt : std::optional(ReasonCode::isolation_failed);
}

void try_sandbox(FieldText& out) {
  const PrivateView view(
      {.layers = {{ViewLayer::hidden, "/dev"}}, .own_ipc = true, .own_proc = true, .own_devices = true});
  const std::vector<Bind> mounts{{Bind::writable, "/", "/"}};
  const auto why = try_in_namespaces(CLONE_NEWPID | CLONE_NEWNET, [&] {
    return isolated_if(bring_up_loopback() && !view.enter() && enter_mounts(mounts));
  });
  out.add("own_root", why.empty());
  if (!why.empty()) out.add("no_root", to_text(why));
  // A kernel that supports seccomp filters tries to read the null filter, and so fails with EFAULT.
  out.add("call_filter", ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, nullptr) != 0 && errno == EFAULT);
  out.add("own_sockets", try_in_namespaces(0, [] { return isolated_if(forbid_foreign_sockets()); }).empty());
  out.add("network_helper", find_network_helper());
}

}  // namespace hansa
