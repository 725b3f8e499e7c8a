// Stands in for a vendor's library: build it with one of CUDA, HIP, HYGON, ACL and CNRT defined. It refuses what the
// real one refuses, by the sources in docs/contributors/internals/accelerators.md, and computes on the processor.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { cards_on_node = 8 };
static int seen[cards_on_node];  // the places on the bus of the cards that this process has
static int seen_count = -1;

static int open_device(const char* form, int number) {
  char path[64];
  snprintf(path, sizeof path, form, number);
  return open(path, O_RDWR);
}

static int opens(const char* path) {
  return open(path, O_RDWR) >= 0;
}

// The list counts within the cards that were found, and ends before a number that is out of range.
static int keep_listed(const char* variable) {
  const char* list = getenv(variable);
  if (list == NULL) return 1;
  int found[cards_on_node];
  const int found_count = seen_count;
  memcpy(found, seen, sizeof found);
  for (seen_count = 0; *list != '\0' && seen_count < found_count;) {
    char* end = NULL;
    const long number = strtol(list, &end, 10);
    if (end == list || number < 0 || number >= found_count) return 0;
    seen[seen_count++] = found[number];
    list = end + (*end == ',');
  }
  return *list == '\0';
}

static int has(int device) {
  return device >= 0 && device < seen_count;
}

#ifdef CUDA
#ifndef INIT_ERROR
#define INIT_ERROR 0
#endif
#ifndef BROKEN_CARD
#define BROKEN_CARD -1
#endif
#ifndef SUM_ERROR
#define SUM_ERROR 0
#endif
static void* context;

const char* origin(void) {
  return ORIGIN;
}

int cuInit(unsigned flags) {
  if (flags != 0 || INIT_ERROR != 0) return flags != 0 ? 1 : INIT_ERROR;
  if (!opens("/dev/nvidiactl")) return 100;
  if (!opens("/dev/nvidia-uvm")) return 999;
  seen_count = 0;
  for (int place = 0; place < cards_on_node; ++place) {
    if (open_device("/dev/nvidia%d", (place + 3) % cards_on_node) >= 0) seen[seen_count++] = place;
  }
  keep_listed("CUDA_VISIBLE_DEVICES");
  return seen_count > 0 ? 0 : 100;
}

int cuDeviceGetCount(int* count) {
  *count = seen_count;
  return seen_count < 0 ? 3 : 0;
}

int cuDeviceGet(int* device, int ordinal) {
  *device = ordinal;
  return has(ordinal) ? 0 : 101;
}

int cuDeviceGetUuid(unsigned char* bytes, int device) {
  if (!has(device)) return 101;
  memset(bytes, 0, 16);
  bytes[3] = (unsigned char)seen[device];
  return 0;
}

int cuDevicePrimaryCtxRetain(void** handle, int device) {
  if (!has(device)) return 101;
  if (seen[device] == BROKEN_CARD) return 719;
  *handle = &seen[device];
  return 0;
}

int cuCtxSetCurrent(void* handle) {
  context = handle;
  return 0;
}

int cuModuleLoadData(const void** module, const void* image) {
  if (context == NULL) return 201;
  if (dlopen("libnvidia-ptxjitcompiler.so.1", RTLD_NOW) == NULL) return 221;
  *module = image;
  return strstr(image, ".version") != NULL ? 0 : 218;
}

int cuModuleGetFunction(const void** function, const void* module, const char* name) {
  char entry[64];
  snprintf(entry, sizeof entry, ".entry %s(", name);
  *function = strstr(module, entry);
  return *function != NULL ? 0 : 500;
}

int cuMemAlloc_v2(void** address, size_t bytes) {
  *address = malloc(bytes);
  return context != NULL ? 0 : 201;
}

int cuMemcpyHtoD_v2(void* to, const void* from, size_t bytes) {
  memcpy(to, from, bytes);
  return context != NULL ? 0 : 201;
}

int cuMemcpyDtoH_v2(void* to, const void* from, size_t bytes) {
  return cuMemcpyHtoD_v2(to, from, bytes);
}

int cuMemcpyPeer(void* to, void* to_context, const void* from, void* from_context, size_t bytes) {
  return to_context != NULL && from_context != NULL ? cuMemcpyHtoD_v2(to, from, bytes) : 201;
}

int cuLaunchKernel(void* function, unsigned grid_x, unsigned grid_y, unsigned grid_z, unsigned block_x,
                   unsigned block_y, unsigned block_z, unsigned shared_bytes, void* stream, void** parameters,
                   void** extra) {
  if (function == NULL || grid_x * grid_y * grid_z * block_y * block_z != 1 || block_x > 1024 || shared_bytes > 0 ||
      stream != NULL || extra != NULL)
    return 1;
  const float *a = *(float**)parameters[0], *b = *(float**)parameters[1];
  float* sum = *(float**)parameters[2];
  for (unsigned i = 0; i < block_x && i < *(unsigned*)parameters[3]; ++i) sum[i] = a[i] + b[i] + SUM_ERROR;
  return 0;
}

int cuCtxSynchronize(void) {
  return context != NULL ? 0 : 201;
}
#endif

#if defined(HIP) || defined(HYGON)
// Only a render node that is absent, or that a cgroup closes, is skipped.
int hipGetDeviceCount(int* count) {
  if (!opens("/dev/kfd")) return 100;
#ifdef HYGON
  if (!opens("/dev/mkfd") || dlopen("libhyhal.so", RTLD_NOW) == NULL) return 100;
#endif
  seen_count = 0;
  for (int place = 0; place < cards_on_node; ++place) {
    if (open_device("/dev/dri/renderD%d", 128 + place * RENDER_NODES) >= 0) {
      seen[seen_count++] = place;
    } else if (errno != ENOENT && errno != EPERM) {
      return 100;
    }
  }
  keep_listed("ROCR_VISIBLE_DEVICES");
  keep_listed("HIP_VISIBLE_DEVICES");
  *count = seen_count;
  return seen_count > 0 ? 0 : 100;
}

int hipSetDevice(int device) {
  return has(device) ? 0 : 101;
}

int hipDeviceGetPCIBusId(char* text, int bytes, int device) {
  if (!has(device)) return 101;
  snprintf(text, (size_t)bytes, "0000:1%d:00.0", seen[device]);
  return 0;
}

int hipMalloc(void** address, size_t bytes) {
  *address = malloc(bytes);
  return 0;
}

int hipMemset(void* address, int value, size_t bytes) {
  memset(address, value, bytes);
  return 0;
}

int hipMemcpy(void* to, const void* from, size_t bytes, int kind) {
  memcpy(to, from, bytes);
  return kind == 2 ? 0 : 21;
}
#endif

#ifdef ACL
// A card belongs to one mount namespace. Each locks the byte of the device whose place is the namespace's number.
static int claim(int card, off_t space) {
  const int device = open_device("/dev/davinci%d", card);
  struct flock own = {.l_type = F_RDLCK, .l_start = space, .l_len = 1};
  struct flock before = {.l_type = F_WRLCK, .l_len = space}, after = {.l_type = F_WRLCK, .l_start = space + 1};
  return fcntl(device, F_OFD_SETLK, &own) == 0 && fcntl(device, F_OFD_GETLK, &before) == 0 &&
         fcntl(device, F_OFD_GETLK, &after) == 0 && before.l_type == F_UNLCK && after.l_type == F_UNLCK;
}

// Outside the machine's namespace it claims every card that it sees, whatever the variables say.
int aclInit(const char* settings) {
  struct stat space;
  if (settings != NULL || dlopen("libascend_hal.so", RTLD_NOW) == NULL || stat("/proc/self/ns/mnt", &space) != 0)
    return 500000;
  if (!opens("/dev/davinci_manager") || !opens("/dev/devmm_svm") || !opens("/dev/hisi_hdc")) return 507899;
  seen_count = 0;
  for (int place = 0; place < cards_on_node; ++place) {
    if (open_device("/dev/davinci%d", place) < 0 && errno == ENOENT) continue;
    if (space.st_ino != MACHINE && !claim(place, (off_t)space.st_ino)) return 507899;
    seen[seen_count++] = place;
  }
  return keep_listed("ASCEND_RT_VISIBLE_DEVICES") && seen_count > 0 ? 0 : 207004;
}

int aclrtGetDeviceCount(unsigned* count) {
  *count = (unsigned)seen_count;
  return seen_count < 0 ? 100001 : 0;
}

int aclrtSetDevice(int device) {
  return !has(device) ? 107001 : open_device("/dev/davinci%d", seen[device]) < 0 ? 207006 : 0;
}

int aclrtMalloc(void** address, size_t bytes, int policy) {
  *address = malloc(bytes);
  return policy >= 0 && policy <= 2 ? 0 : 100000;
}

int aclrtMemset(void* address, size_t bytes_max, int value, size_t bytes) {
  if (bytes > bytes_max) return 100000;
  memset(address, value, bytes);
  return 0;
}

int aclrtMemcpy(void* to, size_t bytes_max, const void* from, size_t bytes, int kind) {
  if (bytes > bytes_max || kind != 2) return 100000;
  memcpy(to, from, bytes);
  return 0;
}
#endif

#ifdef CNRT
// The numbers of its errors are not published.
int cnrtGetDeviceCount(unsigned* count) {
  if (!opens("/dev/cambricon_ctl")) return 1;
  seen_count = 0;
  for (int place = 0; place < cards_on_node; ++place) {
    if (open_device("/dev/cambricon_dev%d", place) >= 0) seen[seen_count++] = place;
  }
  keep_listed("MLU_VISIBLE_DEVICES");
  *count = (unsigned)seen_count;
  return 0;
}

int cnrtSetDevice(int device) {
  return has(device) && open_device("/dev/cambricon_ipcm%d", seen[device]) >= 0 ? 0 : 1;
}

int cnrtMalloc(void** address, size_t bytes) {
  *address = malloc(bytes);
  return 0;
}

int cnrtMemset(void* address, int value, size_t bytes) {
  memset(address, value, bytes);
  return 0;
}

int cnrtMemcpy(void* to, void* from, size_t bytes, int direction) {
  memcpy(to, from, bytes);
  return direction == 2 ? 0 : 1;
}
#endif
