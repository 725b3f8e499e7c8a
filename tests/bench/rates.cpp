#include "tests/bench/rates.hpp"

#include <algorithm>
#include <cstdlib>
#include <future>
#include <thread>

#include "tests/bench/http.hpp"

namespace hansa::bench {
namespace {

using std::chrono::steady_clock;

void submit(HttpClient& client, const std::string& body, const std::string& type = "application/json") {
  const auto answer = client.post("/v1/jobs", body, type);
  if (answer.status / 100 != 2) give_up("the daemon refuses a job: " + answer.body);
}

std::string trivial_jobs(int count) {
  std::string lines;
  for (int i = 0; i < count; ++i) lines += job("true") + "\n";
  return lines;
}

}  // namespace

bool is_brief() {
  return std::getenv("HANSA_BENCH_BRIEF") != nullptr;
}

double seconds_since(steady_clock::time_point begin) {
  return std::chrono::duration<double>(steady_clock::now() - begin).count();
}

double percentile(std::vector<double> values, double part) {
  if (values.empty()) return 0;
  std::sort(values.begin(), values.end());
  return values[std::min(values.size() - 1, static_cast<std::size_t>(part * static_cast<double>(values.size())))];
}

double median_of_five(const std::function<double()>& measure) {
  std::vector<double> values(is_brief() ? 1 : 5);
  std::ranges::generate(values, measure);
  return percentile(values, 0.5);
}

Beside turn_by_turn(const std::function<double()>& rate, const std::function<double()>& reference) {
  const int turns = is_brief() ? 1 : 9;
  std::vector<double> rates, references, shares;
  for (int i = 0; i < turns; ++i) {
    references.push_back(reference());
    rates.push_back(rate());
    shares.push_back(rates.back() / references.back());
  }
  return {percentile(rates, 0.5), percentile(references, 0.5), percentile(shares, 0.5)};
}

std::string job(const std::string& script) {
  return R"({"name":"bench","script":"#!/bin/sh\n)" + script + R"(\n","resources":{"time_limit_s":3600}})";
}

void block(const BenchSite& site) {
  HttpClient client(site.socket());
  submit(client, job(until_the_end));
  const auto begin = steady_clock::now();
  while (client.get("/v1/jobs").body.find("\"RUNNING\"") == std::string::npos) {
    if (seconds_since(begin) > patience_s) give_up("the job that fills the site does not run");
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
}

double submissions_per_second(const BenchSite& site, int clients, int each) {
  const auto body = job("true");
  const auto begin = steady_clock::now();
  std::vector<std::future<void>> running(clients);
  for (auto& one : running) {
    one = std::async(std::launch::async, [&] {
      HttpClient client(site.socket());
      for (int i = 0; i < each; ++i) submit(client, body);
    });
  }
  for (auto& one : running) one.get();
  return clients * each / seconds_since(begin);
}

double bulk_per_second(const BenchSite& site, int lines, int requests) {
  const auto body = trivial_jobs(lines);
  HttpClient client(site.socket());
  const auto begin = steady_clock::now();
  for (int i = 0; i < requests; ++i) submit(client, body, "application/x-ndjson");
  return lines * requests / seconds_since(begin);
}

double trivial_jobs_per_second(const BenchSite& site) {
  constexpr int count = 400;
  HttpClient events(site.socket()), client(site.socket());
  events.open_stream("/v1/events");
  const auto body = trivial_jobs(count);
  const auto begin = steady_clock::now();
  submit(client, body, "application/x-ndjson");
  std::string line;
  for (int ended = 0; ended < count; ended += line.contains("job_finished")) {
    if (!events.next_line(line) || seconds_since(begin) > patience_s) give_up("trivial jobs do not end");
  }
  return count / seconds_since(begin);
}

double commands_per_second(const BenchSite& site) {
  setenv("HANSA_SOCKET", site.socket().c_str(), 1);
  return starts_per_second({site.programs() / "hansa", "submit", "--time", "1h", "--wrap", "true"});
}

double starts_per_second(const std::vector<std::string>& words) {
  constexpr int runs = 100;
  const auto begin = steady_clock::now();
  for (int i = 0; i < runs; ++i) run_program(words);
  return runs / seconds_since(begin);
}

}  // namespace hansa::bench
