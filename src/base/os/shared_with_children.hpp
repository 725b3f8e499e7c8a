// A plain value that forked children write and their parent reads.
#pragma once

#include <sys/mman.h>

#include <memory>
#include <type_traits>

namespace hansa {

// Returns null with errno set on failure.
template <class Value>
std::shared_ptr<Value> share_with_children() {
  static_assert(std::is_trivially_destructible_v<Value>);
  void* memory = ::mmap(nullptr, sizeof(Value), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) return nullptr;
  return {new (memory) Value{}, [](Value* value) { ::munmap(value, sizeof(Value)); }};
}

}  // namespace hansa
