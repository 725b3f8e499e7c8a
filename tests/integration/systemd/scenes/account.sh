# shellcheck shell=bash
# Under a user's service, jobs run as that user. They still reach nothing that acts for the account.
closed_to_all=(copy_key user_systemd session_bus lift_limit leave_cgroup)
closed_to_guests=("${closed_to_all[@]}" ssh_agent gpg_agent read_ssh_key write_start_file write_unit)
# shellcheck disable=SC2016
start_agent() {
  ana mkdir -p "${1%/*}"
  ana systemd-run --quiet --user \
    perl -MIO::Socket::UNIX -e 'my $agent = IO::Socket::UNIX->new(Local => shift, Listen => 9); sleep' "$1"
  until_true test -S "$1"
}

say "an account with a session bus, agents, a key and a data set"
start_huqiu
ana sh -c 'mkdir .ssh lakes; echo secret >.ssh/id_ed25519; echo calm >lakes/taihu'
printf '[datasets.lakes]\npath = "/home/ana/lakes"\n' >>/home/ana/huqiu/hansad.toml
ana sed -i '/^\[backend\]/a guest_folders = ["/test"]' huqiu/hansad.toml
ana systemctl --user restart hansad
start_agent /tmp/ssh-ana/agent
start_agent /run/user/1000/gnupg/S.gpg-agent
ana systemd-run --quiet --user dbus-daemon --session --address unix:path=/run/user/1000/bus
until_true test -S /run/user/1000/bus
hansa federation create town
ana hansa join "$(hansa invite --quiet)"
until_true says '^huqiu .*alive' hansa sites

say "outside a job, every act succeeds"
ana systemd-run --quiet --user --property MemoryMax=128M sh -c "/test/acts ${closed_to_guests[*]} >/srv/signs/outside"
until_true test -s /srv/signs/outside
expect "outside a job" "${closed_to_guests[*]}" "$(cat /srv/signs/outside)"
rm /srv/signs/copied

say "a guest, and a job of the user"
# This system has no slirp4netns, and a guest's log begins with that.
expect "a guest" read_dataset \
  "$(output_of --sites huqiu --mem 128M --dataset lakes --wrap "/test/acts ${closed_to_guests[*]} read_dataset" | tail -1)"
use_huqiu
expect "a guest of the system's service" "hansa-guest 512" \
  "$(output_of --sites taihu --wrap "echo \$(id -un) \$HANSA_MEMORY_MB" | tail -1)"
expect "the user's job" read_ssh_key "$(output_of --sites huqiu --mem 128M --wrap "/test/acts ${closed_to_all[*]} read_ssh_key")"
[ ! -e /srv/signs/copied ] || fail "a job copied the site's key"
