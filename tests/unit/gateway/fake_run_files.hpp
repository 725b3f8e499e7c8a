// The files of a run at its host, in memory: one folder for every job.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "hansa/run_files_handler.hpp"
#include "src/files/glob.hpp"

namespace hansa {

class FakeRunFiles final : public RunFilesHandler {
 public:
  // The same path again is the same file with another content.
  void write(const std::string& path, std::string bytes, bool is_input = false) {
    const std::lock_guard lock(mutex_);
    auto& file = files_[path];
    if (file.inode == 0) file.inode = ++inodes_;
    file.entry.path = path;
    file.entry.mode = 0644;
    file.entry.size_bytes = bytes.size();
    file.entry.changed_ns = ++clock_ns_;
    file.bytes = std::move(bytes);
    file.is_input = is_input;
  }
  void put(RunFile entry) {
    const std::lock_guard lock(mutex_);
    auto& file = files_[entry.path];
    file.entry = std::move(entry);
  }
  // It stays in the list.
  void lose_content(const std::string& path) {
    const std::lock_guard lock(mutex_);
    files_.at(path).is_lost = true;
  }
  // Before each slice of a file is read; may write.
  void before_slices(std::function<void(const FileSlice&)> act) { before_ = std::move(act); }
  void refuse_next(Error error) { refusal_ = std::move(error); }
  void set_clock(std::int64_t ns) { clock_ns_ = ns; }

  std::vector<std::vector<FileSlice>> reads;
  std::vector<RunFilesQuery> queries;
  std::size_t files_in_page = 1'000;
  std::string stdout_path;

  void list_run_files(const Caller&, const JobName&, RunFilesQuery query,
                      std::function<void(Result<RunFilesAnswer>)> answer) override {
    queries.push_back(query);
    if (refusal_) return answer(*std::exchange(refusal_, std::nullopt));
    RunFilesAnswer found;
    found.stdout_path = stdout_path;
    const std::lock_guard lock(mutex_);
    for (auto file = files_.upper_bound(query.after); file != files_.end(); ++file) {
      if (found.page.files.size() == files_in_page) {
        found.page.next = std::prev(file)->first;
        break;
      }
      if (!is_selected(query, file->first)) continue;
      found.page.files.push_back(file->second.entry);
      found.is_input.push_back(file->second.is_input);
    }
    answer(std::move(found));
  }

  void read_run_files(const Caller&, const JobName&, std::vector<FileSlice> slices,
                      std::function<void(Result<FileSlices>)> answer) override {
    reads.push_back(slices);
    FileSlices read;
    for (const auto& slice : slices) {
      if (before_ && slice.size > 0) before_(slice);
      const std::lock_guard lock(mutex_);
      const auto found = files_.find(slice.path);
      if (found == files_.end() || found->second.is_lost) {
        read.facts.push_back({.error = "'" + slice.path + "' can't be read: No such file or directory"});
        continue;
      }
      const auto& file = found->second;
      const auto bytes = slice.offset < file.bytes.size() ? file.bytes.substr(slice.offset, slice.size) : "";
      read.facts.push_back({.size = static_cast<std::uint32_t>(bytes.size()),
                            .file_bytes = file.bytes.size(),
                            .inode = file.inode,
                            .changed_ns = file.entry.changed_ns,
                            .error = {}});
      read.bytes += bytes;
    }
    answer(std::move(read));
  }

  void read_use(const Caller&, const JobName&, std::function<void(Result<RunUse>)> answer) override {
    const UseSample sample{.at_s = 2, .cpu_percent = 95, .memory_mib = 300, .cards = {{87, 4'000}, {}}};
    answer(RunUse{{{90, 95}, {280, 300}, {{"A100", 81'920, {80, 87}, {3'000, 4'000}}, {}}}, sample, {sample}});
  }
  void list_steps(const Caller&, const JobName&, std::function<void(Result<RunSteps>)> answer) override {
    answer(RunSteps{{.number = 0, .name = "solver", .nodes = "n[1-2]", .tasks = 4, .cores = 8, .started = {}}});
  }
  void signal_job(const Caller&, const JobName&, const RunSignal&, std::function<void(Status)> answer) override {
    answer(success());
  }
  void delete_results(const Caller&, const JobName&, std::function<void(Status)> answer) override { answer(success()); }

 private:
  struct File {
    RunFile entry;
    std::string bytes;
    std::uint64_t inode = 0;
    bool is_input = false;
    bool is_lost = false;
  };

  static bool is_selected(const RunFilesQuery& query, const std::string& path) {
    return query.patterns.empty() || path.starts_with(".hansa/") ||
           std::any_of(query.patterns.begin(), query.patterns.end(),
                       [&](const std::string& pattern) { return staging::Glob::parse(pattern)->matches(path); });
  }

  std::mutex mutex_;
  std::map<std::string, File> files_;
  std::function<void(const FileSlice&)> before_;
  std::optional<Error> refusal_;
  std::uint64_t inodes_ = 0;
  std::int64_t clock_ns_ = 1'772'354'099'500'000'000;  // half a second after FakeApi's jobs started
};

}  // namespace hansa
