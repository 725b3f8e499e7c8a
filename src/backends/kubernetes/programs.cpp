#include "src/backends/kubernetes/programs.hpp"

#include <elf.h>
#include <fcntl.h>
#include <sodium.h>

#include <filesystem>

#include "src/base/text/base64.hpp"
#include "src/files/files.hpp"

namespace hansa::kubernetes {
namespace {

// The length of the ELF file up to the end of its last segment; 0 unless it is a static program of that architecture.
std::uint64_t bytes_to_run(int file, const std::string& architecture) {
  Elf64_Ehdr head{};
  if (::pread(file, &head, sizeof head, 0) != sizeof head) return 0;
  if ((architecture == "x86_64") != (head.e_machine == EM_X86_64) ||
      (architecture == "aarch64") != (head.e_machine == EM_AARCH64))
    return 0;
  std::uint64_t end = 0;
  for (std::size_t i = 0; i < head.e_phnum; ++i) {
    Elf64_Phdr part{};
    const auto at = static_cast<off_t>(head.e_phoff + i * head.e_phentsize);
    if (::pread(file, &part, sizeof part, at) != sizeof part || part.p_type == PT_INTERP) return 0;
    end = std::max<std::uint64_t>(end, part.p_offset + part.p_filesz);
  }
  return end;
}

std::string hash_in_digits(const std::string& bytes) {
  unsigned char hash[32];
  char digits[2 * sizeof hash + 1];
  ::crypto_generichash(hash, sizeof hash, reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), nullptr,
                       0);
  return ::sodium_bin2hex(digits, sizeof digits, hash, sizeof hash);
}

}  // namespace

Result<PodPrograms> open_programs(const std::string& folder, const std::string& shim, const std::string& architecture) {
  std::error_code ignored;
  auto from = std::filesystem::path(folder) / architecture;
  if (folder.empty() || !std::filesystem::exists(from, ignored))
    from = std::filesystem::weakly_canonical(shim, ignored).parent_path();
  PodPrograms programs;
  for (const std::string name : {"hansa-loader", "hansa", "hansa-pod"}) {
    Fd file(::open((from / name).c_str(), O_RDONLY | O_CLOEXEC));
    const auto size = bytes_to_run(file.get(), architecture);
    std::string bytes;
    if (size == 0 || !staging::read_at(file.get(), 0, size, bytes))
      return not_found((from / name).string() + " is missing, or no static program for " + architecture +
                       ": put hansa, hansa-loader and hansa-pod into a folder " + architecture +
                       " of kubernetes.programs");
    if (name == "hansa-loader") {
      programs.loader = to_base64(bytes);
      programs.loader_hash = hash_in_digits(bytes);
    } else {
      programs.fetched.push_back({name, std::move(file), size, hash_in_digits(bytes)});
    }
  }
  return programs;
}

}  // namespace hansa::kubernetes
