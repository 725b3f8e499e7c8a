// The files of a run at its host, in the API. JSON is UTF-8 and the names of files need not be: in their paths '%' and
// each byte that is not UTF-8 are written as "%25" and "%E9".
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "hansa/run_files_handler.hpp"

namespace hansa::gateway {

std::string escape_path(std::string_view path);
std::optional<std::string> unescape_path(std::string_view text);

nlohmann::ordered_json run_files_json(const RunFilesAnswer& answer);

// The format is {"slices": […]} on one line, then the bytes of all slices. A malformed text is the daemon's fault.
std::string slices_text(const FileSlices& slices);
Result<FileSlices> read_slices_text(std::string_view text);

}  // namespace hansa::gateway
