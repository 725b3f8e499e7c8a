#include "protocol/market/explanation.hpp"

#include <charconv>
#include <cmath>
#include <cstdio>
#include <iterator>

#include "hansa/types/utf8.hpp"

namespace hansa {
namespace {

// Just enough JSON to write flat objects: names come from here, texts from anywhere and in any encoding.
class Writer {
 public:
  explicit Writer(std::string& out) : out_(out) {}

  void text(std::string_view name, std::string_view value) {
    key(name);
    quoted(value);
  }
  void number(std::string_view name, double value) {
    key(name);
    char digits[32];
    const double rounded = std::round(value * 1e6) / 1e6;  // infinite for the largest numbers, which JSON lacks
    out_.append(digits, std::to_chars(digits, std::end(digits), std::isfinite(rounded) ? rounded : 0.0).ptr);
  }
  void flag(std::string_view name, bool is_set) {
    if (!is_set) return;
    key(name);
    out_ += "true";
  }
  void key(std::string_view name) {
    if (out_.back() != '{' && out_.back() != '[') out_ += ',';
    quoted(name);
    out_ += ':';
  }

 private:
  void quoted(std::string_view value) {
    out_ += '"';
    for (const char c : shown_as_utf8(value)) {
      if (c == '"' || c == '\\') {
        out_ += '\\';
        out_ += c;
      } else if (static_cast<unsigned char>(c) < 0x20) {
        char escape[8];
        std::snprintf(escape, sizeof escape, "\\u%04x", static_cast<unsigned>(static_cast<unsigned char>(c)));
        out_ += escape;
      } else {
        out_ += c;
      }
    }
    out_ += '"';
  }

  std::string& out_;
};

void write_values(const Reason& reason, std::string& out);

void write_reasons(const std::vector<Reason>& reasons, std::string& out) {
  out += '[';
  for (const auto& reason : reasons) {
    if (out.back() == '}') out += ',';
    out += '{';
    Writer writer(out);
    writer.text("code", to_word(reason.code));
    writer.key("values");
    write_values(reason, out);
    out += '}';
  }
  out += ']';
}

void write_values(const Reason& reason, std::string& out) {
  out += '{';
  Writer writer(out);
  for (const auto& value : reason.values) {
    if (const auto* text = std::get_if<std::string>(&value.value)) {
      writer.text(value.name, *text);
    } else if (const auto* number = std::get_if<double>(&value.value)) {
      writer.number(value.name, *number);
    } else {
      writer.key(value.name);
      write_reasons(std::get<std::vector<Reason>>(value.value), out);
    }
  }
  out += '}';
}

// The sentence, and for programs the code and the values that it is made of.
void write_reason(const std::string& name, const Reason& reason, std::string& out) {
  Writer writer(out);
  writer.text(name, to_text(reason));
  writer.text(name + "_code", to_word(reason.code));
  writer.key(name + "_values");
  write_values(reason, out);
}

void write_terms(const ScoreCard& card, std::string& out) {
  Writer writer(out);
  writer.key("terms");
  out += '{';
  for (const auto& term : card.terms) Writer(out).number(term.name, term.seconds);
  out += '}';
  writer.number("total", card.total());
}

// Only those that say something.
void write_figures(const OfferFigures& figures, std::string& out) {
  Writer writer(out);
  if (!figures.cost.is_zero()) writer.text("cost", format_amount(figures.cost));
  if (figures.speed != 1) writer.number("speed", figures.speed);
  if (figures.energy.kwh > 0) writer.number("estimated_kwh", figures.energy.kwh);
  if (figures.energy.knows_co2) writer.number("estimated_co2_kg", figures.energy.co2_kg);
  writer.flag("deferred", figures.deferred);
  writer.flag("late", figures.late);
  writer.flag("unreliable", figures.unreliable);
}

void write_offer(const ExplainedSite& site, std::string& out) {
  Writer writer(out);
  writer.text("pool", site.pool);
  writer.text("model", site.model);
  writer.number("start", seconds(site.start));
  writer.number("transfer", seconds(site.transfer));
  if (site.missing_bytes) out += ",\"missing_bytes\":" + std::to_string(*site.missing_bytes);
  writer.number("tflops", site.tflops);
  writer.number("price_per_hour", site.price_per_hour);
  write_figures(site.figures, out);
  write_terms(site.card, out);
}

void write_site(const ExplainedSite& site, std::string& out) {
  if (out.back() == '}') out += ',';
  out += '{';
  Writer writer(out);
  writer.text("site", site.site.value);
  writer.text("part", to_word(site.part));
  if (!site.reason.empty()) write_reason("reason", site.reason, out);
  if (!site.card.terms.empty()) write_offer(site, out);
  if (site.part == Part::bid) writer.number("offered", site.offered);
  writer.number("chosen", site.chosen);
  out += '}';
}

}  // namespace

std::string_view to_word(Part part) {
  switch (part) {
    case Part::home:
      return "home";
    case Part::not_asked:
      return "not asked";
    case Part::asked:
      return "silent";
    case Part::bid:
      return "bid";
    case Part::declined:
      return "declined";
  }
  return "unknown";
}

std::string to_json(const Explanation& explanation) {
  std::string out = "{";
  Writer writer(out);
  writer.number("at", static_cast<double>(explanation.at.unix_ms) / 1000);
  writer.number("jobs", explanation.jobs);
  writer.text("score", explanation.score);
  write_reason("how", explanation.how, out);
  writer.key("sites");
  out += '[';
  for (const auto& site : explanation.sites) write_site(site, out);
  out += ']';
  writer.number("sites_left_out", static_cast<double>(explanation.sites_left_out));
  return out + "}";
}

}  // namespace hansa
