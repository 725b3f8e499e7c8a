// The process that serves all miss layers of one run, and the messages that it gets from the wrapper.
//
// It reads the higher layers only through the descriptors that it is sent. A path could lead through an overlay, and
// the process would then wait for its own answer.
#pragma once

#include <atomic>

#include "src/node/shim/misses/watched_tree.hpp"

namespace hansa {

// `line` is a SOCK_SEQPACKET socket. Returns when the wrapper closes it, or when the list can't be whole.
void serve_miss_layers(const RunSpec& spec, int line, int list, const std::atomic<pid_t>& leader);

// Hands the server a mounted /dev/fuse. Returns false with errno set.
bool send_miss_layer(int line, const HigherLayers& layers, int device);
// Makes the server write its last misses. Returns true once it has; the server still answers look-ups afterwards.
bool finish_miss_list(int line);

}  // namespace hansa
