#!/usr/bin/env bash
# image.sh PROGRAMS FILE VERSION: the daemon's image as an OCI archive, from a folder such as build/bin.
# Libraries, skopeo, busybox and the certificates of authorities are those of this machine.
set -euo pipefail
programs=$1 archive=$2 version=$3
stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
root=$stage/root own=$stage/root/usr/lib/hansa image=$stage/layout:$version
umask 022

mkdir -p "$own" "$root"/{usr/bin,etc/containers,etc/ssl/certs,tmp,var/tmp,var/lib/hansa}
ln -s usr/bin "$root/bin"
for program in hansad hansa hansa-{init,oidc,tls,shim,pod,loader}; do install -s "$programs/$program" "$own"; done
cp -R "$programs/lib" "$own"
[ ! -d "$programs/public" ] || cp -R --no-preserve=mode "$programs/public" "$own"
ln -s ../lib/hansa/{hansa,hansad} "$root/usr/bin"
install "$(dirname "$0")/start" "$(command -v skopeo)" "$(command -v busybox)" "$root/usr/bin"
for name in $(busybox --list); do [ -e "$root/usr/bin/$name" ] || ln -s busybox "$root/usr/bin/$name"; done
ldd "$own"/{hansad,hansa-init,hansa-oidc,hansa-tls} "$root/usr/bin/skopeo" | grep -oP '\s\K/\S+(?= \(0x)' | sort -u |
  grep -vF "$own/" | xargs cp -L --parents -t "$root"

cp /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs"
mkdir -p "$root/usr/lib/ssl"
ln -s /etc/ssl/certs/ca-certificates.crt "$root/usr/lib/ssl/cert.pem"
echo '{"default": [{"type": "insecureAcceptAnything"}]}' >"$root/etc/containers/policy.json"  # as Debian's: no signatures
printf '%s\n' root:x:0:0::/:/bin/sh hansa:x:10001:10001::/var/lib/hansa:/bin/sh nobody:x:65534:65534::/:/bin/false >"$root/etc/passwd"
printf '%s\n' root:x:0: hansa:x:10001: nogroup:x:65534: >"$root/etc/group"

umoci init --layout "$stage/layout"
umoci new --image "$image"
umoci insert --rootless --image "$image" "$root" /
umoci config --image "$image" --config.user 10001:10001 --config.entrypoint /usr/bin/start --config.workingdir /tmp \
  --config.env PATH=/usr/bin --config.env HANSA_SOCKET=/var/lib/hansa/site/hansa.sock
umoci gc --layout "$stage/layout"
tar -C "$stage/layout" -cf "$archive" .
