// A TMPDIR that leaves room for sockets, however long the path of the run's folder is.
//
// A socket's path has 107 bytes. Below TMPDIR, Python's multiprocessing and PyTorch need up to 35 of them, and Ray 67.
// So the job reaches its temporary folder through a link in /tmp. A job with a /var/tmp of its own gets that instead.
#pragma once

#include <cstddef>

#include "src/node/run/run_spec.hpp"

namespace hansa {

// The longest TMPDIR with which PyTorch works.
inline constexpr std::size_t usable_tmp_bytes_max = 72;

// Shortens a long TMPDIR in the spec, once mounts and isolation are set. `other_machines` would lack a link in /tmp.
void shorten_tmp(RunSpec& spec, bool other_machines);

// Creates the link if the run needs one, or refreshes its time so that cleaners of /tmp do not remove it.
void keep_tmp_link(const RunSpec& spec);
void remove_tmp_link(const RunSpec& spec);

}  // namespace hansa
