# shellcheck shell=bash
# backend.nice counts beside other services too.
cpu_time() { awk '$1 == "usage_usec" { print $2 }' "/sys/fs/cgroup/$1/cpu.stat"; }
weight() { systemctl show --value --property CPUWeight hansa.slice; }

say "a job and a service that want the same core"
job=$(submit --mem 64M --wrap 'echo busy; exec taskset 1 sha256sum /dev/zero')
until_true printed "$job" busy
systemd-run --quiet --unit busy taskset 1 sha256sum /dev/zero
before=$(cpu_time hansa.slice)
sleep 5
of_job=$(($(cpu_time hansa.slice) - before)) of_service=$(cpu_time system.slice/busy.service)
systemctl stop busy
end_job "$job"
echo "the job got $of_job microseconds, the service $of_service"
[ $((3 * of_job)) -lt "$of_service" ] || fail "the job has no lower priority"

say "the weight follows the setting, unless the operator has set one"
configure nice 5
expect "the weight" 33 "$(weight)"
systemctl set-property hansa.slice CPUWeight=70
configure nice 10
expect "the weight" 70 "$(weight)"
