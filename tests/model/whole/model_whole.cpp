// model_whole: two sites with whole controllers, through every run that has so many twists at most.
//
//   model_whole [--scene NAME] [--twists N] [--every K [--offset J]]
//   model_whole --scene NAME --with kill:1:17 --with lose:0:3 [--trace]
//   model_whole --planted | --planted-lending | --planted-centres
//
// A run goes on to its end whatever its twists, so the bound is on what goes otherwise and not on how far it goes.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <unordered_set>

#include "tests/model/taken_out.hpp"
#include "tests/model/whole/centre_faults.hpp"
#include "tests/model/whole/lending_faults.hpp"
#include "tests/model/whole/money_faults.hpp"
#include "tests/model/whole/story.hpp"

using namespace hansa::model;

namespace {

struct Options {
  std::string name;
  std::vector<std::string> with;
  unsigned twists = 1;
  std::uint64_t every = 1;
  std::uint64_t offset = 0;
  bool trace = false;
  bool planted = false;
  bool planted_lending = false;
  bool planted_centres = false;
};

// A lost disk or machine loses work, and a drained or full host starts nothing.
bool keeps_promises_of_lending(TwistKind kind) {
  return kind == TwistKind::owner || kind == TwistKind::kill || kind == TwistKind::cut || is_of_message(kind);
}

// Sites 2 and 3 are the centres. A cut parts a site from the next one on the job's way.
std::vector<std::uint8_t> sites_with_centres(TwistKind kind) {
  switch (kind) {
    case TwistKind::owner:
    case TwistKind::clone:
      return {};
    case TwistKind::snapshot:
      return {2, 3};
    case TwistKind::kill:
    case TwistKind::kill_in_write:
    case TwistKind::power_cut:
    case TwistKind::fill_disk:
    case TwistKind::lose_disk:
    case TwistKind::drain:
      return {1, 2, 3};
    case TwistKind::cut:
    case TwistKind::back_up:
    case TwistKind::restore:
      return {0, 2, 3};
    default:
      return {0};
  }
}

// Kinds whose site matters, and which: the disk of an origin is outside of what is promised to its users.
std::vector<std::uint8_t> sites_of(TwistKind kind, const Scene& scene) {
  if (scene.has_centres) return sites_with_centres(kind);
  if (scene.owners_job ? !keeps_promises_of_lending(kind) : kind == TwistKind::owner) return {};
  if (!scene.finances.empty() && (kind == TwistKind::back_up || kind == TwistKind::restore)) return {0, 1};
  switch (kind) {
    case TwistKind::owner:
    case TwistKind::lose_disk:
      return {1};
    case TwistKind::cut:
    case TwistKind::lose_all:
    case TwistKind::cancel:
    case TwistKind::rerun:
    case TwistKind::back_up:
    case TwistKind::restore:
    case TwistKind::lose:
    case TwistKind::repeat:
    case TwistKind::delay:
      return {0};
    default:
      return {0, 1};
  }
}

class Search {
 public:
  Search(const Scene& scene, const Options& options) : scene_(scene), options_(options) {}

  bool run() {
    const auto began = std::chrono::steady_clock::now();
    go_on({}, options_.twists);
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
    std::printf("%-10s up to %u twists: %9llu runs %11llu events %9zu pictures  longest %4u lines  %6.1f s  %s\n",
                scene_.name.c_str(), options_.twists, static_cast<unsigned long long>(runs_),
                static_cast<unsigned long long>(events_), pictures_.size(), lines_max_, took.count(),
                failed_ == 0 ? "kept" : "BROKEN");
    std::fflush(stdout);
    return failed_ == 0;
  }

  // The first run whose problem contains these words, with its twists; empty when there is none.
  std::string find(const std::string& words) {
    sought_ = words;
    go_on({}, options_.twists);
    return found_;
  }

 private:
  const Scene& scene_;
  const Options& options_;
  std::unordered_set<std::uint64_t> pictures_;
  std::uint64_t runs_ = 0, events_ = 0, failed_ = 0, pairs_ = 0;
  std::uint32_t lines_max_ = 0;
  std::string sought_, found_;

  // Twists come in the order of the story: one is added at or after the last.
  void go_on(std::vector<Twist> twists, unsigned more) {
    if (!found_.empty()) return;
    const auto end = tell(scene_, twists);
    note(twists, end);
    if (more == 0 || !end.problem.empty()) return;
    if (!twists.empty() && twists.back().kind == TwistKind::clone) return;  // one that reaches no peer is not noticed
    const auto from = twists.empty() ? 0u : line_of(twists.back(), end);
    twists.emplace_back();
    for (std::size_t kind = 0; kind < twist_kinds; ++kind) {
      for (const auto site : sites_of(static_cast<TwistKind>(kind), scene_)) {
        twists.back() = {.kind = static_cast<TwistKind>(kind), .site = site};
        add_one(twists, end, from, more - 1);
      }
    }
  }

  void add_one(std::vector<Twist>& twists, const StoryEnd& end, std::uint32_t from, unsigned more) {
    auto& last = twists.back();
    const auto count = is_of_message(last.kind) ? static_cast<std::uint32_t>(end.said_at.size()) : end.lines;
    for (last.at = 0; last.at < count; ++last.at) {
      if (line_of(last, end) < from) continue;
      if (twists.size() > 1 && !is_tried(twists)) continue;
      go_on(twists, more);
    }
  }

  // Stories with money, loans or centres have millions of pairs. Their restored sites have waiting jobs, and no mark at
  // a peer yet by which a copy could be noticed.
  bool is_tried(const std::vector<Twist>& twists) {
    if (scene_.finances.empty() && !scene_.owners_job && !scene_.has_centres) return is_next_in_sample(options_.every);
    const auto has = [&](TwistKind kind) {
      return std::any_of(twists.begin(), twists.end(), [kind](const Twist& each) { return each.kind == kind; });
    };
    const bool is_restored = has(TwistKind::restore) || has(TwistKind::back_up);
    if (is_restored && (has(TwistKind::clone) || has(TwistKind::snapshot))) return false;
    constexpr std::uint64_t money_every = 499;
    return is_next_in_sample(options_.every * money_every);
  }

  bool is_next_in_sample(std::uint64_t every) { return (options_.offset + ++pairs_) % every == 0; }

  static std::uint32_t line_of(const Twist& twist, const StoryEnd& end) {
    if (!is_of_message(twist.kind)) return twist.at;
    return twist.at < end.said_at.size() ? end.said_at[twist.at] : end.lines;
  }

  void note(const std::vector<Twist>& twists, const StoryEnd& end) {
    ++runs_;
    events_ += end.events;
    lines_max_ = std::max(lines_max_, end.lines);
    pictures_.insert(end.pictures.begin(), end.pictures.end());
    if (end.problem.empty()) return;
    auto run = "--scene " + scene_.name;
    for (const auto& twist : twists) run += " --with " + to_text(twist);
    if (!sought_.empty()) {
      if (end.problem.find(sought_) != std::string::npos) found_ = end.problem + " (" + run + ")";
      return;
    }
    constexpr std::uint64_t shown_max = 10;
    if (++failed_ > shown_max) return;
    std::printf("BROKEN: %s\n  to see it again: build/tests/model_whole --trace %s\n", end.problem.c_str(),
                run.c_str());
  }
};

int show(const Scene& scene, const Options& options) {
  std::vector<Twist> twists;
  for (const auto& text : options.with) {
    const auto twist = twist_from(text);
    if (!twist || twist->site >= scene.cores.size() + (scene.has_centres ? 2 : 0)) {
      std::fprintf(stderr, "'%s' is no twist; one is KIND:SITE:AT, as in kill:1:17\n", text.c_str());
      return 2;
    }
    twists.push_back(*twist);
  }
  const auto end = tell(scene, twists, options.trace);
  std::printf("%u lines: %s\n", end.lines, end.problem.empty() ? "every promise was kept" : end.problem.c_str());
  return end.problem.empty() ? 0 : 1;
}

bool is_found(const char* fault, const std::string& scene, const std::string& words, const Options& options) {
  const auto found = Search(*std::ranges::find(all_scenes(), scene, &Scene::name), options).find(words);
  std::printf("without %-30s %s\n", fault, found.empty() ? "NOT FOUND" : found.c_str());
  return !found.empty();
}

int find_money_faults(const Options& options) {
  bool all_found = true;
  for (const auto& fault : money_faults) {
    hansa::taken_out.of_billing = fault.rule;
    all_found &= is_found(fault.name, fault.scene, "money " + std::to_string(fault.invariant), options);
  }
  return all_found ? 0 : 1;
}

int find_lending_faults(const Options& options) {
  bool all_found = true;
  for (const auto& fault : lending_faults) {
    hansa::taken_out.of_planner = fault.of_planner;
    hansa::taken_out.of_handoff = fault.of_handoff;
    all_found &= is_found(fault.name, "reclaim", fault.breaks, options);
  }
  return all_found ? 0 : 1;
}

int find_centre_faults(const Options& options) {
  bool all_found = true;
  for (const auto& fault : centre_faults) {
    hansa::taken_out.of_handoff = fault.rule;
    all_found &= is_found(fault.name, "centres", fault.breaks, options);
  }
  return all_found ? 0 : 1;
}

int run(const Options& options) {
  bool known = false, kept = true;
  for (const auto& scene : all_scenes()) {
    if (!options.name.empty() && options.name != scene.name) continue;
    known = true;
    if (!options.with.empty() || options.trace) return show(scene, options);
    kept = Search(scene, options).run() && kept;
  }
  if (!known) {
    std::fprintf(stderr, "there is no scene '%s'; there are:\n", options.name.c_str());
    for (const auto& scene : all_scenes())
      std::fprintf(stderr, "  %-10s %s\n", scene.name.c_str(), scene.about.c_str());
    return 2;
  }
  return kept ? 0 : 1;
}

}  // namespace

int main(int count, char** words) {
  Options options;
  CLI::App app("takes two whole controllers through every run with a bounded number of twists");
  app.add_option("--scene", options.name, "only this scene");
  app.add_option("--twists", options.twists, "how many at most in one run");
  app.add_option("--every", options.every, "take only one in so many of the runs with more than one twist")
      ->check(CLI::PositiveNumber);
  app.add_option("--offset", options.offset, "another number gives another such sample");
  app.add_option("--with", options.with, "one run with these twists");
  app.add_flag("--trace", options.trace, "print all that happens in it");
  app.add_flag("--planted", options.planted, "take out each rule of billing, and expect a broken invariant");
  app.add_flag("--planted-lending", options.planted_lending, "the same for the rules of reclaiming");
  app.add_flag("--planted-centres", options.planted_centres, "the same for the rules of centres");
  CLI11_PARSE(app, count, words);
  if (options.planted_centres) return find_centre_faults(options);
  if (options.planted_lending) return find_lending_faults(options);
  return options.planted ? find_money_faults(options) : run(options);
}
