// hansa-probe RUNTIME [--hold]: uses the cards that HANSA_GPUS and HANSA_GPU_IDS name, and prints one line of JSON.
// `hansa check` runs it. It uses nothing of the C++ library, which an image may lack.
#include <dlfcn.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <initializer_list>

#include "src/node/probe/vendor_calls.hpp"

// Calls a function of vendor_calls.hpp by its name, and ends the program if it fails.
#define CALL(name, ...) must_succeed(#name, look_up<name>(#name)(__VA_ARGS__))

namespace hansa::probe {
namespace {

constexpr int values = 256, pattern = 0x5a;
constexpr std::size_t block_bytes = values * sizeof(float);

void* library = nullptr;
char seen_ids[4'096] = "";

const char* variable(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

[[noreturn]] void fail(const char* call, int code, const char* text = "") {
  std::printf(R"({"passed":false,"call":"%s","code":%d,"text":")", call, code);
  for (; *text != '\0'; ++text) std::putchar(*text < ' ' || *text > '~' || *text == '"' || *text == '\\' ? ' ' : *text);
  std::puts("\"}");
  std::fflush(stdout);
  ::_exit(1);
}

void must_succeed(const char* call, int code) {
  if (code != 0) fail(call, code);
}

template <class Function>
Function* look_up(const char* name) {
  void* function = ::dlsym(library, name);
  if (function == nullptr) fail("dlsym", 0, name);
  return reinterpret_cast<Function*>(function);
}

// Loads the first library that works. If none does, prefers the error of one that exists over a "not found".
void load(std::initializer_list<const char*> names) {
  char complaint[512] = "";
  for (const char* name : names) {
    if ((library = ::dlopen(name, RTLD_NOW | RTLD_GLOBAL)) != nullptr) return;
    const char* text = ::dlerror();
    if (*complaint == '\0' || std::strncmp(text, name, std::strlen(name)) != 0)
      std::snprintf(complaint, sizeof complaint, "%s", text);
  }
  fail("dlopen", 0, complaint);
}

// Re-executes with the toolkits' folders in LD_LIBRARY_PATH, because the loader reads that variable only at start.
void search_toolkits(char** arguments) {
  if (*variable("HANSA_PROBE_HAS_TOOLKITS") != '\0') return;
  static char path[1 << 16];
  const char* own = variable("LD_LIBRARY_PATH");
  std::snprintf(
      path, sizeof path,
      "%s%s/opt/rocm/lib:/opt/dtk/lib:/opt/dtk/hip/lib:/opt/hyhal/lib:/usr/local/neuware/lib64:"
      "/usr/local/Ascend/ascend-toolkit/latest/lib64:/usr/local/Ascend/cann/lib64:/usr/local/Ascend/driver/lib64:"
      "/usr/local/Ascend/driver/lib64/common:/usr/local/Ascend/driver/lib64/driver",
      own, *own != '\0' ? ":" : "");
  ::setenv("LD_LIBRARY_PATH", path, 1);
  ::setenv("HANSA_PROBE_HAS_TOOLKITS", "1", 1);
  ::execv("/proc/self/exe", arguments);
}

int check_count(int seen) {
  char text[96];
  std::snprintf(text, sizeof text, "it was given %s and sees %d", variable("HANSA_GPUS"), seen);
  if (seen != std::atoi(variable("HANSA_GPUS"))) fail("count", seen, text);
  return seen;
}

// Fails unless HANSA_GPU_IDS contains `id`. Skipped if that variable lacks `form`: its ids have another format.
void check_identity(const char* id, const char* form) {
  const char* given = variable("HANSA_GPU_IDS");
  if (std::strstr(given, form) != nullptr && ::strcasestr(given, id) == nullptr) fail("identity", 0, id);
  const auto length = std::strlen(seen_ids);
  std::snprintf(seen_ids + length, sizeof seen_ids - length, "%s%s", length > 0 ? "," : "", id);
}

template <class Copy>
void check_pattern(Copy copy_back) {
  unsigned char bytes[block_bytes] = {};
  copy_back(bytes);
  for (const auto byte : bytes) {
    if (byte != pattern) fail("result", 0, "the bytes that were set on the card came back changed");
  }
}

void check_cuda_identity(int device) {
  unsigned char bytes[16] = {};
  CALL(cuDeviceGetUuid, bytes, device);
  char id[48] = "GPU";
  for (int i = 0; i < 16; ++i) {
    const auto length = std::strlen(id);
    std::snprintf(id + length, sizeof id - length, "%s%02x", i == 0 || (i >= 4 && i <= 10 && i % 2 == 0) ? "-" : "",
                  bytes[i]);
  }
  check_identity(id, "GPU-");
}

void check_sums(CudaAddress address, const char* complaint) {
  float sums[values] = {};
  CALL(cuMemcpyDtoH_v2, sums, address, block_bytes);
  for (int i = 0; i < values; ++i) {
    if (static_cast<int>(sums[i]) != 3 * i) fail("result", 0, complaint);
  }
}

// Each card adds two vectors, and then copies the sums of the card before it.
int probe_cuda() {
  load({"libcuda.so.1"});
  CALL(cuInit, 0);
  int count = 0;
  CALL(cuDeviceGetCount, &count);
  Handle context_before = nullptr;
  CudaAddress sum_before = 0;
  for (int ordinal = 0, cards = check_count(count); ordinal < cards; ++ordinal) {
    int device = 0;
    Handle context = nullptr, module = nullptr, add = nullptr;
    CALL(cuDeviceGet, &device, ordinal);
    check_cuda_identity(device);
    CALL(cuDevicePrimaryCtxRetain, &context, device);
    CALL(cuCtxSetCurrent, context);
    CALL(cuModuleLoadData, &module, vector_sum_ptx);
    CALL(cuModuleGetFunction, &add, module, "add");
    CudaAddress a = 0, b = 0, sum = 0;
    for (auto* address : {&a, &b, &sum}) CALL(cuMemAlloc_v2, address, block_bytes);
    float numbers[values];
    for (const int factor : {1, 2}) {
      for (int i = 0; i < values; ++i) numbers[i] = static_cast<float>(factor * i);
      CALL(cuMemcpyHtoD_v2, factor == 1 ? a : b, numbers, block_bytes);
    }
    unsigned size = values;
    void* parameters[] = {&a, &b, &sum, &size};
    CALL(cuLaunchKernel, add, 1, 1, 1, values, 1, 1, 0, nullptr, parameters, nullptr);
    CALL(cuCtxSynchronize);
    check_sums(sum, "the card computed wrong sums");
    if (ordinal > 0) {
      CALL(cuMemcpyPeer, a, context, sum_before, context_before, block_bytes);
      check_sums(a, "a copy from one card to the next arrived changed");
    }
    context_before = context;
    sum_before = sum;
  }
  return count;
}

int probe_hip() {
  load({"libamdhip64.so", "libamdhip64.so.7", "libamdhip64.so.6", "libamdhip64.so.5", "libgalaxyhip.so.5",
        "libgalaxyhip.so"});
  int count = 0;
  CALL(hipGetDeviceCount, &count);
  for (int device = 0, cards = check_count(count); device < cards; ++device) {
    char bus[32] = "";
    CALL(hipDeviceGetPCIBusId, bus, sizeof bus - 1, device);
    bus[std::strcspn(bus, ".")] = '\0';  // the parts of a divided card differ only after the dot
    check_identity(bus, ":");
    void* memory = nullptr;
    CALL(hipSetDevice, device);
    CALL(hipMalloc, &memory, block_bytes);
    CALL(hipMemset, memory, pattern, block_bytes);
    check_pattern([&](void* to) { CALL(hipMemcpy, to, memory, block_bytes, hipMemcpyDeviceToHost); });
  }
  return count;
}

int probe_acl() {
  load({"libascendcl.so"});
  CALL(aclInit, nullptr);
  std::uint32_t count = 0;
  CALL(aclrtGetDeviceCount, &count);
  for (int device = 0, cards = check_count(static_cast<int>(count)); device < cards; ++device) {
    void* memory = nullptr;
    CALL(aclrtSetDevice, device);
    CALL(aclrtMalloc, &memory, block_bytes, ACL_MEM_MALLOC_HUGE_FIRST);
    CALL(aclrtMemset, memory, block_bytes, pattern, block_bytes);
    check_pattern(
        [&](void* to) { CALL(aclrtMemcpy, to, block_bytes, memory, block_bytes, ACL_MEMCPY_DEVICE_TO_HOST); });
  }
  return static_cast<int>(count);
}

int probe_cnrt() {
  load({"libcnrt.so"});
  unsigned count = 0;
  CALL(cnrtGetDeviceCount, &count);
  for (int device = 0, cards = check_count(static_cast<int>(count)); device < cards; ++device) {
    void* memory = nullptr;
    CALL(cnrtSetDevice, device);
    CALL(cnrtMalloc, &memory, block_bytes);
    CALL(cnrtMemset, memory, pattern, block_bytes);
    check_pattern([&](void* to) { CALL(cnrtMemcpy, to, memory, block_bytes, cnrtMemcpyDevToHost); });
  }
  return static_cast<int>(count);
}

}  // namespace
}  // namespace hansa::probe

int main(int count, char** arguments) {
  using namespace hansa::probe;
  const auto is = [&](const char* runtime) { return count > 1 && std::strcmp(arguments[1], runtime) == 0; };
  if (!is("none") && !is("cuda") && !is("hip") && !is("acl") && !is("cnrt")) {
    std::fputs("hansa check runs hansa-probe in jobs; don't start it yourself.\n", stderr);
    return 2;
  }
  if (!is("none") && !is("cuda")) search_toolkits(arguments);
  const int cards = is("cuda")   ? probe_cuda()
                    : is("hip")  ? probe_hip()
                    : is("acl")  ? probe_acl()
                    : is("cnrt") ? probe_cnrt()
                                 : 0;
  std::printf("{\"passed\":true,\"cards\":%d,\"ids\":\"%s\"}\n", cards,
              *seen_ids != '\0' ? seen_ids : variable("HANSA_GPU_IDS"));
  std::fflush(stdout);
  if (count > 2) ::pause();  // --hold: keep the cards until the job is cancelled
  ::_exit(0);
}
