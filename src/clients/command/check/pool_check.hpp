// PoolCheck: the steps of `hansa check` for one pool.
#pragma once

#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "src/clients/command/check/probe_files.hpp"
#include "src/clients/command/check/probe_run.hpp"

namespace hansa::client {

struct CheckSettings {
  std::string site;
  std::string image;  // from --image; if empty, a minimal image is built where that is enough
  std::chrono::seconds patience{};
  nlohmann::json cards;  // the site's accelerators, as GET /v1/accelerators lists them
};

struct CheckStep {
  const char* name;   // the step's key in the JSON report
  const char* title;  // the step's label at the terminal
  ProbeResult result;
  std::string remedy;
};

class PoolCheck {
 public:
  PoolCheck(Context& context, const CheckSettings& settings, ProbeFiles& files, const Interruptions& interruptions,
            const nlohmann::json& pool);

  // Runs all steps, and calls `tell` as each one ends.
  void run(const std::function<void(const CheckStep&)>& tell);

 private:
  ProbeOptions options_for(std::uint32_t cards, const std::string& image) const;
  std::optional<ProbeResult> lack_of_healthy(std::uint32_t cards) const;
  ProbeResult run_guest(std::uint32_t cards, const std::string& image);
  ProbeResult probe_here(const nlohmann::json& card) const;
  std::optional<nlohmann::json> withdrawn_card() const;
  ProbeResult on_withdrawn_cards();
  ProbeResult outside_the_sandbox();
  ProbeResult in_an_image();
  ProbeResult two_at_once(const std::string& image);
  ProbeResult with_all_cards(const std::string& image);
  bool lacks_toolkit(const ProbeResult& result) const;

  Context& context_;
  const CheckSettings& settings_;
  ProbeFiles& files_;
  const Interruptions& interruptions_;
  const nlohmann::json& pool_;
  const std::string name_;
  const std::uint32_t cards_per_node_;
  const std::uint32_t one_;  // the cards that a one-card test asks for: 1, or 0 in a pool without cards
  std::string runtime_;      // the probe's first argument, such as "cuda" or "none"
  nlohmann::json cards_;     // a copy of settings_.cards, read again while a withdrawn card is awaited
};

}  // namespace hansa::client
