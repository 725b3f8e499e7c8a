#include "src/site/staging/results/folder_records.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cstdlib>
#include <fstream>
#include <set>

#include "protocol/wire/limits.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/files/folder_changes.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

std::string layouts_folder(const StagingOptions& options) {
  return options.state_folder + "/layouts/";
}

std::string merges_folder(const StagingOptions& options) {
  return options.state_folder + "/merges/";
}

template <class Key>
void remove_all_but(const std::string& path, const std::vector<Key>& keys) {
  const auto folder = open_folder(path);
  if (!folder) return;
  const auto names = names_in(folder->get());
  std::set<std::string> idle(names.begin(), names.end());
  for (std::size_t i = 0; i < keys.size() && !idle.empty(); ++i) idle.erase(file_name(keys[i]));
  for (const auto& name : idle) ::unlinkat(folder->get(), name.c_str(), 0);
}

}  // namespace

Status keep_layout(const StagingOptions& options, const RunKey& run, const std::string& folder,
                   const Manifest& inputs) {
  const auto copy = open_folder(folder);
  if (!copy) return copy.error();
  const auto path = layouts_folder(options) + file_name(run);
  ::mkdir(layouts_folder(options).c_str(), 0700);
  if (replace_file(path, describe_layout(copy->get(), inputs), {})) return success();
  return file_error(ReasonCode::path_not_written, path, errno);
}

std::string layout_of(const StagingOptions& options, const RunKey& run) {
  auto layout = read_file(layouts_folder(options) + file_name(run), limits::long_manifest_bytes_max);
  return layout ? std::move(*layout) : std::string();
}

void drop_layout(const StagingOptions& options, const RunKey& run) {
  ::unlink((layouts_folder(options) + file_name(run)).c_str());
}

// Each record ends with a NUL. The first record names the run. In the others, the first letter gives the kind: n for a
// note, r for a part of the result, and e for the end of the result.
MergeJournal::MergeJournal(const StagingOptions& options, const RunKey& run)
    : path_(merges_folder(options) + file_name(run.job)), head_(file_name(run)) {
  std::ifstream file(path_);
  std::string record;
  const auto next = [&] { return std::getline(file, record, '\0') && !file.eof() && !record.empty(); };
  if (!next() || record != head_) return;
  whole_bytes_ = head_.size() + 1;
  for (std::vector<std::string> parts; next();) {
    if (record.front() == 'e') result_ = unpack_written(parts);
    (record.front() == 'n' ? notes_ : parts).push_back(record.substr(1));
    if (parts.empty()) whole_bytes_ += record.size() + 1;
  }
}

Status MergeJournal::append(const std::string& record, bool is_synced) {
  const auto folder = make_folder(parent_of(path_));
  if (!folder) return folder.error();
  const bool is_first = whole_bytes_ == 0;
  const auto bytes = (is_first ? head_ + '\0' : "") + record + '\0';
  const Fd file(::open(path_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (!file.valid() || ::ftruncate(file.get(), static_cast<off_t>(whole_bytes_)) != 0 ||
      !write_all(file.get(), bytes) ||
      (is_synced && (::fdatasync(file.get()) != 0 || (is_first && ::fsync(folder->get()) != 0))))
    return file_error(ReasonCode::path_not_written, path_, errno);
  whole_bytes_ += bytes.size();
  return success();
}

Status MergeJournal::add(const std::string& note) {
  return append("n" + note, true);
}

void MergeJournal::finish(const WrittenBack& result) {
  std::string records;
  for (const auto& part : pack_written(result)) records.append("r").append(part).push_back('\0');
  (void)append(records + "e", false);
}

void drop_merge_journal(const StagingOptions& options, const JobId& job) {
  ::unlink((merges_folder(options) + file_name(job)).c_str());
}

void keep_only_records_of(const StagingOptions& options, const std::vector<JobId>& jobs,
                          const std::vector<RunKey>& runs) {
  remove_all_but(merges_folder(options), jobs);
  remove_all_but(layouts_folder(options), runs);
}

std::vector<std::string> pack_written(const WrittenBack& written) {
  std::vector<std::string> records;
  for (const auto& conflict : written.conflicts) records.push_back("conflict " + pack_reason(conflict));
  for (const auto& remark : written.remarks) records.push_back("remark " + pack_reason(remark));
  for (const auto& one : written.missing.named) {
    records.push_back("path " + one.path);
    records.push_back("why " + pack_reason(one.why.why()));
  }
  records.push_back("missing " + std::to_string(written.missing.count));
  return records;
}

WrittenBack unpack_written(const std::vector<std::string>& records) {
  WrittenBack written;
  std::string path;
  for (const auto& record : records) {
    const auto value = record.substr(record.find(' ') + 1);
    if (record.starts_with("conflict ")) written.conflicts.push_back(unpack_reason(value));
    if (record.starts_with("remark ")) written.remarks.push_back(unpack_reason(value));
    if (record.starts_with("path ")) path = value;
    if (record.starts_with("why ")) written.missing.add({path, unpack_reason(value)});
    if (record.starts_with("missing ")) written.missing.count = std::strtoull(value.c_str(), nullptr, 10);
  }
  return written;
}

}  // namespace hansa::staging
