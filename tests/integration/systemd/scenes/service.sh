# shellcheck shell=bash
# What an administrator does to the packages' service while a job runs.
goes_on() { [ "$(first_process)" = "$job_process" ] || fail "the job ended with $*"; }

say "the service, and a job"
systemctl is-enabled --quiet hansad || fail "the service would not come back after a reboot"
for target in remote-fs nss-user-lookup; do
  says "$target.target" systemctl show --property After hansad || fail "the service does not wait for $target.target"
done
logged 'event=limits text="cgroup v2: memory' || fail "the daemon names no limits"
job=$(submit --mem 128M --output result \
  --propagate=NONE --wrap 'ulimit -S -n; ulimit -S -c; until [ -e /srv/signs/enough ]; do sleep 1; done; echo done >result')
until_true runs "$job"
until_true printed "$job" 0
job_process=$(first_process)
is_limited "$job_process" "" $((128 << 20))
[ "$(hansa logs "$job" | head -2 | tr '\n' ' ')" = "1024 0 " ] || fail "a job has the limits of the daemon"

say "a restart"
systemctl restart hansad
goes_on "a restart"
until_true hansa sites
[ "$(wc -l </sys/fs/cgroup/system.slice/hansad.service/cgroup.procs)" = 1 ] || fail "others are in the daemon's cgroup"

say "a reload"
[ ! -e /bin/kill ] || fail "this system is not minimal"
systemctl reload hansad
until_true logged event=reloaded
echo '[mistake' >>/etc/hansa/policy.toml
! systemctl reload hansad || fail "a refused reload counts as done"
sed -i '$d' /etc/hansa/policy.toml
until_true systemctl is-active hansad

say "a crash"
systemctl kill --kill-whom=main --signal=KILL hansad
goes_on "a crash"
until_true hansa sites

say "an upgrade"
before=$(dpkg-query --show hansad)
dpkg -i /newer/*.deb >dpkg.log || fail "$(cat dpkg.log)"
[ "$(dpkg-query --show hansad)" != "$before" ] || fail "the version is the same"
goes_on "an upgrade"
until_true hansa sites

say "a stop"
systemctl stop hansad
goes_on "a stop"
logged 'left-over|remains running' && fail "systemd found processes of jobs in the service"
touch /srv/signs/enough
systemctl start hansad
until_true hansa sites
hansa wait "$job" || fail "the job failed"
hansa fetch "$job" results
grep -qx "done" results/result || fail "its result is not there"
