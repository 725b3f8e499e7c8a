// Where things lie in a pod, and what its manifest tells its programs.
#pragma once

namespace hansa::kubernetes::in_pod {

// A volume that both containers have.
inline constexpr const char* root = "/hansa";
inline constexpr const char* programs = "/hansa/bin";
inline constexpr const char* pod_program = "/hansa/bin/hansa-pod";
inline constexpr const char* control = "/hansa/control";
inline constexpr const char* work = "/hansa/work";
inline constexpr const char* tmp = "/hansa/tmp";
inline constexpr const char* home = "/hansa/tmp/home";
inline constexpr const char* volumes = "/hansa/volumes";    // by their numbers in the run
inline constexpr const char* datasets = "/hansa/datasets";  // the same, read-only
inline constexpr const char* hosts = "/hansa/hosts";        // the /etc/hosts of a run on several nodes
inline constexpr const char* passwd = "/hansa/passwd";
inline constexpr const char* group = "/hansa/group";
inline constexpr const char* files_are_there = "/hansa/laid-out";
inline constexpr const char* api_socket = "/hansa/api.sock";
inline constexpr const char* init_socket = "/hansa/init.sock";

// Volumes that Kubernetes fills.
inline constexpr const char* loader_folder = "/hansa/loader";
inline constexpr const char* loader = "/hansa/loader/hansa-loader";
inline constexpr const char* daemon_folder = "/hansa/daemon";
inline constexpr const char* daemon_address = "/hansa/daemon/address";

// The site's volume claim. A pod that fills it mounts all of it, an agent its run's volumes, the job only their files.
inline constexpr const char* claim = "/hansa/claim";
inline constexpr const char* volume_is_missing = "the volume claim lacks data that was copied there";

// Pods are called pod0, pod1, … within their run. The first runs the script.
inline constexpr const char* host_prefix = "pod";
inline constexpr const char* task_port = "7709";  // unless HANSA_POD_STEP_PORT names another

}  // namespace hansa::kubernetes::in_pod
