# shellcheck shell=bash
# A daemon that sees no systemd, at the top of a cgroup namespace, as in a container.
export HANSA_SOCKET=/srv/jinji/hansa.sock
group=/sys/fs/cgroup/system.slice/container.service
started_twice() { [ "$(grep -c event=ready /srv/jinji.log)" = 2 ]; }

say "a container whose daemon restarts inside its process"
init_site jinji 7900 /srv/jinji
sed -i -e '/^cpu_quota =/d' -e '/^\[backend\]/a cpu_quota = true' /srv/jinji/hansad.toml
systemd-run --quiet --unit container --property Delegate=yes unshare --cgroup --mount sh -ec '
  umount /sys/fs/cgroup
  mount -t cgroup2 none /sys/fs/cgroup
  mount -t tmpfs none /run/systemd
  exec hansad --config /srv/jinji/hansad.toml 2>/srv/jinji.log'
trap 'systemctl stop container' EXIT
until_true hansa status
hansa federation create lake
until_true runs "$(submit --mem 64M --wrap 'exec sleep 1000')"
hansa key rotate
until_true started_twice
until_true hansa status
job=$(submit --mem 128M --wrap '/test/acts lock_memory; exec sleep 1000')
until_true runs "$job"
grep -qx $((128 << 20)) $group/hansa.slice/*/*/memory.max || fail "a later job has no limit: $(grep limits /srv/jinji.log)"
expect "the weight of jobs" 11 "$(cat $group/hansa.slice/cpu.weight)"
until_true printed "$job" lock_memory
