# shellcheck shell=bash
# . libraries.sh BUILD: makes a folder of programs that run on any distribution.
#
# In lib/hansa, for each program NAME that needs shared libraries:
#   NAME                      hansa-launcher, which starts one of the next two; their name becomes that of the process
#   with-system-glibc/NAME    a link to dynamic-NAME, the program
#   with-own-glibc/NAME       a link to ld.so, the loader, which then runs the program with glibc/
#   lib/                      all other libraries
# So /proc/self/exe is in lib/hansa either way, and the programs find each other.
umask 022
build=$1
{ read -r triplet; read -r system; } <"$build/deploy/packages/target"
# The system's NSS modules may need these parts of glibc, which work only with a libc of their own version.
for_nss=(lib{anl,nsl,rt,util}.so.1 lib{dl,resolv,nss_compat,nss_hesiod}.so.2 libpthread.so.0)

# begin_folder NAME: sets `root` to that folder in a temporary `stage`, and `own` to the place of its programs.
begin_folder() {
  stage=$(mktemp -d)
  trap 'rm -rf "$stage"' EXIT
  root=$stage/$1 own=$stage/$1/lib/hansa
}

needs_of() { LC_ALL=C readelf --dynamic "$1" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p'; }

# bundle LIBRARY: with all that it needs, and with its licence.
bundle() {
  local found package file folder=lib needed
  if [ -e "$own/lib/$1" ] || [ -e "$own/glibc/$1" ]; then return; fi
  found=$(cd "$system/var/lib/dpkg/info" && grep -HxF -e "/lib/$triplet/$1" -e "/usr/lib/$triplet/$1" -- *lib*.list) ||
    { echo "archive.sh: no package in $system/ has $1" >&2; exit 1; }
  package=${found%%:*}
  package=${package%.list}
  [ "$package" != libc6 ] || folder=glibc
  file=$system${found##*:}
  [ ! -e "$build/bin/lib/$1" ] || file=$build/bin/lib/$1  # the compiler's is newer
  install -D "$file" "$own/$folder/$1"
  install -D -m 0644 "$system/usr/share/doc/$package/copyright" "$root/share/doc/$package/copyright"
  for needed in $(needs_of "$own/$folder/$1"); do bundle "$needed"; done
}

put_behind_launcher() {
  mv "$own/$1" "$own/dynamic-$1"
  install "$build/bin/hansa-launcher" "$own/$1"
  ln -s "../dynamic-$1" "$own/with-system-glibc/$1"
  ln -s ../ld.so "$own/with-own-glibc/$1"
}

add_libraries() {
  local program needs library
  mkdir "$own"/with-{system,own}-glibc
  rm -rf "${own:?}/lib"  # what is installed there comes again, with all that it needs
  for program in "$own"/hansa*; do
    [ "${program##*/}" != hansa-probe ] || continue  # it loads the vendors' libraries, which need the system's libc
    needs=$(needs_of "$program")
    for library in $needs; do bundle "$library"; done
    [ -z "$needs" ] || put_behind_launcher "${program##*/}"
  done
  for library in "${for_nss[@]}"; do bundle "$library"; done
  mv "$own"/glibc/ld*.so.* "$own/ld.so"
  cp -r /usr/share/common-licenses "$root/share"  # the libraries' licences refer to them
}
