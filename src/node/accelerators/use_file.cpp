#include "src/node/accelerators/use_file.hpp"

#include <algorithm>
#include <sstream>

#include "src/node/run/run_files.hpp"

namespace hansa {
namespace {

std::string as_words(std::initializer_list<std::int64_t> numbers) {
  std::string text;
  for (const auto number : numbers) text += std::to_string(number) + " ";
  return text;
}

std::string sample_text(const UseSample& sample) {
  auto text = as_words({sample.at_s, sample.cpu_percent, sample.memory_mib});
  for (const auto& card : sample.cards) text += as_words({card.load_percent, card.memory_mib});
  return text;
}

class Figures {
 public:
  explicit Figures(std::string_view text) : in_(std::string(text)) {}

  std::int32_t next() {
    std::int32_t figure = 0;
    return in_ >> figure && figure >= 0 ? figure : not_measured;
  }
  std::uint32_t count() { return static_cast<std::uint32_t>(std::max(0, next())); }
  MeanAndPeak mean_and_peak() { return {next(), next()}; }

 private:
  std::istringstream in_;
};

UseSample sample_in(std::string_view text, std::size_t cards) {
  Figures figures(text);
  UseSample sample{figures.count(), figures.next(), figures.next(), {}};
  while (sample.cards.size() < cards) sample.cards.push_back({figures.next(), figures.next()});
  return sample;
}

// Keeps at most 64 printable ASCII characters, because the name is shown to people and becomes a metric's label.
std::string plain_name(std::string_view text) {
  std::string name(text.substr(0, 64));
  std::erase_if(name, [](char c) { return c < ' ' || c > '~'; });
  return name;
}

void read_card(std::string_view text, UseReport& report) {
  Figures figures(text);
  auto& card = report.cards.emplace_back(Card{.number = figures.count(), .id = {}});
  card.fault = static_cast<CardFault>(std::min(figures.count(), static_cast<std::uint32_t>(CardFault::filled)));
  const auto memory_mib = figures.count();
  card.memory_mib = memory_mib;
  report.use.summary.cards.push_back({{}, memory_mib, figures.mean_and_peak(), figures.mean_and_peak()});
}

}  // namespace

std::string UseReport::to_text() const {
  FieldText out;
  out.add("pool", pool);
  out.add("node", node);
  out.add("cuda", cuda);
  const auto& [cpu, memory, of_cards] = use.summary;
  out.add("summary", as_words({cpu.mean, cpu.peak, memory.mean, memory.peak}));
  for (std::size_t i = 0; i < cards.size(); ++i) {
    const auto& card = cards[i];
    const auto used = i < of_cards.size() ? of_cards[i] : CardSummary();
    out.add("card",
            as_words({card.number, static_cast<std::int64_t>(card.fault), static_cast<std::int64_t>(card.memory_mib),
                      used.load_percent.mean, used.load_percent.peak, used.memory_mib.mean, used.memory_mib.peak}));
    out.add("id", card.id);
    out.add("product", card.product);
  }
  out.add("session", as_words({use.disk_mib, use.disk_limit_mib, use.memory_share_mib}));
  out.add("latest", sample_text(use.latest));
  for (const auto& sample : use.samples) out.add("sample", sample_text(sample));
  return out.text();
}

UseReport UseReport::from_text(std::string text) {
  const auto in = FieldText::parse(std::move(text));
  if (!in) return {};
  Figures summary(in->find("summary"));
  UseReport report{.use = {.summary = {summary.mean_and_peak(), summary.mean_and_peak(), {}}},
                   .pool = plain_name(in->find("pool")),
                   .node = plain_name(in->find("node")),
                   .cuda = Figures(in->find("cuda")).count()};
  auto& cards = report.cards;
  auto& use = report.use;
  for (const auto& [name, value] : in->entries()) {
    if (name == "card" && cards.size() < RunUse::cards_max) read_card(value, report);
    if (name == "id" && !cards.empty()) cards.back().id = plain_name(value);
    if (name == "product" && !cards.empty())
      use.summary.cards.back().product = cards.back().product = plain_name(value);
    if (name == "sample" && use.samples.size() < RunUse::samples_max)
      use.samples.push_back(sample_in(value, cards.size()));
  }
  Figures session(in->find("session"));
  for (auto* figure : {&use.disk_mib, &use.disk_limit_mib, &use.memory_share_mib}) *figure = session.next();
  use.latest = sample_in(in->find("latest"), cards.size());
  for (std::size_t i = 0; i < cards.size(); ++i) cards[i].use = use.latest.cards[i];
  return report;
}

UseReport UseReport::read(int control_folder) {
  return from_text(read_file_at(control_folder, use_file, small_file_bytes_max).value_or(""));
}

}  // namespace hansa
