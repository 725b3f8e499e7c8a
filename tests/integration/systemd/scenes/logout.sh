# shellcheck shell=bash
# At a user's last logout, logind deletes that user's shared memory (RemoveIPC=yes).
useradd --create-home --uid 1001 bo
cat >/home/bo/job <<'JOB'
#!/bin/sh
echo file >/dev/shm/of-job
ipcmk --shmem 4096 >/dev/null
touch /srv/signs/made
until [ -e /srv/signs/left ]; do sleep 1; done
echo "$(srun cat /dev/shm/of-job 2>/dev/null || echo nothing), $(ipcs -m | grep -c ^0x) segments"
JOB
# Prints what the job still finds after the logout.
submit_and_log_out() {
  rm -f /srv/signs/{made,left}
  job=$(su --login bo --command 'touch /dev/shm/of-login && hansa submit --time 30 --mem 128M job &&
    timeout 180 sh -c "until [ -e /srv/signs/made ]; do sleep 1; done"' | awk '{ print $NF }')
  until_true test ! -e /dev/shm/of-login  # outside a job, logind does delete it
  loginctl list-users >/dev/null  # it answers when it has finished
  touch /srv/signs/left
  hansa wait "$job" >/dev/null
  hansa logs "$job"
}

say "a logout while a job runs"
expect "the job's shared memory" "file, 1 segments" "$(submit_and_log_out)"
says RemoveIPC hansa status && fail "hansa status warns without a cause"

say "/dev/shm counts as the job's memory"
job=$(submit --mem 64M --wrap 'head -c 60M /dev/zero >/dev/shm/large; head -c 30M /dev/zero | tail >/dev/null')
hansa wait "$job" && fail "it should have failed"
says '"out_of_memory"' hansa job "$job" --json || fail "$(hansa job "$job")"
[ ! -e /dev/shm/large ] || fail "the job left its file behind"

say "a site whose jobs use the machine's /dev/shm"
configure private_ipc false
says RemoveIPC hansad --check /etc/hansa/hansad.toml || fail "hansad --check does not name the setting"
says RemoveIPC hansa status || fail "hansa status does not name the setting"
expect "the job's shared memory" "nothing, 0 segments" "$(submit_and_log_out)"
configure private_ipc true
