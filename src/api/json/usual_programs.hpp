// The programs that use no files but those that a script names, so that reading the script is enough.
#pragma once

#include <string>
#include <string_view>

namespace hansa::gateway {

// Shells, base utilities and tools such as nvidia-smi. Every host is assumed to have them, or jobs do without them.
inline bool is_base_utility(const std::string& name) {
  constexpr std::string_view names =
      " [ arch awk b2sum base32 base64 basename bash cat chgrp chmod chown chrt cksum clear cmp comm cp csplit cut dash"
      " date dd df diff dir dircolors dirname dmesg du echo egrep env expand expr factor fallocate false fgrep find"
      " findmnt flock fmt fold free getconf getent getopt grep groups gunzip gzip head hostid hostname id install "
      "ionice"
      " ip ipcs join kill ldconfig ldd link ln locale logger logname ls lsb_release lsblk lscpu lspci mawk md5sum mkdir"
      " mkfifo mknod mktemp more mount mountpoint mv nice nl nohup nproc numfmt od paste pgrep pkill pr printenv printf"
      " prlimit ps pwd readlink realpath renice rev rm rmdir sed seq setsid sh sha1sum sha224sum sha256sum sha384sum"
      " sha512sum shred shuf sleep sort split stat stdbuf stty sum sync tac tail tar taskset tee test timeout top touch"
      " tput tr true truncate tsort tty umount uname unexpand uniq unlink unshare uptime vmstat wc whereis which who"
      " whoami xargs yes zcat zgrep conda mamba micromamba pip pip3 modulecmd lmod apptainer singularity"
      " amd-smi cnmon hy-smi npu-smi nvidia-smi rocm-smi ";
  return names.contains(" " + name + " ");
}

// Utilities that a minimal system lacks. A host that announces its programs must have those that the job calls.
inline bool is_extra_utility(const std::string& name) {
  constexpr std::string_view names =
      " bc bunzip2 bzcat bzip2 column cpio csh curl dc envsubst file gawk git hexdump iconv jq ksh less make mpiexec"
      " mpirun nc numactl parallel patch pigz rsync scp ssh tcsh time tree unpigz unxz unzip unzstd uuidgen wget xxd xz"
      " xzcat zip zsh zstd zstdcat ";
  return names.contains(" " + name + " ");
}

}  // namespace hansa::gateway
