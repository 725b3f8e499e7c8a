# shellcheck shell=bash
# What a job may do with memory, and who is blamed when it runs out.
# runs_out REASON OPTION…
runs_out() {
  job=$(submit "${@:2}" --wrap 'head -c 300M /dev/zero | tail >/dev/null; echo went on')
  hansa wait "$job" && fail "it should have failed"
  says OUT_OF_MEMORY hansa job "$job" || fail "it ended otherwise"
  says "\"$1\"" hansa job "$job" --json || fail "its reason is not $1: $(hansa job "$job")"
  printed "$job" "went on" || fail "systemd ended the whole job"
}

say "locked memory"
expect "another service" none "$(setpriv --reuid hansa /test/acts lock_memory)"
expect "a job" lock_memory "$(output_of --mem 128M --wrap '/test/acts lock_memory')"

say "a job that needs too much memory for one of its programs"
runs_out out_of_memory --mem 64M
says jobs_lack_memory hansa status --json && fail "the operator is warned of a job's own mistake"

say "a machine that is short of memory"
systemctl set-property --runtime hansa.slice MemoryMax=100M
trap 'systemctl set-property --runtime hansa.slice MemoryMax=infinity' EXIT
runs_out memory_shortage --mem 900M
says 'warning .*MemoryMax' hansa status || fail "hansa status does not warn"
logged 'warn.*event=run_ended.*short of memory' || fail "the log does not warn"
runs_out memory_shortage
