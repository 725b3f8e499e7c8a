#include "src/node/shim/misses/miss_server.hpp"

#include <poll.h>

#include <array>
#include <climits>
#include <list>

#include "src/base/os/unix_socket.hpp"
#include "src/node/shim/misses/miss_file_system.hpp"

namespace hansa {
namespace {

// A message is this letter, or else the number of a HigherLayers::Kind with the overlay's name.
constexpr char finish_letter = 'f';

bool send_text(int line, const std::string& text) {
  return ::send(line, text.data(), text.size(), MSG_NOSIGNAL) == std::ssize(text);
}

class MissServer {
 public:
  MissServer(const RunSpec& spec, int line, int list, const std::atomic<pid_t>& leader)
      : spec_(spec), line_(line), leader_(leader), recorder_(list) {}

  // Waits for work and does it. Returns false when the process must end.
  bool step() {
    waits_.assign(1, {.fd = line_, .events = POLLIN});
    for (const auto& layer : layers_) waits_.push_back({.fd = layer.device(), .events = POLLIN});
    const int patience_ms = recorder_.patience_ms();
    ::poll(waits_.data(), waits_.size(), patience_ms);
    auto wait = waits_.begin();
    for (auto& layer : layers_) {
      if ((++wait)->revents != 0 && !layer.serve()) return false;
    }
    return (patience_ms != 0 || recorder_.write_due()) && (waits_.front().revents == 0 || read_message());
  }

 private:
  bool finish() {
    if (!recorder_.finish()) return false;
    for (const auto& layer : layers_) layer.tree().keep_home();
    return send_text(line_, {finish_letter});
  }

  bool read_message() {
    std::array<char, PATH_MAX + 1> text{};
    const auto bytes = ::recv(line_, text.data(), text.size(), 0);
    if (bytes <= 0) return false;
    if (text[0] == finish_letter) return finish();
    HigherLayers higher{.kind = static_cast<HigherLayers::Kind>(text[0]),
                        .top = std::string(text.begin() + 1, text.begin() + bytes)};
    higher.fixed = receive_descriptor(line_);
    higher.upper = receive_descriptor(line_);
    // The wrapper mounts the folder's layer. The job's process mounts the others, and can't see the wrapper.
    JobProcesses processes(receive_descriptor(line_), higher.kind == HigherLayers::folder ? ::getppid() : 0, leader_);
    layers_.emplace_back(spec_, std::move(higher), receive_descriptor(line_), recorder_, std::move(processes));
    return layers_.back().device() >= 0;
  }

  const RunSpec& spec_;
  const int line_;
  const std::atomic<pid_t>& leader_;
  MissRecorder recorder_;
  std::list<MissFileSystem> layers_;
  std::vector<pollfd> waits_;
};

}  // namespace

void serve_miss_layers(const RunSpec& spec, int line, int list, const std::atomic<pid_t>& leader) {
  MissServer server(spec, line, list, leader);
  while (server.step()) continue;
}

bool send_miss_layer(int line, const HigherLayers& layers, int device) {
  return send_text(line, static_cast<char>(layers.kind) + layers.top) && send_descriptor(line, layers.fixed.get()) &&
         send_descriptor(line, layers.upper.get()) && send_descriptor(line, open_folder("/proc").get()) &&
         send_descriptor(line, device);
}

bool finish_miss_list(int line) {
  char answer = 0;
  return send_text(line, {finish_letter}) && ::recv(line, &answer, 1, 0) == 1;
}

}  // namespace hansa
