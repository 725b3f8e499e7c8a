// The calls of the vendors' libraries that the probe makes, as types. So building needs no vendor's SDK.
//
// `./dev long cards` compares them with the vendors' headers. Each returns 0 or an error's number.
#pragma once

#include <cstddef>
#include <cstdint>

namespace hansa::probe {

using Handle = void*;

// cuda.h
using CudaAddress = unsigned long long;
using cuInit = int(unsigned flags);
using cuDeviceGetCount = int(int* count);
using cuDeviceGet = int(int* device, int ordinal);
using cuDeviceGetUuid = int(unsigned char* bytes, int device);
using cuDevicePrimaryCtxRetain = int(Handle* context, int device);
using cuCtxSetCurrent = int(Handle context);
using cuModuleLoadData = int(Handle* module, const void* image);
using cuModuleGetFunction = int(Handle* function, Handle module, const char* name);
using cuMemAlloc_v2 = int(CudaAddress* address, std::size_t bytes);
using cuMemcpyHtoD_v2 = int(CudaAddress to, const void* from, std::size_t bytes);
using cuMemcpyDtoH_v2 = int(void* to, CudaAddress from, std::size_t bytes);
using cuMemcpyPeer = int(CudaAddress to, Handle to_context, CudaAddress from, Handle from_context, std::size_t bytes);
using cuLaunchKernel = int(Handle function, unsigned grid_x, unsigned grid_y, unsigned grid_z, unsigned block_x,
                           unsigned block_y, unsigned block_z, unsigned shared_bytes, Handle stream, void** parameters,
                           void** extra);
using cuCtxSynchronize = int();

// hip_runtime_api.h
inline constexpr int hipMemcpyDeviceToHost = 2;
using hipGetDeviceCount = int(int* count);
using hipSetDevice = int(int device);
using hipDeviceGetPCIBusId = int(char* text, int bytes, int device);
using hipMalloc = int(void** address, std::size_t bytes);
using hipMemset = int(void* address, int value, std::size_t bytes);
using hipMemcpy = int(void* to, const void* from, std::size_t bytes, int kind);

// acl.h
inline constexpr int ACL_MEM_MALLOC_HUGE_FIRST = 0;
inline constexpr int ACL_MEMCPY_DEVICE_TO_HOST = 2;
using aclInit = int(const char* settings);
using aclrtGetDeviceCount = int(std::uint32_t* count);
using aclrtSetDevice = int(std::int32_t device);
using aclrtMalloc = int(void** address, std::size_t bytes, int policy);
using aclrtMemset = int(void* address, std::size_t bytes_max, std::int32_t value, std::size_t bytes);
using aclrtMemcpy = int(void* to, std::size_t bytes_max, const void* from, std::size_t bytes, int kind);

// cnrt.h
inline constexpr int cnrtMemcpyDevToHost = 2;
using cnrtGetDeviceCount = int(unsigned* count);
using cnrtSetDevice = int(int device);
using cnrtMalloc = int(void** address, std::size_t bytes);
using cnrtMemset = int(void* address, int value, std::size_t bytes);
using cnrtMemcpy = int(void* to, void* from, std::size_t bytes, int direction);

// add(a, b, sum, count) adds two vectors of floats. Every driver since 384 compiles it, for every card since Maxwell.
inline constexpr const char* vector_sum_ptx = R"ptx(
.version 6.0
.target sm_50
.address_size 64
.visible .entry add(.param .u64 a, .param .u64 b, .param .u64 sum, .param .u32 count) {
  .reg .pred %past_end;
  .reg .u32 %index, %size;
  .reg .u64 %offset, %address;
  .reg .f32 %x, %y;
  mov.u32 %index, %tid.x;
  ld.param.u32 %size, [count];
  setp.ge.u32 %past_end, %index, %size;
  @%past_end ret;
  mul.wide.u32 %offset, %index, 4;
  ld.param.u64 %address, [a];
  add.u64 %address, %address, %offset;
  ld.f32 %x, [%address];
  ld.param.u64 %address, [b];
  add.u64 %address, %address, %offset;
  ld.f32 %y, [%address];
  add.f32 %x, %x, %y;
  ld.param.u64 %address, [sum];
  add.u64 %address, %address, %offset;
  st.f32 [%address], %x;
  ret;
}
)ptx";

}  // namespace hansa::probe
