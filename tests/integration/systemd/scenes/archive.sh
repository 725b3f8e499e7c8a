# shellcheck shell=bash
# The system's service from the archive. It removes the packages, so it is the last scene.
say "the archive in place of the packages"
dpkg --purge hansad hansa >dpkg.log
userdel hansa
PATH=/opt/hansa/bin:$PATH
/opt/hansa/install --system
init_site taihu 7700 --system
restart_taihu
systemctl is-enabled --quiet hansad || fail "the service would not come back after a reboot"
expect "what systemd finds wrong" "" "$(systemd-analyze verify --man=no hansad.service 2>&1)"
systemctl reload hansad
expect "a job" $'hansa\nlock_memory' "$(output_of --mem 128M --wrap 'id -un; /test/acts lock_memory')"
