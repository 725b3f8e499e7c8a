#include "src/backends/kubernetes/site_file.hpp"

#include "src/base/os/replace_file.hpp"
#include "src/files/files.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa::kubernetes {

static constexpr const char* site_file_name = ".kubernetes";

SiteFile SiteFile::read(const std::string& runs_folder) {
  const auto text = read_file_at(open_folder(runs_folder).get(), site_file_name);
  const auto in = FieldText::parse(text.value_or("")).value_or(FieldText());
  return {std::string(in.find("key")), static_cast<std::uint16_t>(in.number("port")), std::string(in.find("address"))};
}

// If only the address has changed, a failed write is no error, so that a site with a full disk still starts.
Status SiteFile::write(const std::string& runs_folder) const {
  const auto before = read(runs_folder);
  const bool is_needed = before.key != key || before.port != port;
  if (!is_needed && before.address == address) return success();
  FieldText out;
  out.add("address", address);
  out.add("key", key);
  out.add("port", port);
  const auto path = runs_folder + "/" + site_file_name;
  if (replace_file(path, out.text(), {.is_synced = true}) || !is_needed) return success();
  return staging::file_error(ReasonCode::path_not_written, path, errno);
}

}  // namespace hansa::kubernetes
