#include "src/simulator/replay/command.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <charconv>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <future>
#include <thread>

#include "hansa/types/translation.hpp"
#include "src/api/json/csv.hpp"
#include "src/base/os/standard_output.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/clients/command/http/problem.hpp"
#include "src/clients/command/shared/simulate_options.hpp"
#include "src/clients/command/text/language.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/simulator/replay/accounts.hpp"
#include "src/simulator/replay/history_recording.hpp"
#include "src/simulator/replay/job_table.hpp"
#include "src/simulator/replay/lending.hpp"
#include "src/simulator/replay/report.hpp"
#include "src/simulator/replay/scenario.hpp"
#include "src/simulator/replay/summary.hpp"

namespace hansa::replay {
namespace {

std::uint64_t count_option(const client::Args& args, const char* name, std::uint64_t least, std::uint64_t most) {
  const auto text = args.last(name).value_or("1");
  std::uint64_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  if (error != std::errc{} || *end != '\0' || count < least || count > most)
    throw BadInput(tr("--{} must be a whole number from {} to {}", name, fmt::to_string(least), fmt::to_string(most)));
  return count;
}

std::optional<Mode> mode_option(const client::Args& args) {
  const auto word = args.last("mode").value_or("all");
  const auto* found = std::find(std::begin(mode_words), std::end(mode_words), word);
  if (found != std::end(mode_words)) return static_cast<Mode>(found - mode_words);
  if (word != "all") throw BadInput(tr("--mode must be isolated, federated, central or all"));
  return std::nullopt;
}

// Runs the replays in parallel. If the trace lends, `all_firm` gets the baseline replays without reclaimable jobs.
Replays replay_all(const Trace& trace, const std::vector<ReplayOptions>& wanted, Replays& all_firm) {
  std::vector<Replayed> results(wanted.size());
  std::atomic<std::size_t> next = 0, progress = 0;
  std::vector<std::future<void>> workers(std::clamp(std::thread::hardware_concurrency(), 1u, 16u));
  for (auto& worker : workers) {
    worker = std::async(std::launch::async, [&] {
      name_this_thread("replay");
      for (auto at = next++; at < wanted.size(); at = next++) results[at] = replay(trace, wanted[at], progress);
    });
  }
  const bool is_watched = isatty(STDERR_FILENO) != 0;
  for (auto& worker : workers) {
    while (is_watched && worker.wait_for(std::chrono::milliseconds(200)) != std::future_status::ready)
      fmt::print(stderr, "\rsimulating: {} %", 100 * progress / (wanted.size() * trace.jobs.size()));
    worker.get();
  }
  if (is_watched) fmt::print(stderr, "\r{:20}\r", "");
  Replays replays;
  for (std::size_t i = 0; i < wanted.size(); ++i)
    (wanted[i].lends == trace.lends() ? replays : all_firm)[wanted[i].mode].push_back(std::move(results[i]));
  return replays;
}

void write_output(const std::string& path, const std::string& text, std::ios::openmode how = std::ios::trunc) {
  std::ofstream file(path, how);
  if (!(file << text).flush()) throw BadInput(tr("{} can't be written: {}", path, std::strerror(errno)));
}

// Uses NAME.waits.csv, because NAME.csv may be the trace, which must not be overwritten.
std::string csv_beside(const std::string& report) {
  return std::filesystem::path(report).replace_extension(".waits.csv");
}

void print_figures(const Json& figures, const std::string& method) {
  client::print(client::harmless(method) + "\n\n" + table_of(figures).text(false));
  const auto& shown = figures[figures.size() > 1 ? static_cast<int>(Mode::federated) : 0];
  for (const auto& [title, table] : tables_of_accounts(shown, figures[0], 5))
    client::print(fmt::format("\n{} ({}):\n{}", title, shown["mode"].get<std::string>(), table.text(false)));
  for (const auto& each : figures) {
    if (each.contains("story") || each.contains("compared"))
      client::print("\n" + each["mode"].get<std::string>() + ":\n");
    for (const auto& line : each.value("story", Json::array()))
      client::print(client::harmless(line.get<std::string>()) + "\n");
    if (each.contains("compared")) client::print(comparison_text(each["compared"]));
  }
}

void simulate(const client::Args& args) {
  if (!args.words.empty()) throw BadInput(tr("unexpected argument '{}': name a trace with --jobs", args.words.front()));
  const auto seed = count_option(args, "seed", 0, UINT64_MAX), repeat = count_option(args, "repeat", 1, 100);
  const auto only = mode_option(args);
  const auto explain = args.last("explain"), csv = args.last("csv"), report = args.last("report");
  std::string method = repeat > 1 ? fmt::format("Means of {} runs with submissions moved by up to 30 s.", repeat)
                                  : "One run; its means may be off by 10 to 25 % (--repeat).";
  const auto trace = scenario_of(args, seed, method);
  if (explain && std::none_of(trace.jobs.begin(), trace.jobs.end(), [&](const auto& job) { return job.id == explain; }))
    throw BadInput(tr("--explain: the trace has no job '{}'", *explain));
  const auto other = args.has("compare") ? read_text_file(*args.last("compare"), FileOf::jobs) : TextFile{};
  for (const auto& path : {csv, report}) {
    if (path) write_output(*path, "", std::ios::app);  // report an unwritable file before the long replay
  }
  const auto read = summary_of(trace);
  if (!args.has("json")) client::print(summary_sentence(read) + "\n" + summary_table(read).text(false) + "\n");
  std::fflush(stdout);
  for (const auto& note : warnings_of(trace)) client::complain(client::harmless(note));
  std::vector<ReplayOptions> wanted;
  for (const auto mode : {Mode::federated, Mode::isolated, Mode::central}) {
    if (only && only != mode && !report) continue;
    Rng seeds(~seed);
    for (std::uint64_t i = 0; i < repeat; ++i) {
      wanted.push_back({mode, seeds.next(), repeat > 1 ? 30.0 : 0, i == 0 ? explain.value_or("") : "", trace.lends()});
      if (trace.lends()) wanted.push_back({mode, wanted.back().seed, wanted.back().moved_s_max, ""});
    }
  }
  std::optional<HistoryRecording> recording;
  if (const auto path = args.last("capacity-history")) {
    if (wanted.front().mode == Mode::isolated)
      throw BadInput(tr("--capacity-history needs the mode federated, central or all"));
    wanted.front().recording = &recording.emplace(*path, trace, WallTime{std::time(nullptr) * 1'000});
  }
  Replays all_firm;
  const auto replays = replay_all(trace, wanted, all_firm);
  if (recording) recording->save();
  Json figures, chosen;
  for (const auto& [mode, runs] : replays) {
    auto& each = figures.emplace_back(Json{{"read", read}});
    each.update(figures_of(trace, replays, mode));
    if (trace.lends()) each["lending"] = lending_of(trace, runs, all_firm.at(mode));
    each["method"] = method;
    if (explain) each["story"] = runs.front().story;
    if (args.has("compare")) each["compared"] = compare_jobs(trace, runs.front(), mode, other);
    if (only == mode) chosen = each;
  }
  if (csv) write_output(*csv, std::string(args.has("excel") ? excel_mark : "") + jobs_csv(trace, replays));
  if (report) write_output(*report, report_html(trace, replays, figures, method));
  if (report) write_output(csv_beside(*report), jobs_csv(trace, replays));
  if (!args.has("json")) return print_figures(figures, method);
  client::print((only ? chosen : figures).dump(-1, ' ', false, Json::error_handler_t::replace) + "\n");
}

}  // namespace

int run_command(const std::vector<std::string>& words) {
  client::set_language(client::language_of_terminal());
  try {
    const auto args = client::parse_args(client::simulate_options, words, client::Words::anywhere);
    if (!args) throw BadInput(args.error().text);
    if (args->has("json")) client::set_language(Language::en);
    simulate(*args);
    return exit_code_after_output("hansa", 0);
  } catch (const BadInput& problem) {
    client::complain(client::harmless(problem.what()));
    return client::exit_usage;
  } catch (const std::exception& failure) {
    client::complain(tr("unexpected error: {}", failure.what()));
    return client::exit_refused;
  }
}

}  // namespace hansa::replay
