#include "hansa/types/architecture.hpp"

#include "hansa/types/letter_case.hpp"

namespace hansa {
namespace {

struct KnownArchitecture {
  std::string_view name;
  std::string_view alias;
  unsigned elf_machine;
};
constexpr KnownArchitecture known_architectures[] = {
    {"x86_64", "amd64", 62},     {"x86_64", "x86-64", 62},        {"aarch64", "arm64", 183}, {"ppc64le", "ppc64el", 21},
    {"riscv64", "riscv64", 243}, {"loongarch64", "loong64", 258}, {"s390x", "s390x", 22}};

}  // namespace

std::string_view architecture_named(std::string_view word) {
  const auto lower = in_lower_case(word);
  for (const auto& known : known_architectures) {
    if (lower == known.name || lower == known.alias) return known.name;
  }
  return {};
}

std::string_view architecture_of_elf(unsigned machine) {
  for (const auto& known : known_architectures) {
    if (machine == known.elf_machine) return known.name;
  }
  return {};
}

std::string_view architecture_of(const Pool& pool) {
  return pool.architecture.empty() ? usual_architecture : std::string_view(pool.architecture);
}

}  // namespace hansa
