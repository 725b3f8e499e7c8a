// Serialises a WriteBack and the list of open files, for messages between the daemon and the folder helper.
#pragma once

#include "src/files/merge/write_back.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {

// Leaves out the folder and `is_strict`, which FolderAccess adds, and the callbacks.
FieldText write_order(const staging::WriteBack& plan);
Result<staging::WriteBack> read_write_order(const FieldText& order);

FieldText open_files_text(const staging::OpenFiles& files);
staging::OpenFiles read_open_files(const FieldText& text);

}  // namespace hansa
