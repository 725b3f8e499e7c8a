// Architectures of processors, by the names that uname gives them.
#pragma once

#include <string_view>

#include "hansa/types/resources.hpp"

namespace hansa {

// Assumed for a pool that announces no architecture.
inline constexpr std::string_view usual_architecture = "x86_64";
inline constexpr std::string_view architecture_names = "x86_64, aarch64, ppc64le, riscv64, loongarch64, s390x";

// The standard name for a word: "x86_64" for "amd64" and "x86-64" too. Empty for an unknown word.
std::string_view architecture_named(std::string_view word);
// The name for the field e_machine of a 64-bit ELF file. Empty for an unknown value, such as an accelerator's.
std::string_view architecture_of_elf(unsigned machine);
std::string_view architecture_of(const Pool& pool);

}  // namespace hansa
