// libcurl, loaded with dlopen() at its first use. Linking it and its thirty libraries would double the start time of
// every program that contains the backends. Hansa's packages install libcurl anyway, because hansa-oidc needs it.
#pragma once

#include <curl/curl.h>
#include <dlfcn.h>

namespace hansa::kubernetes {

struct Libcurl {
  void* library = ::dlopen("libcurl.so.4", RTLD_LAZY);
// NOLINTBEGIN(bugprone-macro-parentheses): it declares a member
#define HANSA_CURL(name) \
  decltype(&curl_##name) name = reinterpret_cast<decltype(&curl_##name)>(::dlsym(library, "curl_" #name))
  // NOLINTEND(bugprone-macro-parentheses)
  HANSA_CURL(global_init);
  HANSA_CURL(version_info);
  HANSA_CURL(easy_init);
  HANSA_CURL(easy_setopt);
  HANSA_CURL(easy_getinfo);
  HANSA_CURL(easy_strerror);
  HANSA_CURL(easy_cleanup);
  HANSA_CURL(multi_init);
  HANSA_CURL(multi_add_handle);
  HANSA_CURL(multi_perform);
  HANSA_CURL(multi_poll);
  HANSA_CURL(multi_info_read);
  HANSA_CURL(multi_cleanup);
  HANSA_CURL(slist_append);
  HANSA_CURL(slist_free_all);
#undef HANSA_CURL
  // A libcurl older than 7.87 would silently skip the options that it does not know.
  bool is_usable = library != nullptr && version_info(CURLVERSION_NOW)->version_num >= CURL_VERSION_BITS(7, 87, 0) &&
                   global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
};

inline const Libcurl& libcurl() {
  static const Libcurl loaded;
  return loaded;
}

template <class Value = long>
Value transfer_fact(CURL* transfer, CURLINFO which) {
  Value value{};
  libcurl().easy_getinfo(transfer, which, &value);
  return value;
}

}  // namespace hansa::kubernetes
