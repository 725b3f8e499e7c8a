// The verbs that work inside a running job.
#pragma once

#include "hansa/types/translation.hpp"
#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

Outcome run_shell(Context& context, const Args& args);
Outcome run_forward(Context& context, const Args& args);
Outcome run_ssh_config(Context& context, const Args& args);

inline constexpr Option shell_options[] = {
    {"tty", 't', "", N_("always give the command a terminal")},
    {"no-tty", 'T', "", N_("never give the command a terminal")},
    {"no-input", 'n', "", N_("do not read standard input")},
    {"help", 'h', "", N_("print this help")},
};
inline constexpr Verb shell_verb{
    "shell",
    N_("open a shell or run a command in your running job, wherever it runs"),
    "[options] ID [COMMAND…]",
    "  hansa shell wujiang-1042\n  hansa shell wujiang-1042 nvidia-smi\n  hansa shell wujiang-1042 'ls $TMPDIR | wc "
    "-l'\n"
    "  rsync -a -e 'hansa shell' wujiang-1042:runs/ runs/\n",
    shell_options,
    run_shell,
    Words::end_options,
    N_("One word is a line for the job's shell; several are a program and its arguments.\n"
       "hansa exits with the command's exit code, or with 255 if the connection breaks.\n")};

inline constexpr Option forward_options[] = {
    {"port", 0, "PORT", N_("the port on this machine; default: the same number if it is free, else any")},
    {"help", 0, "", N_("print this help")},
};
inline constexpr Verb forward_verb{
    "forward",
    N_("bring a port of your running job to this machine's loopback"),
    "ID [LOCAL:]PORT",
    "  hansa forward wujiang-1042 6006\n  hansa forward wujiang-1042 8080:web\n",
    forward_options,
    run_forward,
    Words::anywhere,
    N_("PORT is a number, or a name of hansa submit --port. Other users of this machine can't connect.\n")};

inline constexpr Option ssh_config_options[] = {
    {"prepare", 0, "", N_("for ssh itself: note the job's entry")},
    {"connect", 0, "", N_("for ssh itself: start the job's sshd")},
    {"help", 0, "", N_("print this help")},
};
inline constexpr Verb ssh_config_verb{"ssh-config",
                                      N_("print the lines with which ssh, scp, rsync and editors enter your jobs"),
                                      "[ID]",
                                      "  hansa ssh-config >> ~/.ssh/config\n  ssh wujiang-1042\n",
                                      ssh_config_options,
                                      run_ssh_config,
                                      Words::anywhere,
                                      N_("The job needs OpenSSH's server, in its image or at its host.\n")};

}  // namespace hansa::client
