// What vendors' tools print, what an image requires, and the file of samples that a job may have written itself.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "src/node/accelerators/tool_output.hpp"
#include "src/node/accelerators/use_file.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace hansa;
  const std::string text(reinterpret_cast<const char*>(data), size);
  Cards cards{{.id = "davinci0", .bus = "0000:0c:00.0"}, {.id = "cambricon_dev1"}};
  bool is_cut_short = false;
  read_nvidia_smi(text, cards, is_cut_short);
  read_npu_smi(text, cards);
  read_cnmon(text, cards);
  if (cards.size() != 2) std::abort();
  driver_serves(cuda_of_driver(text), cuda_need_in({"NVIDIA_REQUIRE_CUDA=" + text}), true);
  const auto once = UseReport::from_text(text).to_text();
  const auto report = UseReport::from_text(once);
  if (report.cards.size() > RunUse::cards_max || report.use.samples.size() > RunUse::samples_max) std::abort();
  if (UseReport::from_text(report.to_text()).use != report.use) std::abort();
  return 0;
}
