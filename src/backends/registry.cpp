#include "src/backends/registry.hpp"

#include "messages/config.hpp"
#include "src/backends/fake/fake_backend.hpp"
#include "src/backends/kubernetes/kubernetes_backend.hpp"
#include "src/backends/process/process_backend.hpp"
#include "src/backends/slurm/slurm_backend.hpp"

namespace hansa {

const std::vector<BackendKind>& backend_kinds() {
  static const std::vector<BackendKind> kinds{
      process_backend(),
      slurm_backend(),
      kubernetes_backend(),
      fake_backend(),
  };
  return kinds;
}

const BackendKind* find_backend(std::string_view name) {
  for (const auto& backend : backend_kinds()) {
    if (backend.name == name) return &backend;
  }
  return nullptr;
}

BackendTraits backend_traits(std::string_view name, const OwnSettings& own) {
  const auto* backend = find_backend(name);
  return backend != nullptr ? backend->traits(own) : BackendTraits{};
}

Result<std::unique_ptr<Backend>> make_backend(std::string_view name, const BackendSettings& settings) {
  std::string known;
  for (const auto& backend : backend_kinds()) {
    if (backend.name == name) return backend.make(settings);
    known.append(known.empty() ? "" : ", ").append(backend.name);
  }
  return usage_error({ReasonCode::backend_unknown, {{"name", name}, {"known", known}}});
}

}  // namespace hansa
