// What a pod's agent and the API server say of a pod. The first byte says which.
#include "src/backends/kubernetes/pod_run.hpp"
#include "src/backends/shared/environment/image_entrypoint.hpp"
#include "src/node/pod_link/file_entry.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace hansa;
using namespace hansa::kubernetes;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string text(fuzz::text_of(data + 1, size - 1));
  for (const auto& word : hansa::entrypoint_in(text))
    fuzz::promise(!word.contains('\0'), "an entrypoint's word can be an argument");
  RunPod pod{.name = "pod", .instance = "agent"};
  if (data[0] % 2 == 1) {
    pod.state = state_of_pod(Json::parse(text, nullptr, false));
  } else if (const auto fields = FieldText::parse(text)) {
    pod.report = Report::from(*fields);
    (void)hansa::kubernetes::Hello::from(*fields);
    (void)FileEntry::from(text);
  }
  const PodRun run{.pods = {pod}};
  (void)hindrance_of(run, Instant{});
  const auto status = final_status(run, {}, Instant{std::chrono::hours(1)});
  fuzz::promise(status && status->ending != RunEnding::exited, "no run is complete without its results");
  return 0;
}
