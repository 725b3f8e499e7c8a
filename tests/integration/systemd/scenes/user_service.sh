# shellcheck shell=bash
# The unit that the archive writes for an ordinary user.
manager=/user.slice/user-1000.slice/user@1000.service
use_huqiu

say "a site of an ordinary user"
start_huqiu
ana systemctl --user is-enabled --quiet hansad || fail "the service would not come back after a reboot"
for setting in Delegate=yes TasksMax=infinity OOMPolicy=continue; do
  expect "the unit" $setting "$(ana systemctl --user show --property "${setting%=*}" hansad)"
done
job=$(submit --sites huqiu --mem 128M --wrap '/test/acts lock_memory; exec sleep 1000')
until_true printed "$job" '\w+'
job_process=$(first_process $manager)
is_limited "$job_process" $manager $((128 << 20))
expect "the weight of jobs" 11 "$(cat /sys/fs/cgroup$manager/hansa.slice/cpu.weight)"
ana systemctl --user reload hansad
until_true says event=reloaded journalctl _UID=1000
ana systemctl --user restart hansad
until_true hansa status
expect "the job after a restart" "$job_process" "$(first_process $manager)"
expect "the job" lock_memory "$(hansa logs "$job")"
end_job "$job"
