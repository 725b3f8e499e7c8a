# shellcheck shell=bash disable=SC2154
# ---- What CI has no time for: a function long_PART and a line for each part. Each says how to repeat a failure.

long_parts="\
lint        clang-tidy and the check of headers on all files
sanitizers  unit, contract and three integration suites under sanitizers, and each parser fuzzed for 20 s
demo        the first ./dev demo in a clone of the last commit
apptainer   jobs in images with the Apptainer in PATH, in place of bubblewrap
years       sites come back from backups and absences, after transport keys were rotated
machines    the manual's page on five GPU machines, as written, with Slurm in namespaces
software    real conda, micromamba and Lmod in jobs that travel
address     more integration tests, and a long simulation, under the address sanitizer
thread      integration tests with hansad under the thread sanitizer
bench       every benchmark, briefly
volumes     a data set of a million files, with flat memory
uploads     a folder of 3 GiB through the page and nginx, interrupted three times, with flat memory
links       logs on a full link, bandwidth caps, a fast link and idle traffic, beside the last release
reach       shells and forwarded ports beside OpenSSH, and the start of jobs beside the last release
charges     the start of a journal with a million charges, and its queries
release     an upgrade from the programs of the last release, beside a site that keeps them
stops       500 orderly stops while jobs end
packages    the packages in a clean Debian 12, and under the systemd of an emulated machine
archive     the archive in clean roots of Debian 11, 12 and 13, also with LDAP and the system calls of Linux 3.10 and 4.19
clone       the packages from a clone of the last commit, outside this checkout
arm64       the archive for arm64 in an emulated machine, with a site of this machine as its peer
monitoring  the alert rules for Prometheus
seeds       20,000 new seeds of the simulation, 3,000 with restored sites, 1,000 with a copied site
money       20,000 seeds of the simulation with budgets, bills and restored sites; 3,000 with margins and months' ends
rentals     5,000 seeds of the simulation with rented nodes and restored sites
lending     5,000 seeds of the simulation in which owners take machines back, with restored sites
wishes      1,000 seeds with prices and wishes: none passes its --max-cost, and cheapest takes the cheapest
disks       results on 1,000 pairs of failing disks, and written to 1,000 folders by a process that is killed
merge       1,000 drawn programs, each in its folder and at a host that does not see it
day         conda and PyTorch on two nodes, after one hansa prepare, at hosts with and without Slurm
model       every order of events in small worlds, and two faults in each story
chaos       real daemons under faults for 30 minutes
slurm       1,000 jobs on a real Slurm whose daemons are killed
notebook    real Jupyter runs a cell in Chromium, and finds its file at another site
drill       a platform and a Slurm site lose their daemons in a day's work, and are restored from automatic backups
versions    the Slurm adapter, steps and mpirun with Slurm 22.05, and with 20.11 and 24.11 in roots of Debian 11 and 13
kubernetes  slow failures of a real Kubernetes, 300 jobs under faults, and speed beside bare pods
fuzz        every parser for 10 minutes"

long_lint() { slow_linters --all; }

long_sanitizers() {
  setup_tests
  build_sanitized all fuzzers
  run_ctest "$sanitized_dir" $(($(nproc) + 2)) -LE more
  tests/fuzz/run "$sanitized_dir" 20
}

# in_clone FOLDER COMMAND…: runs ./dev in a new clone of the last commit.
in_clone() { git clone --quiet "file://$PWD" "$1"; env -u HANSA_BUILD_DIR -u CCACHE_BASEDIR "$1/dev" "${@:2}"; }

long_demo() (
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  chmod 755 "$work"
  in_clone "$work/hansa" demo --plain
)

long_address() { build_sanitized all; run_ctest "$sanitized_dir" "$(nproc)" -L more; }

long_thread() {
  setup "${for_tests[@]}" "${clang[@]}"
  configure "$build_dir-thread" -DHANSA_SANITIZE=thread $with_clang
  compile "$build_dir-thread" programs
  run_ctest "$build_dir-thread" "$(nproc)" -L integration -LE more
}

long_years() {
  setup_tests
  build_optimised programs
  python3 tests/integration/federation/test_years.py KeysAndRestores
}

long_machines() {
  setup_tests
  build_optimised programs
  as_root tests/integration/slurm/five_machines/run "$build_dir/bin"
}

long_software() (
  command -v micromamba >/dev/null || { echo "this needs micromamba, which installs conda and Lmod" >&2; exit 1; }
  setup_tests; build
  lmod=$(mktemp -d); trap 'rm -rf "$lmod"' EXIT; chmod 755 "$lmod"
  micromamba create -qy -p "$lmod/prefix" -c conda-forge lmod
  HANSA_MODULE_HOME=$lmod/prefix/lmod/lmod python3 tests/integration/federation/test_modules.py
  python3 tests/integration/federation/real_conda.py
)

long_bench() { bench --brief; }

long_volumes() { build; python3 tests/integration/federation/million_files.py; }

long_uploads() { setup_tests; build; HANSA_UPLOAD_MIB=3072 python3 tests/integration/federation/test_tasks_page.py; }

long_charges() {
  build_optimised store_test
  HANSA_CHARGES=1000000 "$build_dir/tests/store_test" --gtest_filter='StoredCharges.Many*'
}

long_release() {
  build_commit "$last_release"
  build
  HANSA_RELEASED_PROGRAMS=$other_programs python3 tests/integration/federation/test_versions.py
}

long_links() {
  setup_tests
  build_commit "$last_release"
  build
  as_root env HANSA_PROGRAMS="$HANSA_PROGRAMS" HANSA_RELEASED_PROGRAMS="$other_programs" python3 -B tests/bench/links.py
}

long_reach() {
  setup_tests
  build_commit "$last_release"
  build
  as_root env HANSA_PROGRAMS="$HANSA_PROGRAMS" HANSA_RELEASED_PROGRAMS="$other_programs" python3 -B tests/bench/reach.py
}

long_stops() { stops 500; }

long_packages() {
  setup "${clean_system[@]}"
  package ""
  local older=$build_dir/packages newer=$build_dir/packages.newer
  (cd "$build_dir" && cpack -G DEB -R 99.0.0 -B "$OLDPWD/$newer" >/dev/null)
  as_root tests/integration/packages/run "$older" "$newer"
  as_root tests/integration/systemd/run "$older" "$newer"
}

# try_archive BUILD ARCHITECTURE SCRIPT [TEST…]
try_archive() {
  setup mmdebstrap iproute2
  as_root env HANSA_PROGRAMS="$HANSA_PROGRAMS" HANSA_ARCHIVE="$1/packages/hansa-$(source_version)-$2.tar.gz" \
    python3 -B "tests/integration/packages/$3" "${@:4}"
}

long_archive() {
  local script
  package
  for script in test_distributions.py test_ldap.py; do try_archive "$build_dir" "$(uname -m)" $script; done
}

# Only the packages are left of the clone when they are tried.
long_clone() (
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  in_clone "$work/hansa" package
  mv "$work/hansa/build/packages" "$work"
  rm -rf "$work/hansa"
  try_archive "$work" "$(uname -m)" test_distributions.py Debian11
)

long_arm64() { setup qemu-system-arm qemu-user; package --arm64; try_archive "$arm64_dir" aarch64 test_arm64.py; }

long_monitoring() { monitoring; }

long_seeds() {
  build_optimised all
  "$build_dir/tests/sim_seeds" --seeds 20000 --fresh
  "$build_dir/tests/sim_seeds" --seeds 3000 --from 1 --restores
  HANSA_CLONE_SEEDS=1000 "$build_dir/tests/sim_test" --gtest_filter='ClonedSite.*'
  HANSA_CLONE_SEEDS=200 "$build_dir/tests/fenced_site_test"
}

long_money() {
  build_optimised sim_seeds sales_test
  HANSA_SALES_SEEDS=3000 "$build_dir/tests/sales_test"
  seq 1 2500 20000 | xargs -P "$(nproc)" -n 1 "$build_dir/tests/sim_seeds" --money --restores --check-every 100 --seeds 2500 --from
}

long_rentals() {
  build_optimised sim_seeds
  "$build_dir/tests/sim_seeds" --rentals --restores --money --check-every 100 --seeds 2500 --from 1
  "$build_dir/tests/sim_seeds" --rentals --restores --money --lending --check-every 100 --seeds 2500 --from 2501
}

long_lending() {
  build_optimised lending_test
  HANSA_LENDING_SEEDS=500 "$build_dir/tests/lending_test" --gtest_filter='LendingSeeds.*'
  build_optimised sim_seeds
  "$build_dir/tests/sim_seeds" --lending --restores --check-every 100 --seeds 2500 --from 1
  "$build_dir/tests/sim_seeds" --lending --restores --money --check-every 100 --seeds 2500 --from 2501
}

long_wishes() {
  build_optimised wishes_test
  HANSA_WISH_SEEDS=1000 "$build_dir/tests/wishes_test" --gtest_filter='WishSeeds.*'
}

long_disks() {
  build_optimised staging_faults_test
  HANSA_STAGING_SEEDS=1000 "$build_dir/tests/staging_faults_test"
  build_optimised bundle_test
  HANSA_FOLDER_SEEDS=1000 "$build_dir/tests/bundle_test" --gtest_filter='WriteBack.*'
}

long_merge() {
  build
  HANSA_PROGRAMS="$build_dir/bin" HANSA_MERGE_SEEDS=1000 python3 -B tests/integration/federation/test_merge_property.py
}

long_day() {
  command -v micromamba >/dev/null || { echo "skipped: micromamba is not in PATH"; return; }
  setup_tests; build
  as_root env PATH="$PATH" HANSA_PROGRAMS="$build_dir/bin" HANSA_TEST_DEADLINE_S=900 python3 -B tests/integration/slurm/real_day.py
}

long_model() {
  build_optimised all
  "$build_dir/tests/model_explore" --long
  "$build_dir/tests/model_whole" --twists 2
}

long_chaos() { build; python3 tests/integration/chaos/chaos.py --minutes 30; }

long_slurm() { setup_tests; build; python3 tests/integration/slurm/soak.py --jobs 1000 --kills 5; }

long_notebook() { setup_tests; setup "${notebooks[@]}"; build; python3 -B tests/integration/sessions/test_notebook.py; }

long_drill() { setup_tests; build; python3 -B tests/integration/slurm/drill.py; }

long_versions() {
  local version
  setup_tests
  setup mmdebstrap patchelf openmpi-bin python3-mpi4py
  build_optimised programs
  build_optimised slurm_contract_test
  python3 tests/integration/slurm/test_steps.py
  for version in 20.11 24.11; do deploy/slurm-testbed/with-version $version "$build_dir" tests/integration/slurm/all; done
}

long_kubernetes() {
  setup_kubernetes; build
  local tests=tests/integration/kubernetes link=$build_dir/kubernetes-cluster script status=0
  $tests/cluster "$link" up
  for script in speed soak test_slowly test_training; do $tests/cluster "$link" run python3 "$tests/$script.py" || status=$?; done
  HANSA_MIX_DRAWS=60 $tests/cluster "$link" run python3 $tests/test_plans.py -k drawn_mix || status=$?
  $tests/cluster "$link" down
  return $status
}

long_apptainer() {
  setup_tests; build
  HANSA_IMAGE_RUNTIME=$(command -v apptainer) || { echo "skipped: apptainer is not in PATH"; return; }
  HANSA_IMAGE_RUNTIME=$HANSA_IMAGE_RUNTIME run_ctest "$build_dir" 1 -R '^(federation|slurm)[.]mounts$'
  HANSA_IMAGE_RUNTIME=$HANSA_IMAGE_RUNTIME HANSA_PROGRAMS="$build_dir/bin" python3 -B tests/integration/federation/nested_apptainer.py
}

long_fuzz() { fuzz --seconds 600; }

long() {
  local parts=("$@") part
  if [ "${1:-}" = list ]; then echo "$long_parts"; return; fi
  [ $# != 0 ] || mapfile -t parts < <(cut -d' ' -f1 <<<"$long_parts")
  for part in "${parts[@]}"; do
    declare -F "long_$part" >/dev/null || { printf 'no part is called "%s"; these are:\n%s\n' "$part" "$long_parts" >&2; exit 2; }
  done
  for part in "${parts[@]}"; do phase "$(grep "^$part " <<<"$long_parts")" "long_$part"; done
}
