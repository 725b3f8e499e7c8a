#include "src/api/job_needs/elf_file.hpp"

#include <elf.h>
#include <fcntl.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstring>

#include "hansa/types/architecture.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/base/os/fd.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t elf_records_max = 512;

template <class Record>
std::vector<Record> elf_records(int file, std::uint64_t offset, std::size_t count) {
  std::vector<Record> records(std::min(count, elf_records_max));
  const auto bytes = ::pread(file, records.data(), records.size() * sizeof(Record), static_cast<off_t>(offset));
  records.resize(bytes < 0 ? 0 : static_cast<std::size_t>(bytes) / sizeof(Record));
  return records;
}

std::string elf_text(int file, std::uint64_t offset) {
  char text[2'048] = {};
  return ::pread(file, text, sizeof text - 1, static_cast<off_t>(offset)) > 0 ? text : "";
}

void read_libraries(int file, const Elf64_Shdr& section, std::uint64_t texts, ElfFile& into) {
  for (const auto& entry : elf_records<Elf64_Dyn>(file, section.sh_offset, section.sh_size / sizeof(Elf64_Dyn))) {
    if (entry.d_tag == DT_NEEDED) into.libraries.push_back(elf_text(file, texts + entry.d_un.d_val));
    if (entry.d_tag == DT_RPATH || entry.d_tag == DT_RUNPATH)
      into.library_folders = split(elf_text(file, texts + entry.d_un.d_val), ':');
  }
}

// Reads .gnu.version_r as an array of Vernaux. Its Verneed records have the same size, and yield no "GLIBC_2." name.
void read_glibc_version(int file, const Elf64_Shdr& section, std::uint64_t texts, ElfFile& into) {
  constexpr std::string_view prefix = "GLIBC_2.";
  const auto count = section.sh_size / sizeof(Elf64_Vernaux);
  for (const auto& version : elf_records<Elf64_Vernaux>(file, section.sh_offset, count)) {
    const auto name = elf_text(file, texts + version.vna_name);
    unsigned minor = 0;
    if (name.starts_with(prefix)) std::from_chars(name.data() + prefix.size(), name.data() + name.size(), minor);
    into.glibc_minor = std::max(into.glibc_minor, minor);
  }
}

void read_sections(int file, const Elf64_Ehdr& header, ElfFile& into) {
  const auto sections = elf_records<Elf64_Shdr>(file, header.e_shoff, header.e_shnum);
  const auto read_first = [&](Elf64_Word type, auto reader) {
    const auto found = std::ranges::find(sections, type, &Elf64_Shdr::sh_type);
    if (found != sections.end() && found->sh_link < sections.size())
      reader(file, *found, sections[found->sh_link].sh_offset, into);
  };
  read_first(SHT_DYNAMIC, read_libraries);
  read_first(SHT_GNU_verneed, read_glibc_version);
}

}  // namespace

std::optional<ElfFile> read_elf(const std::string& path) {
  const Fd file(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  Elf64_Ehdr header{};
  if (::pread(file.get(), &header, sizeof header, 0) <= 0 || std::memcmp(header.e_ident, ELFMAG, SELFMAG) != 0 ||
      header.e_ident[EI_CLASS] != ELFCLASS64)
    return std::nullopt;
  const bool is_swapped = (header.e_ident[EI_DATA] == ELFDATA2MSB) != (__BYTE_ORDER__ == __ORDER_BIG_ENDIAN__);
  const auto architecture = architecture_of_elf(is_swapped ? std::byteswap(header.e_machine) : header.e_machine);
  if (architecture.empty()) return std::nullopt;
  ElfFile elf{.architecture = std::string(architecture)};
  if (!is_swapped) read_sections(file.get(), header, elf);
  for (auto& folder : elf.library_folders) {
    for (const std::string_view origin : {"$ORIGIN", "${ORIGIN}"}) {
      if (folder.starts_with(origin)) folder.replace(0, origin.size(), ".");
    }
  }
  return elf;
}

bool is_library_name(const std::string& path) {
  return path.ends_with(".so") || path.contains(".so.");
}

}  // namespace hansa::client
