#include "src/clients/command/text/json_report.hpp"

#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "src/clients/command/text/language.hpp"
#include "src/clients/command/text/output.hpp"

namespace hansa::client {
namespace {

struct JsonReport {
  bool is_begun = false;
  nlohmann::json facts = nlohmann::json::object();
  std::string sentences;
};

JsonReport& json_report() {
  static JsonReport of_process;
  return of_process;
}

}  // namespace

void begin_json_report() {
  set_language(Language::en);
  json_report().is_begun = true;
  divert_output(&json_report().sentences);
}

void report_json(const nlohmann::json& facts) {
  if (json_report().is_begun) json_report().facts.update(facts);
}

void end_json_report() {
  if (!json_report().is_begun) return;
  divert_output(nullptr);
  auto report = std::exchange(json_report(), {});
  std::vector<std::string> lines;
  std::istringstream sentences(report.sentences);
  for (std::string line; std::getline(sentences, line);) {
    if (!line.empty()) lines.push_back(line);
  }
  if (report.facts.empty()) {
    for (const auto& line : lines) complain(line);
    return;
  }
  report.facts["text"] = lines;
  print(report.facts.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n");
}

}  // namespace hansa::client
