// A write-back, and the list of open files, as messages between the daemon and the process that acts as a user.
#pragma once

#include "src/files/merge/write_back.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {

// Without its folder, its strictness and its functions.
FieldText write_order(const staging::WriteBack& plan);
Result<staging::WriteBack> read_write_order(const FieldText& order);

FieldText open_files_text(const staging::OpenFiles& files);
staging::OpenFiles read_open_files(const FieldText& text);

}  // namespace hansa
