// UseRecorder: turns any number of samples into a summary and a series of a bounded length.
#pragma once

#include <cstdint>
#include <vector>

#include "hansa/types/run_use.hpp"

namespace hansa {

class UseRecorder {
 public:
  // The sample is weighted by the time since the sample before it.
  void add(const UseSample& sample);
  // Returns the summary and the series. The caller fills in the cards' product names and memory sizes.
  RunUse use() const;

 private:
  struct Figure {
    double sum = 0, seconds = 0;
    std::int32_t peak = not_measured;

    MeanAndPeak result() const;
  };
  // A stretch of time. `figures` holds CPU and memory, and then the load and memory of each card.
  struct Span {
    std::uint32_t end_s = 0;
    std::vector<Figure> figures;

    void add(const Span& later);
  };
  void append(const Span& span);

  UseSample latest_;
  Span whole_;
  std::vector<Span> spans_;
  std::uint32_t span_s_ = 1;  // the length of a span; doubles when there are too many spans
};

}  // namespace hansa
