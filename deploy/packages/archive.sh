#!/usr/bin/env bash
# archive.sh BUILD OUT VERSION: a portable archive of what `cmake --install` puts into place, with the libraries that it
# needs. Other distributions need glibc 2.36 or newer.
set -euo pipefail
build=$1 out=$2 name="hansa-$3-$(uname -m)"
stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
root=$stage/$name
cmake --install "$build" --prefix "$root" --strip >/dev/null
install -m 0755 "$(dirname "$0")/install" "$root/install"
mkdir "$root/lib/hansa/lib"
for program in hansad hansa-init hansa-tls hansa-top hansa-simulate; do ldd "$root/lib/hansa/$program"; done |
  awk '$2 == "=>" && $3 ~ /^\// { print $3 }' | sort -u |
  grep -vE '/(ld-linux|libc|libm|libdl|libpthread|librt|libresolv)[.-]' |
  xargs cp -L -t "$root/lib/hansa/lib"
mkdir -p "$out"
tar --sort=name --owner=0 --group=0 -C "$stage" -caf "$out/$name.tar.gz" "$name"
