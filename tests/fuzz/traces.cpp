// What hansa simulate reads: any text gives jobs, sites or round trips, or one sentence.
#include "src/replay/trace.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace hansa;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const replay::TextFile file{"file", std::string(fuzz::text_of(data, size))};
  for (int kind = 0; kind < 3; ++kind) {
    try {
      std::vector<replay::TraceSite> sites;
      if (kind == 0) fuzz::promise(!replay::read_jobs(file).empty(), "a trace has jobs");
      if (kind == 1) replay::read_sites(file, "home", sites);
      if (kind == 2) replay::read_round_trips(file, 2);
    } catch (const replay::BadInput& problem) {
      fuzz::promise(*problem.what() != 0, "a refusal says why");
    }
  }
  return 0;
}
