#include "src/node/shim/use/use_recorder.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace hansa {

MeanAndPeak UseRecorder::Figure::result() const {
  return {seconds > 0 ? static_cast<std::int32_t>(std::lround(sum / seconds)) : not_measured, peak};
}

void UseRecorder::Span::add(const Span& later) {
  end_s = later.end_s;
  figures.resize(std::max(figures.size(), later.figures.size()));
  for (std::size_t i = 0; i < later.figures.size(); ++i) {
    figures[i].sum += later.figures[i].sum;
    figures[i].seconds += later.figures[i].seconds;
    figures[i].peak = std::max(figures[i].peak, later.figures[i].peak);
  }
}

void UseRecorder::append(const Span& span) {
  if (spans_.empty() || spans_.back().end_s / span_s_ != span.end_s / span_s_) spans_.emplace_back();
  spans_.back().add(span);
}

void UseRecorder::add(const UseSample& sample) {
  const double seconds = std::max(1u, sample.at_s - std::min(sample.at_s, latest_.at_s));
  Span span{.end_s = sample.at_s, .figures = {}};
  const auto add_figure = [&](std::int32_t value) {
    span.figures.push_back(value == not_measured ? Figure() : Figure{value * seconds, seconds, value});
  };
  for (const auto value : {sample.cpu_percent, sample.memory_mib}) add_figure(value);
  for (const auto& card : sample.cards) {
    for (const auto value : {card.load_percent, card.memory_mib}) add_figure(value);
  }
  latest_ = sample;
  whole_.add(span);
  append(span);
  while (spans_.size() > RunUse::samples_max) {
    span_s_ *= 2;
    for (const auto& each : std::exchange(spans_, {})) append(each);
  }
}

RunUse UseRecorder::use() const {
  if (spans_.empty()) return {};
  const auto& all = whole_.figures;
  RunUse use{.summary = {all[0].result(), all[1].result(), {}}, .latest = latest_, .samples = {}};
  for (std::size_t i = 2; i < all.size(); i += 2)
    use.summary.cards.push_back({{}, 0, all[i].result(), all[i + 1].result()});
  for (const auto& [end_s, figures] : spans_) {
    auto& sample = use.samples.emplace_back(UseSample{end_s, figures[0].result().mean, figures[1].result().mean, {}});
    for (std::size_t i = 2; i < figures.size(); i += 2)
      sample.cards.push_back({figures[i].result().mean, figures[i + 1].result().mean});
  }
  return use;
}

}  // namespace hansa
