// PodServer: the port that pods dial. It hands out Hansa's programs, which are public, and passes each authenticated
// connection to its pod's PodLink. An authenticated pod that has no link is told to end.
//
// Each connection has a thread. Threading: any thread.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "src/backends/kubernetes/pod_link.hpp"
#include "src/backends/kubernetes/programs.hpp"

namespace hansa::kubernetes {

class PodServer {
 public:
  // `programs` must outlive this object.
  PodServer(Fd listener, std::string key, const std::map<std::string, PodPrograms>& programs)
      : listener_(std::move(listener)), key_(std::move(key)), programs_(programs) {}
  ~PodServer() { stop(); }

  // Add the links of all running pods first, because a pod without a link is told to end.
  void start();
  void stop();

  std::string secret_of(const std::string& pod) const { return derive_secret(key_, pod); }
  void add(const std::string& pod, std::shared_ptr<PodLink> link);
  // Once this returns, no connection of the pod writes to its run's folder.
  void remove(const std::string& pod);

 private:
  struct Connection {
    int socket = -1;       // -1: it is closed
    std::string pod = {};  // empty until the pod has proved that it knows its secret
    Purpose purpose = Purpose::control;
    bool is_done = false;
    std::thread thread = {};
  };

  void accept_all();
  void admit(Fd socket);
  void serve(Connection& connection, Fd socket);
  void send_program(int socket) const;
  // Records whose connection this is. Returns false if it was closed meanwhile, or the pod has too many calls open.
  bool note_authenticated(Connection& connection, const std::string& pod, Purpose purpose);
  std::shared_ptr<PodLink> link_of(const std::string& pod);

  const Fd listener_;
  const std::string key_;
  const std::map<std::string, PodPrograms>& programs_;
  std::thread acceptor_;
  std::mutex mutex_;  // guards the members below
  std::list<Connection> connections_;
  std::map<std::string, std::shared_ptr<PodLink>> links_;
};

}  // namespace hansa::kubernetes
