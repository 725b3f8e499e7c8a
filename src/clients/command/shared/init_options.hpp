// The options of `hansa init`, which the helper that does it reads as well.
#pragma once

#include "hansa/types/translation.hpp"
#include "src/api/job_options/args.hpp"

namespace hansa::client {

inline constexpr Option init_options[] = {
    {"site", 0, "NAME", N_("the site's name, unique in its federation")},
    {"system", 0, "",
     N_("the site of this machine's hansad service: the configuration in /etc/hansa, the state in /var/lib/hansa")},
    {"title", 0, "TEXT", N_("what the web page shows beside the name, in any language")},
    {"currency", 0, "CODE", N_("the currency of this site's prices, budgets and bills: CNY")},
    {"legal-name", 0, "TEXT", N_("the name of this site's owner on bills")},
    {"region", 0, "PATH", N_("where it is: cn/east/suzhou")},
    {"listen", 0, "ENDPOINT",
     N_("the endpoint for other sites: tcp://127.0.0.1:7700; without it, this site only dials out")},
    {"bulk-listen", 0, "ENDPOINT",
     N_("the endpoint for files from other sites (default: the port after that of --listen)")},
    {"advertise", 0, "ENDPOINT", N_("the endpoint at which other sites reach --listen, if it differs; repeatable")},
    {"bulk-advertise", 0, "ENDPOINT",
     N_("the endpoint at which other sites reach --bulk-listen, if it differs; repeatable")},
    {"http", 0, "ADDRESS", N_("serve the API over TCP too, on loopback: 127.0.0.1:7780")},
    {"backend", 0, "NAME", N_("the backend that runs jobs (default: process)")},
    {"kubeconfig", 0, "FILE", N_("Kubernetes: the cluster and the login (default: those of the daemon's own pod)")},
    {"context", 0, "NAME", N_("Kubernetes: the kubeconfig's context (default: the current one)")},
    {"namespace", 0, "NAME", N_("Kubernetes: the namespace of the jobs' pods (default: the context's)")},
    {"default-image", 0, "IMAGE", N_("Kubernetes: the image for jobs that bring none")},
    {"registry", 0, "REPOSITORY", N_("Kubernetes: the registry through which the images of jobs reach the nodes")},
    {"run-as", 0, "USER",
     N_("one user for all jobs when root starts the daemon (default: local users run as themselves)")},
    {"label", 0, "LABEL", N_("a label that jobs can ask for: apptainer, cuda=12.2; repeatable")},
    {"pool", 0, "POOL",
     N_("name=…,model=…,nodes=…,accelerators=…,cpus=…,memory_gb=…,tflops=…,price=…,watts=…; repeatable")},
    {"pretend", 0, "", N_("for a demonstration: don't warn that this machine lacks what the pools declare")},
    {"peer", 0, "PEER",
     N_("another site that this one knows, with the keys of a [[peer]] table: name=…,transport_key=…; repeatable")},
    {"json", 0, "", N_("print the result in JSON")},
    {"help", 0, "", N_("print this help")},
};

}  // namespace hansa::client
