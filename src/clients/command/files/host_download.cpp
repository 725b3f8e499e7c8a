// Downloads a run's files from its host in slices, so that at most 4 MiB are in memory whatever their size.
//
// Small files come many at a time. A large file is written under a temporary name and renamed when it is complete. The
// job may still run, so a file that changes meanwhile is read again. A file that only grew, as a log does, is kept up
// to the size that it had at first.
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <deque>
#include <filesystem>

#include "hansa/types/old_sentences.hpp"
#include "hansa/types/translation.hpp"
#include "messages/run_files.hpp"
#include "src/api/json/json_run_files.hpp"
#include "src/clients/command/files/results.hpp"
#include "src/files/beneath.hpp"
#include "src/files/chunk.hpp"
#include "src/files/files.hpp"
#include "src/files/pack.hpp"
#include "src/files/paths.hpp"
#include "src/files/unpack.hpp"

namespace hansa::client {
namespace {

using staging::in_quotes;

constexpr std::size_t target_bytes_max = 12'000;  // the longest URL, as the daemon reads only 16 KiB of headers

staging::UnpackOptions unpack_options() {
  staging::UnpackOptions options;
  options.use = staging::BundleUse::outputs;
  options.limits = {.bytes_max = ~std::uint64_t{0}, .entries_max = ~std::size_t{0}, .path_bytes_max = 4'096};
  return options;
}

class HostReader {
 public:
  HostReader(Daemon& daemon, const std::string& job)
      : daemon_(daemon), target_("/v1/jobs/" + escape(job) + "/files/content") {}

  static std::string parameter(const FileSlice& slice) {
    return "slice=" + std::to_string(slice.offset) + "," + std::to_string(slice.size) + "," +
           escape(gateway::escape_path(slice.path));
  }

  Result<FileSlices> read(const std::vector<FileSlice>& slices) {
    auto target = target_;
    for (const auto& slice : slices) target += (target.size() == target_.size() ? "?" : "&") + parameter(slice);
    const auto reply = daemon_.ask({.target = std::move(target)});
    if (!reply) return reply.error();
    auto read = gateway::read_slices_text(reply->body);
    if (read && read->facts.size() != slices.size())
      return corrupt(tr("the daemon sent other parts than it was asked for"));
    return read;
  }

 private:
  Daemon& daemon_;
  const std::string target_;
};

// Hands small files that are already in memory to unpack(), in the order in which they were added.
class ReadFiles final : public staging::ChunkSource {
 public:
  void add(std::string bytes) { files_.push_back(std::move(bytes)); }
  Result<std::string> read(const ContentHash&) override {
    auto bytes = std::move(files_.front());
    files_.pop_front();
    return bytes;
  }

 private:
  std::deque<std::string> files_;
};

// Reads one large file from the host chunk by chunk, and notices if it changes meanwhile.
class LargeFile final : public staging::ChunkSource {
 public:
  LargeFile(HostReader& reader, std::string path, const SliceFacts& first)
      : reader_(reader), path_(std::move(path)), first_(first), last_(first) {}

  Result<std::string> read(const ContentHash&) override {
    auto bytes = read_at(offset_);
    if (!bytes) return bytes;
    if (offset_ == 0) head_ = staging::chunk_hash(*bytes);
    offset_ += bytes->size();
    return bytes;
  }

  bool has_changed() const { return has_changed_; }
  bool has_grown() const { return last_.changed_ns != first_.changed_ns; }
  // Call this after the last chunk. The copy is consistent if the file is unchanged, or grew with the same first chunk.
  Result<bool> is_one_content() {
    if (!has_grown()) return true;
    if (last_.file_bytes <= first_.file_bytes) return false;
    const auto head = read_at(0);
    if (!head) return has_changed_ ? Result<bool>(false) : head.error();
    return staging::chunk_hash(*head) == head_;
  }

 private:
  Result<std::string> read_at(std::uint64_t offset) {
    const auto size = static_cast<std::uint32_t>(std::min(chunk_bytes_max, first_.file_bytes - offset));
    auto read = reader_.read({{.path = path_, .offset = offset, .size = size}});
    if (!read) return read.error();
    last_ = read->facts.front();
    has_changed_ = !last_.error.empty() || last_.size != size || last_.inode != first_.inode;
    if (has_changed_) return refusal(tr("it changed"));
    return std::move(read->bytes);
  }

  HostReader& reader_;
  const std::string path_;
  const SliceFacts first_;
  SliceFacts last_;
  std::uint64_t offset_ = 0;
  ContentHash head_;
  bool has_changed_ = false;
};

// The folder in which an entry lies, opened so that no link on the way is followed.
Fd open_parent(const std::string& folder, const std::string& path) {
  const auto root = staging::open_folder(folder);
  if (!root) return Fd();
  const auto parent = staging::parent_of(path);
  return staging::open_beneath(root->get(), parent.empty() ? "." : parent, O_RDONLY | O_DIRECTORY);
}

class HostDownload {
 public:
  HostDownload(Daemon& daemon, const std::string& job, const ResultFiles& files, const std::string& folder)
      : reader_(daemon, job), files_(files), folder_(folder) {}

  Result<Fetched> run() {
    Manifest rest;  // folders and links come last: a read-only folder would block writes, and a link redirect them
    for (const auto& entry : files_.manifest.entries) {
      auto taken = success();
      if (entry.kind != EntryKind::file) {
        rest.entries.push_back(entry);
      } else if (entry.size_bytes > slice_bytes_max) {
        taken = bring_large(entry);
      } else {
        taken = add_to_batch(entry);
      }
      if (!taken) return taken.error();
    }
    if (auto brought = bring_batch(); !brought) return brought.error();
    if (auto made = make_rest(std::move(rest)); !made) return made.error();
    return std::move(fetched_);
  }

 private:
  std::string host_path(const ManifestEntry& entry) const {
    const auto other = files_.host_paths.find(entry.path);
    return other == files_.host_paths.end() ? entry.path : other->second;
  }

  Status add_to_batch(const ManifestEntry& entry) {
    const FileSlice slice{.path = host_path(entry), .offset = 0, .size = static_cast<std::uint32_t>(entry.size_bytes)};
    const auto target_bytes = HostReader::parameter(slice).size() + 1;
    const bool is_full = batch_.size() == slices_max || batch_bytes_ + slice.size > slice_bytes_max ||
                         batch_target_bytes_ + target_bytes > target_bytes_max;
    if (is_full) {
      if (auto brought = bring_batch(); !brought) return brought;
    }
    batch_.push_back(entry);
    slices_.push_back(slice);
    batch_bytes_ += slice.size;
    batch_target_bytes_ += target_bytes;
    return success();
  }

  // A file that has changed its size since the listing, or can't be read, is fetched again on its own.
  Status bring_batch() {
    if (batch_.empty()) return success();
    auto read = reader_.read(slices_);
    if (!read) return read.error();
    Manifest whole;
    ReadFiles source;
    std::vector<ManifestEntry> others;
    std::size_t offset = 0;
    for (std::size_t i = 0; i < batch_.size(); ++i) {
      const auto& facts = read->facts[i];
      const auto size = batch_[i].size_bytes;
      if (facts.error.empty() && facts.size == size && facts.file_bytes == size) {
        whole.entries.push_back(batch_[i]);
        whole.entries.back().chunks.resize(size > 0 ? 1 : 0);
        if (size > 0) source.add(read->bytes.substr(offset, size));
      } else {
        others.push_back(batch_[i]);
      }
      offset += facts.size;
    }
    batch_.clear();
    slices_.clear();
    batch_bytes_ = batch_target_bytes_ = 0;
    if (auto written = staging::unpack(whole, folder_, source, unpack_options()); !written) return written;
    for (const auto& entry : whole.entries) count(entry);
    for (const auto& entry : others) {
      if (auto brought = bring_large(entry); !brought) return brought;
    }
    return success();
  }

  Status bring_large(const ManifestEntry& entry) {
    constexpr int attempts = 3;
    for (int attempt = 0; attempt < attempts; ++attempt) {
      const auto read = reader_.read({{.path = host_path(entry), .offset = 0, .size = 0}});
      if (!read) return read.error();
      const auto& facts = read->facts.front();
      if (!facts.error.empty()) return leave_out(to_local_text(recognised(facts.error, run_files_messages)));
      const auto brought = try_large(entry, facts);
      if (!brought) return brought.error();
      if (*brought) return success();
    }
    return leave_out(tr("{} changed each time while it was being read", in_quotes(entry.path)));
  }

  // Returns false if the file changed while it was being read.
  Result<bool> try_large(const ManifestEntry& entry, const SliceFacts& facts) {
    auto part = entry;
    const auto parent = staging::parent_of(entry.path);
    part.path = (parent.empty() ? "" : parent + "/") + ".hansa-part-" + std::to_string(::getpid());
    part.size_bytes = facts.file_bytes;
    part.chunks.assign(staging::chunk_count(facts.file_bytes), {});
    LargeFile source(reader_, host_path(entry), facts);
    const auto written = staging::unpack({{part}}, folder_, source, unpack_options());
    auto whole = written ? source.is_one_content() : Result<bool>(written.error());
    if (!written && source.has_changed()) whole = false;
    const auto folder = open_parent(folder_, entry.path);
    const auto from = staging::split_path(part.path).back();
    const auto to = staging::split_path(entry.path).back();
    if (!whole || !*whole) {
      ::unlinkat(folder.get(), from.c_str(), 0);
      return whole;
    }
    if (::renameat(folder.get(), from.c_str(), folder.get(), to.c_str()) != 0) {
      const int error = errno;
      ::unlinkat(folder.get(), from.c_str(), 0);
      return staging::file_error(ReasonCode::path_not_replaced, entry.path, error);
    }
    if (source.has_grown()) {
      fetched_.remarks.push_back(tr("{} grew while it was being read: its first {} bytes are here",
                                    in_quotes(entry.path), std::to_string(part.size_bytes)));
    }
    count(part);
    return true;
  }

  Status make_rest(Manifest rest) {
    staging::PackedTree tree{std::move(rest), {}};
    staging::leave_out_escaping_links(tree);
    for (const auto& link : tree.refused) fetched_.left_out.push_back(to_local_text(link.why));
    ReadFiles nothing;
    if (auto made = staging::unpack(tree.manifest, folder_, nothing, unpack_options()); !made) return made;
    for (const auto& entry : tree.manifest.entries) {
      std::error_code error;
      if (entry.kind != EntryKind::link || std::filesystem::exists(folder_ + "/" + entry.path, error)) continue;
      fetched_.remarks.push_back(
          tr("{} is a link to {}, which is not here: fetch that too", in_quotes(entry.path), in_quotes(entry.target)));
    }
    return success();
  }

  Status leave_out(std::string why) {
    fetched_.left_out.push_back(std::move(why));
    return success();
  }
  void count(const ManifestEntry& entry) {
    ++fetched_.files;
    fetched_.bytes += entry.size_bytes;
  }

  HostReader reader_;
  const ResultFiles& files_;
  const std::string folder_;
  Fetched fetched_;
  std::vector<ManifestEntry> batch_;
  std::vector<FileSlice> slices_;
  std::uint64_t batch_bytes_ = 0;
  std::size_t batch_target_bytes_ = 0;
};

}  // namespace

Result<Fetched> bring_from_host(Daemon& daemon, const std::string& job, const ResultFiles& files,
                                const std::string& folder) {
  return HostDownload(daemon, job, files, folder).run();
}

}  // namespace hansa::client
