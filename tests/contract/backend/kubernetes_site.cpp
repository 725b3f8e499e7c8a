// The contract against a real cluster. KUBECONFIG names it, and HANSA_TEST_IMAGE an image with bash.
#include <thread>

#include "src/backends/kubernetes/cluster/api_client.hpp"
#include "src/backends/registry.hpp"
#include "src/base/os/find_program.hpp"
#include "tests/contract/backend/contract.hpp"

namespace hansa {
namespace {

using namespace std::chrono_literals;

// The test cluster's nodes are parts of this machine.
bool has_processes(const RunKey& run) {
  const auto mark = "HANSA_RUN=" + file_name(run) + '\0';
  std::error_code ignored;
  for (const auto& process : std::filesystem::directory_iterator("/proc", ignored)) {
    if (BackendSite::read(process.path() / "environ").contains(mark)) return true;
  }
  return false;
}

class KubernetesSite : public BackendSite {
 public:
  KubernetesSite() {
    settings.site = SiteName{"contract-" + random_name().substr(0, 12)};  // tests share the namespace
    settings.shim_path = HANSA_SHIM_PATH;
    settings.pools.resize(2);
    own().kubeconfig = from_environment("KUBECONFIG");
    own().default_images = {"*=" + from_environment("HANSA_TEST_IMAGE")};
  }

  ~KubernetesSite() override {
    if (backend == nullptr) up();
    if (backend == nullptr) return;
    log.clear();
    backend->perform(StopStrayRuns{});
    EXPECT_TRUE(await_any<StrayRunsStopped>());
    down();
    const auto client = ApiClient::open(own());
    for (const char* resource : {"pods", "configmaps"}) remove_all(**client, resource);
  }

  void up() override {
    auto made = make_backend("kubernetes", settings);
    ASSERT_TRUE(made.ok()) << made.error().text;
    backend = std::move(*made);
  }
  Instant now() const override { return boottime(); }
  // Logs arrive without an event.
  bool until(const std::function<bool()>& wanted) override {
    const auto deadline = std::chrono::steady_clock::now() + 5min;
    for (; std::chrono::steady_clock::now() < deadline; std::this_thread::sleep_for(20ms)) {
      if (wanted()) return true;
    }
    return false;
  }
  void until_over(const RunKey& run) override {
    ASSERT_TRUE(until([&] { return !has_processes(run); })) << "nobody ended the run";
  }
  bool chooses_nodes() const override { return true; }
  Duration start_time_max() const override { return 30s; }
  std::string folder_as_job_sees_it(const RunKey&) const override { return "/hansa/work"; }

 private:
  using ApiClient = kubernetes::ApiClient;

  KubernetesSettings& own() { return settings.own.of<KubernetesSettings>(); }
  void remove_all(ApiClient& client, const std::string& resource) const {
    auto listed = client.call("GET", client.path_of(resource) + "?labelSelector=hansa/site%3D" + settings.site.value);
    for (auto& each : listed.body["items"])
      client.call("DELETE", client.path_of(resource) + "/" + each["metadata"]["name"].get<std::string>());
  }
};

std::unique_ptr<BackendSite> make_kubernetes_site() {
  return std::make_unique<KubernetesSite>();
}

}  // namespace

std::vector<NamedSite> sites_under_test() {
  return {{"kubernetes", make_kubernetes_site}};
}

}  // namespace hansa
