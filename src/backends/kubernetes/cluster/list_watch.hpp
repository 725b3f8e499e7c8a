// One list of a kind of object, and then its watch, for as long as the site runs.
//
// A watch that breaks is taken up again at its last version. After 410 the objects are listed again. Attempts that
// follow each other quickly are spaced out.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "src/backends/kubernetes/cluster/api_client.hpp"
#include "src/backends/kubernetes/cluster/wait_limit.hpp"

namespace hansa::kubernetes {

inline constexpr int status_forbidden = 403;

ApiReply list_objects(ApiClient& client, const std::string& path, const StopFlag& stop,
                      const std::function<void(Json object)>& on_object);

class WatchedKind {
 public:
  virtual ~WatchedKind() = default;

  virtual void begin_list() = 0;  // discards a previous list that failed halfway
  virtual void add_listed(Json object) = 0;
  virtual void end_list() = 0;
  virtual void change(Json object, bool deleted) = 0;
  // Called when all paths are forbidden. Returns false if the site can't work without this kind of object.
  virtual bool do_without() = 0;
  // `problem` is empty when the server answers again.
  virtual void set_problem(const std::string& problem) = 0;
};

// Lists and watches the first of `paths` that the site may read, until `stop` is raised. While it uses a later path, it
// retries the first one every `ask_again`.
void list_and_watch(ApiClient& client, const std::vector<std::string>& paths, WatchedKind& kind, const StopFlag& stop,
                    Duration ask_again = std::chrono::minutes(10));

}  // namespace hansa::kubernetes
