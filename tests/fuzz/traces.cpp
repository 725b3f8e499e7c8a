// What hansa simulate reads: any text gives jobs, sites or a table of links, or one sentence.
#include "src/simulator/replay/trace.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace hansa;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const replay::TextFile file{"file", std::string(fuzz::text_of(data, size))};
  for (int kind = 0; kind < 4; ++kind) {
    try {
      replay::Trace trace;
      if (kind == 0) fuzz::promise(!replay::read_jobs(file, trace.notes).empty(), "a trace has jobs");
      if (kind == 1) replay::read_sites(file, "home", trace);
      if (kind == 2) replay::read_matrix(file, {{.name = "a"}, {.name = "b"}}, 1e4);
      if (kind == 3) replay::read_scenario(file, trace);
    } catch (const replay::BadInput& problem) {
      fuzz::promise(*problem.what() != 0, "a refusal says why");
    }
  }
  return 0;
}
