#include "src/files/images/squash_file.hpp"

#include <elf.h>
#include <sodium.h>
#include <sys/utsname.h>

#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <sstream>

#include "hansa/types/hex.hpp"
#include "messages/images.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/files/beneath.hpp"
#include "src/files/images/file_tree.hpp"
#include "src/files/images/oci.hpp"
#include "src/files/images/tool.hpp"

namespace hansa::images {
namespace {

constexpr std::string_view squashfs_magic = "hsqs";
constexpr std::uint64_t squashed_files_max = 10'000'000;
constexpr std::uint64_t spare_disk_bytes = 256u << 20;

std::uint64_t number_at(std::string_view bytes, std::uint64_t at, std::size_t width) {
  std::uint64_t number = 0;
  if (at > bytes.size() || width > bytes.size() - at) return 0;
  while (width-- > 0) number = number << 8 | static_cast<unsigned char>(bytes[at + width]);
  return number;
}

std::string bytes_at(const Fd& file, std::uint64_t at, std::size_t count) {
  std::string bytes;
  return file.valid() && staging::read_at(file.get(), at, count, bytes) ? bytes : "";
}

Error not_converted(const Reference& file, const Error& why) {
  return refusal(
      {ReasonCode::image_file_not_read, {{"path", staging::shown_path(file.path)}, {"why", reason_of(why)}}});
}

struct SquashPlace {
  std::uint64_t offset = 0;
  std::uint64_t bytes = 0;
};

Result<SquashPlace> locate_squashfs(const std::string& path) {
  constexpr std::size_t files_at = 4, bytes_used_at = 40, superblock_bytes = 96;
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  const auto offset = squashfs_offset(bytes_at(file, 0, document_bytes_max));
  if (!offset) return offset.error();
  const auto superblock = bytes_at(file, *offset, superblock_bytes);
  const auto bytes = number_at(superblock, bytes_used_at, 8);
  if (!superblock.starts_with(squashfs_magic) || bytes_at(file, *offset + bytes - 1, 1).empty())
    return refusal(ReasonCode::image_file_cut);
  if (number_at(superblock, files_at, 4) > squashed_files_max)
    return refusal({ReasonCode::image_too_many_files, {{"most", squashed_files_max}}});
  return SquashPlace{*offset, bytes};
}

// A squashfs does not record its architecture, so take it from the ELF header of one of its programs.
std::string architecture_of_programs(const Fd& root) {
  for (const auto* name : {"bin", "usr/bin"}) {
    const Fd folder = staging::open_beneath(root.get(), name, O_RDONLY | O_DIRECTORY);
    if (!folder.valid()) continue;
    for (const auto& program : staging::names_in(folder.get())) {
      const auto header = bytes_at(staging::open_beneath(folder.get(), program, O_RDONLY), 0, sizeof(Elf64_Ehdr));
      if (!header.starts_with(ELFMAG) || number_at(header, EI_CLASS, 1) != ELFCLASS64) continue;
      const auto machine = number_at(header, offsetof(Elf64_Ehdr, e_machine), 2);
      return machine == EM_X86_64 ? "amd64" : machine == EM_AARCH64 ? "arm64" : "unknown";
    }
  }
  return platform_of_this_machine().substr(6);
}

// enroot and Apptainer store an ENTRYPOINT as a script. A SIF file's variables are scripts too, which the job sources.
std::string config_of_root(const Fd& root, const Descriptor& layer) {
  const auto text_of = [&](const char* path) {
    return bytes_at(staging::open_beneath(root.get(), path, O_RDONLY), 0, document_bytes_max / 8);
  };
  auto run = nlohmann::json::object();
  if (!text_of(".singularity.d/runscript").empty()) {
    run["Entrypoint"] = nlohmann::json::array({"/.singularity.d/runscript"});
  } else {
    run["Env"] = variables_of_enroot(text_of("etc/environment"));
    if (!text_of("etc/rc").empty()) run["Entrypoint"] = nlohmann::json::array({"/bin/sh", "/etc/rc"});
  }
  const nlohmann::json config{{"os", "linux"},
                              {"architecture", architecture_of_programs(root)},
                              {"config", run},
                              {"rootfs", {{"type", "layers"}, {"diff_ids", nlohmann::json::array({layer.digest})}}}};
  return config.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Descriptor describe_layer(const std::string& path) {
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  Descriptor layer{.media_type = "application/vnd.oci.image.layer.v1.tar"};
  crypto_hash_sha256_state state;
  crypto_hash_sha256_init(&state);
  for (std::string piece; !(piece = bytes_at(file, layer.bytes, 1u << 20)).empty(); layer.bytes += piece.size())
    crypto_hash_sha256_update(&state, reinterpret_cast<const unsigned char*>(piece.data()), piece.size());
  std::array<std::uint8_t, crypto_hash_sha256_BYTES> hash{};
  crypto_hash_sha256_final(&state, hash.data());
  layer.digest = "sha256:" + to_hex(hash.data(), hash.size());
  return layer;
}

class SquashConversion {
 public:
  SquashConversion(const std::string& layout, const FetchOptions& options, const Extractor& extractor)
      : layout_(layout),
        root_(extractor.folder + "/root"),
        tar_(layout + "/layer"),
        options_(options),
        extractor_(extractor) {}

  Status run(const std::string& path) const {
    if (auto made = staging::make_folder(layout_ + "/blobs/sha256"); !made) return made.error();
    auto done = extract(path);
    if (done) done = call({"tar", "--sort=name", "--owner=root:0", "--group=root:0", "-cf", tar_, "-C", root_, "."});
    if (done) done = write_documents();
    remove_tree(root_);
    return done;
  }

 private:
  // An ordinary user can't create the image's device files; -no-exit-code keeps unsquashfs from failing for that.
  Status extract(const std::string& path) const {
    const auto place = locate_squashfs(std::filesystem::path(extractor_.folder) / path);
    if (!place) return place.error();
    auto done = call({"unsquashfs", "-no-progress", "-no-xattrs", "-no-exit-code", "-offset",
                      std::to_string(place->offset), "-dest", "root", path},
                     extractor_);
    if (!done) return done;
    if (struct stat top{}; ::lstat(root_.c_str(), &top) != 0 || !S_ISDIR(top.st_mode)) return malformed("root");
    const auto size = seal_tree(root_);
    if (!size) return size.error();
    if (size->bytes <= options_.bytes_max) return check_room(size->bytes);
    return refusal({ReasonCode::image_too_large, {{"bytes", size->bytes}, {"most_bytes", options_.bytes_max}}});
  }

  Status check_room(std::uint64_t bytes) const {
    std::error_code unknown;
    if (std::filesystem::space(layout_, unknown).available > bytes + spare_disk_bytes) return options_.progress(0, 0);
    return refusal({ReasonCode::image_cache_full, {{"path", options_.cache}}});
  }

  Status call(std::vector<std::string> words, const Extractor& as = {}) const {
    const auto ran = run_tool({.words = std::move(words), .folder = as.folder, .user = as.user, .watch = [this](pid_t) {
                                 return check_room(0);
                               }});
    if (!ran) return ran.error();
    return ran->succeeded ? success() : Status(refusal({ReasonCode::image_not_unpacked, {{"error", ran->complaint}}}));
  }

  Status write_documents() const {
    const auto root = staging::open_folder(root_);
    if (!root) return root.error();
    const auto layer = describe_layer(tar_);
    const auto text = config_of_root(*root, layer);
    const Descriptor config{digest_of(text), text.size(), "application/vnd.oci.image.config.v1+json"};
    if (::rename(tar_.c_str(), (layout_ + "/" + layer.path()).c_str()) != 0 ||
        !replace_file(layout_ + "/" + config.path(), text, {}))
      return staging::file_error(ReasonCode::path_not_written, layout_, errno);
    return write_layout(layout_, {.config = config, .layers = {layer}});
  }

  const std::string layout_, root_, tar_;
  const FetchOptions& options_;
  const Extractor& extractor_;
};

}  // namespace

// Refuses a SIF file with an overlay partition: the job would run without the user's changes that it holds.
Result<std::uint64_t> squashfs_offset(std::string_view beginning) {
  constexpr std::size_t magic_at = 32, count_at = 88, table_at = 96;
  constexpr std::size_t entry_bytes = 585, used_at = 4, offset_at = 17, format_at = 201, role_at = 205;
  constexpr std::uint64_t partition = 0x4004, squashfs = 1, primary = 2, overlay = 4;
  if (beginning.starts_with(squashfs_magic)) return std::uint64_t{0};
  if (beginning.find("SIF_MAGIC", magic_at) != magic_at) return refusal(ReasonCode::image_file_unknown);
  if (beginning.size() < table_at + entry_bytes) return refusal(ReasonCode::image_file_cut);
  std::uint64_t offset = 0, left = number_at(beginning, count_at, 8);
  for (auto at = number_at(beginning, table_at, 8); left > 0 && at < beginning.size(); --left, at += entry_bytes) {
    const auto entry = beginning.substr(at, entry_bytes);
    if (number_at(entry, 0, 4) != partition || number_at(entry, used_at, 1) == 0) continue;
    const auto role = number_at(entry, role_at, 4);
    if (role == overlay) return refusal(ReasonCode::image_sif_not_plain);
    if (role == primary && number_at(entry, format_at, 4) == squashfs) offset = number_at(entry, offset_at, 8);
  }
  if (offset == 0) return refusal(left > 0 ? ReasonCode::image_file_cut : ReasonCode::image_sif_not_plain);
  return offset;
}

std::vector<std::string> variables_of_enroot(const std::string& text) {
  std::vector<std::string> variables;
  std::istringstream lines(text.starts_with("\xEF\xBB\xBF") ? text.substr(3) : text);
  for (std::string line; std::getline(lines, line);) {
    if (line.ends_with('\r')) line.pop_back();
    const auto equals = line.find('=');
    if (equals == 0 || equals >= line.find_first_of("# \t") || line.contains('\0')) continue;
    auto value = line.substr(equals + 1);
    if (value.size() > 1 && value.front() == value.back() && (value.front() == '"' || value.front() == '\''))
      value = value.substr(1, value.size() - 2);
    variables.push_back(line.substr(0, equals + 1) + value);
  }
  return variables;
}

Result<std::uint64_t> check_squash_file(const Reference& file) {
  const auto place = locate_squashfs(file.path);
  if (!place) return not_converted(file, place.error());
  return place->bytes;
}

Status convert_squashfs(const std::string& path, const std::string& layout, const FetchOptions& options,
                        const Extractor& extractor) {
  return SquashConversion(layout, options, extractor).run(path);
}

Status convert_squash_file(const Reference& file, const std::string& layout, const FetchOptions& options) {
  std::error_code unknown;
  const auto done = convert_squashfs(std::filesystem::absolute(file.path, unknown), layout, options, {layout});
  return done ? success() : Status(not_converted(file, done.error()));
}

std::string platform_of_this_machine() {
  utsname machine{};
  ::uname(&machine);
  return std::string_view(machine.machine) == "aarch64" ? "linux/arm64" : "linux/amd64";
}

}  // namespace hansa::images
