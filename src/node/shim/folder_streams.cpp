#include "src/node/shim/folder_streams.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>
#include <string_view>

#include "src/base/os/machine_name.hpp"
#include "src/base/os/unix_socket.hpp"

namespace hansa {
namespace {

constexpr std::size_t log_tail_bytes = 4'096;

// Replaces each NUL in the path, the placeholder for %N, by the node's name. Only the node itself knows that name.
std::string with_node(std::string path) {
  const char* in_slurm = std::getenv("SLURMD_NODENAME");
  const std::string node = in_slurm != nullptr ? in_slurm : machine_name();
  for (auto at = path.find('\0'); at != std::string::npos; at = path.find('\0'))
    path.replace(at, 1, node.substr(0, node.find('.')));
  return path;
}

// Runs between vfork and exec, so it must not allocate.
void make_folders_of(std::string& path) {
  for (auto slash = path.find('/', 1); slash != std::string::npos; slash = path.find('/', slash + 1)) {
    path[slash] = '\0';
    ::mkdir(path.c_str(), 0777);
    path[slash] = '/';
  }
}

}  // namespace

FolderStreams::FolderStreams(const RunSpec& spec, int output, int error)
    : spec_(spec),
      streams_{{{.path = with_node(spec.stdout_file), .copy = output},
                {.path = with_node(spec.stderr_file), .copy = error}}} {
  int ends[2];
  if (spec.submit_folder.empty() || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends) != 0)
    return;
  job_end_ = Fd(ends[0]);
  wrapper_end_ = Fd(ends[1]);
  for (auto& stream : streams_)
    stream.warning = "hansa: can't write " + stream.path + ": this output is only in hansa logs\n";
}

int FolderStreams::open_file(Stream& stream) const {
  if (stream.path.empty()) return -1;
  make_folders_of(stream.path);
  const int flags = O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC | O_NOCTTY | O_NONBLOCK | (spec_.appends ? 0 : O_TRUNC);
  const int file = ::open(stream.path.c_str(), flags, 0666);
  struct stat facts {};
  if (::fstat(file, &facts) != 0) write_all(stream.copy, stream.warning);
  stream.copied = facts.st_size;
  return S_ISREG(facts.st_mode) && ::fcntl(file, F_SETFL, O_APPEND) == 0 ? file : -1;
}

void FolderStreams::write_to(std::size_t stream, Fd file) {
  auto& chosen = streams_.at(stream);
  chosen.copied = ::lseek(file.get(), 0, SEEK_END);
  auto& tail = chosen.tail.emplace(std::min(static_cast<std::size_t>(chosen.copied), log_tail_bytes), '\0');
  if (::pread(file.get(), tail.data(), tail.size(), chosen.copied - std::ssize(tail)) != std::ssize(tail)) tail.clear();
  chosen.file = std::move(file);
}

void FolderStreams::open() {
  const int output = job_end_.valid() ? open_file(streams_[0]) : streams_[0].file.get();
  const int error = job_end_.valid() ? open_file(streams_[1]) : streams_[1].file.get();
  ::dup2(output, 1);
  ::dup2(spec_.join_stderr ? output : error, 2);
  if (!job_end_.valid()) return;
  for (const int file : {output, error}) send_descriptor(job_end_.get(), file);
  for (const auto& stream : streams_) ::send(job_end_.get(), &stream.copied, sizeof stream.copied, MSG_NOSIGNAL);
}

void FolderStreams::take() {
  if (!wrapper_end_.valid()) return;
  for (auto& stream : streams_) stream.file = receive_descriptor(wrapper_end_.get());
  for (auto& stream : streams_) ::recv(wrapper_end_.get(), &stream.copied, sizeof stream.copied, 0);
}

// Returns false if there was nothing to do. It reads the tail again, since a truncated file may have grown back.
bool FolderStreams::copy_piece(Stream& stream) {
  const auto tail = stream.tail ? std::string_view(*stream.tail) : std::string_view();
  constexpr std::size_t piece_bytes = 65'536;
  char piece[log_tail_bytes + piece_bytes];
  const auto count = ::pread(stream.file.get(), piece, tail.size() + piece_bytes, stream.copied - std::ssize(tail));
  if (count < 0) return false;
  const std::string_view bytes(piece, static_cast<std::size_t>(count));
  if (stream.tail && !bytes.starts_with(tail)) {
    stream.copied = 0;
    stream.tail->clear();
    return ::ftruncate(stream.copy, 0) == 0;
  }
  const auto added = bytes.substr(tail.size());
  const auto written = added.empty() ? 0 : ::write(stream.copy, added.data(), added.size());
  if (written <= 0) return false;
  stream.copied += written;
  const auto end = tail.size() + static_cast<std::size_t>(written);
  if (stream.tail) stream.tail = bytes.substr(0, end).substr(end - std::min(end, log_tail_bytes));
  return true;
}

bool FolderStreams::copy_some() {
  constexpr int pieces_max = 64;
  bool has_more = false;
  for (auto& stream : streams_) {
    int pieces = 0;
    while (pieces < pieces_max && stream.file.valid() && copy_piece(stream)) ++pieces;
    has_more = has_more || pieces == pieces_max;
  }
  return has_more;
}

}  // namespace hansa
