# shellcheck shell=bash disable=SC2154
# What CI has no time for. ./dev reads this file, and run.py chooses the parts and records them.
#
# A part is a function long_NAME below one line that describes it. It says how to repeat a failure.

cannot_run() { echo "skipped: $*" >&2; exit 77; }

needs_micromamba() { command -v micromamba >/dev/null || cannot_run "micromamba is not in PATH"; }

# on_minimal SUITE COMMAND…
on_minimal() { needs_micromamba; setup mmdebstrap; fetch_package_lists; as_root env PATH="$PATH" tests/long/minimal-system "$@"; }

# run_seeds FIRST COUNT [OPTION…]: seeds of the simulation on all cores. COUNT is a multiple of 250.
run_seeds() { seq "$1" 250 $(($1 + $2 - 1)) | xargs -P "$(nproc)" -n 1 "$build_dir/tests/sim_seeds" "${@:3}" --seeds 250 --from; }

# the ctests that ./dev test leaves out, but for those of Kubernetes
long_rest() {
  setup_tests
  build_optimised all
  run_ctest "$build_dir" "$test_jobs" -R "$(outside_ci)" -LE kubernetes
}

# clang-tidy and the check of headers on all files
long_lint() { slow_linters --all; }

# unit, contract and three integration suites under sanitizers, and each parser fuzzed for 20 s
long_sanitizers() {
  setup_tests
  build_sanitized all fuzzers
  run_ctest "$sanitized_dir" $(($(nproc) + 2)) -LE more
  tests/fuzz/run "$sanitized_dir" 20
}

# ./dev test --fast, which builds with clang
long_fast() { ./dev test --fast; }

# the demos on a minimal Debian 12: as root, as a user with sudo, without a network for guests, and in a container
long_demo() { on_minimal bookworm tests/long/newcomer demos; }

# the first ./dev demo on a minimal Debian 13
long_debian13() { on_minimal trixie ./dev demo; }

# ./dev test on a minimal Debian 12, as root
long_minimal() { on_minimal bookworm ./dev test; }

# ./dev test on a minimal Debian 12, as a user with sudo who can't open /dev/net/tun
long_user() { on_minimal bookworm tests/long/newcomer tests; }

# more integration tests, and a long simulation, under the address sanitizer
long_address() { setup_tests; build_sanitized all; run_ctest "$sanitized_dir" "$(nproc)" -L more; }

# integration tests with hansad under the thread sanitizer
long_thread() {
  setup_tests; setup "${sanitizers[@]}"
  configure_with_clang "$build_dir-thread" -DHANSA_SANITIZE=thread
  compile "$build_dir-thread" programs
  run_ctest "$build_dir-thread" "$(nproc)" -L integration -LE more
}

# sites come back from backups and absences, after transport keys were rotated
long_years() {
  setup_tests
  build_optimised programs
  python3 tests/integration/operations/test_years.py KeysAndRestores
}

# the manual's page on five GPU machines, as written, with Slurm in namespaces
long_machines() {
  setup_tests
  build_optimised programs
  as_root tests/integration/slurm/five_machines/run "$build_dir/bin"
}

# real conda, micromamba and Lmod in jobs that travel
long_software() (
  needs_micromamba
  setup_tests; build
  lmod=$(mktemp -d); trap 'rm -rf "$lmod"' EXIT; chmod 755 "$lmod"
  micromamba create -qy -p "$lmod/prefix" -c conda-forge lmod
  HANSA_MODULE_HOME=$lmod/prefix/lmod/lmod python3 tests/integration/files/test_modules.py
  python3 tests/integration/files/real_conda.py
)

# the probe of hansa check beside NVIDIA's assembler and the headers of CUDA and HIP, and all imitated nodes
long_cards() (
  needs_micromamba
  setup_tests; build; fetch_package_lists
  sdk=$(mktemp -d); trap 'rm -rf "$sdk"' EXIT
  micromamba create -qy --no-deps -p "$sdk/cuda" -c conda-forge cuda-nvcc-tools cuda-cudart-dev_linux-64
  (cd "$sdk" && apt-get download libamdhip64-dev && dpkg -x ./*.deb hip)
  tests/integration/cards/vendor_headers.py "$sdk"/{cuda/bin/ptxas,cuda/targets/x86_64-linux/include,hip/usr/include}
  run_named --as-root 'cards.*'
)

# every benchmark, briefly
long_bench() { bench --brief; }

# a data set of a million files, with flat memory
long_volumes() { build; python3 tests/integration/files/million_files.py; }

# a folder of 3 GiB through the page and nginx, interrupted three times, with flat memory
long_uploads() { setup_tests; build; HANSA_UPLOAD_MIB=3072 python3 tests/integration/page/test_tasks_page.py; }

# the start of a journal with a million charges, and its queries
long_charges() {
  build_optimised site_test
  HANSA_CHARGES=1000000 "$build_dir/tests/site_test" --gtest_filter='StoredCharges.Many*'
}

# an upgrade from the programs of the last release, beside a site that keeps them; and of four sites in turn, under load
long_release() {
  build_commit "$last_release"
  build
  HANSA_RELEASED_PROGRAMS=$other_programs python3 tests/integration/operations/test_versions.py
  HANSA_RELEASED_PROGRAMS=$other_programs python3 tests/integration/operations/test_rolling_upgrade.py
}

# logs on a full link, bandwidth caps, a fast link and idle traffic, beside the last release
long_links() {
  setup_tests
  build_commit "$last_release"
  build
  as_root env HANSA_PROGRAMS="$HANSA_PROGRAMS" HANSA_RELEASED_PROGRAMS="$other_programs" python3 -B tests/bench/links.py
}

# shells and forwarded ports beside OpenSSH, and the start of jobs beside the last release
long_reach() {
  setup_tests
  build_commit "$last_release"
  build
  as_root env HANSA_PROGRAMS="$HANSA_PROGRAMS" HANSA_RELEASED_PROGRAMS="$other_programs" python3 -B tests/bench/reach.py
}

# 500 orderly stops while jobs end
long_stops() { stops 500; }

# the packages in a clean Debian 12, and under the systemd of an emulated machine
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
    python3 -B "tests/integration/$3" "${@:4}"
}

# the archive in clean roots of Debian 11, 12 and 13, also with LDAP and the system calls of Linux 3.10 and 4.19
long_archive() {
  local script
  package
  for script in packages/test_distributions.py packages/test_ldap.py; do try_archive "$build_dir" "$(uname -m)" $script; done
}

# the packages from a clone of the last commit, which is removed before they are tried
long_clone() (
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  git clone --quiet "file://$PWD" "$work/hansa"
  env -u HANSA_BUILD_DIR -u CCACHE_BASEDIR "$work/hansa/dev" package
  mv "$work/hansa/build/packages" "$work"
  rm -rf "$work/hansa"
  try_archive "$work" "$(uname -m)" packages/test_distributions.py Debian11
)

# the archive for arm64 in an emulated machine, with a site of this machine as its peer
long_arm64() { setup qemu-system-arm qemu-user; package --arm64; try_archive "$arm64_dir" aarch64 packages/test_arm64.py; }

# the alert rules for Prometheus
long_monitoring() { monitoring; }

# 20,000 new seeds of the simulation, and 9,000 with restored sites, missing links, centres or a copied site
long_seeds() {
  build_optimised sim_seeds sim_test
  run_seeds 1 3000 --restores
  run_seeds 1 2000 --missing-links
  run_seeds 2001 1000 --missing-links --restores --money
  run_seeds 1 1000 --centres --restores
  run_seeds 1001 1000 --centres --restores --money
  run_seeds "$(date +%s%6N)" 20000
  HANSA_CLONE_SEEDS=1000 "$build_dir/tests/sim_test" --gtest_filter='ClonedSite.*'
  HANSA_CLONE_SEEDS=200 "$build_dir/tests/sim_test" --gtest_filter='FencedSite.*'
}

# 20,000 seeds of the simulation with budgets, bills and restored sites; 3,000 with margins and months' ends
long_money() {
  build_optimised sim_seeds sim_market_test
  HANSA_SALES_SEEDS=3000 "$build_dir/tests/sim_market_test" --gtest_filter='SalesSeeds.*'
  run_seeds 1 20000 --money --restores --check-every 100
}

# 5,000 seeds of the simulation with rented nodes and restored sites
long_rentals() {
  build_optimised sim_seeds
  run_seeds 1 2500 --rentals --restores --money --check-every 100
  run_seeds 2501 2500 --rentals --restores --money --lending --check-every 100
}

# 5,000 seeds of the simulation in which owners take machines back, with restored sites
long_lending() {
  build_optimised sim_market_test
  HANSA_LENDING_SEEDS=500 "$build_dir/tests/sim_market_test" --gtest_filter='LendingSeeds.*'
  build_optimised sim_seeds
  run_seeds 1 2500 --lending --restores --check-every 100
  run_seeds 2501 2500 --lending --restores --money --check-every 100
}

# 1,000 seeds with prices and wishes: none passes its --max-cost, and cheapest takes the cheapest
long_wishes() {
  build_optimised sim_market_test
  HANSA_WISH_SEEDS=1000 "$build_dir/tests/sim_market_test" --gtest_filter='WishSeeds.*'
}

# results on 1,000 pairs of failing disks, and written to 1,000 folders by a process that is killed
long_disks() {
  build_optimised staging_contract_test
  HANSA_STAGING_SEEDS=1000 "$build_dir/tests/staging_contract_test" --gtest_filter='DiskFaults.*'
  build_optimised files_test
  HANSA_FOLDER_SEEDS=1000 "$build_dir/tests/files_test" --gtest_filter='WriteBack.*'
}

# 1,000 drawn programs, each in its folder and at a host that does not see it
long_merge() {
  build
  HANSA_PROGRAMS="$build_dir/bin" HANSA_MERGE_SEEDS=1000 python3 -B tests/integration/files/test_merge_property.py
}

# conda and PyTorch on two nodes, after one hansa prepare, at hosts with and without Slurm
long_day() {
  needs_micromamba
  setup_tests; build
  as_root env PATH="$PATH" HANSA_PROGRAMS="$build_dir/bin" HANSA_TEST_DEADLINE_S=900 python3 -B tests/integration/slurm/real_day.py
}

# trainings with PyTorch, Lightning and transformers that are reclaimed, fail or lose their host; an Optuna sweep
long_training() (
  needs_micromamba
  setup_tests; build
  torch=$(mktemp -d -p /var/tmp); trap 'as_root rm -rf "$torch"' EXIT; chmod 755 "$torch"
  micromamba create -qy -p "$torch/env" -c conda-forge pytorch-cpu numpy 'libblas=*=*openblas' lightning tensorboard \
    transformers accelerate mlflow-skinny optuna 'httpcore>=1.0.9'  # transformers can't import older ones in Python 3.14
  for script in slurm/real_training.py jobs/real_trainer.py; do
    as_root env HANSA_TORCH="$torch/env" HANSA_PROGRAMS="$build_dir/bin" HANSA_TEST_DEADLINE_S=300 python3 -B "tests/integration/$script"
  done
)

# services with FastAPI, and with llama-server, OpenAI's client and nginx; 100,000 requests; HANSA_MODEL: a GGUF file
long_serving() (
  [ -f "${HANSA_MODEL:-}" ] || cannot_run "HANSA_MODEL names no GGUF file"
  needs_micromamba
  setup_tests; build
  llama=$(mktemp -d -p /var/tmp); trap 'as_root rm -rf "$llama"' EXIT; chmod 755 "$llama"
  micromamba create -qy -p "$llama/env" -c conda-forge 'llama.cpp=*=cpu*' openai fastapi uvicorn websockets
  as_root env HANSA_FASTAPI="$llama/env" HANSA_PROGRAMS="$build_dir/bin" "$llama/env/bin/python" -B tests/integration/services/real_api.py
  as_root env HANSA_LLAMA="$llama/env" HANSA_MODEL="$HANSA_MODEL" HANSA_PROGRAMS="$build_dir/bin" HANSA_TEST_DEADLINE_S=300 \
    "$llama/env/bin/python" -B tests/integration/services/real_serving.py -v
  as_root env HANSA_PROGRAMS="$build_dir/bin" python3 -B tests/integration/services/figures.py
)

# Blender, R, Snakemake and a dozen more, each at home and at a host that sees none of its user's files
long_programs() (
  needs_micromamba
  setup_tests; build
  setup blender bwa ffmpeg fonts-dejavu-core gnuplot-nox graphviz gromacs imagemagick lammps lammps-data octave povray \
    mmdebstrap r-base-core snakemake sqlite3
  submitit=$(mktemp -d); trap 'rm -rf "$submitit"' EXIT; chmod 755 "$submitit"
  micromamba create -qy -p "$submitit/env" -c conda-forge submitit
  as_root env HANSA_SUBMITIT="$submitit/env" HANSA_PROGRAMS="$build_dir/bin" HANSA_TEST_DEADLINE_S=600 \
    python3 -B tests/integration/files/real_programs.py
  as_root env HANSA_PROGRAMS="$build_dir/bin" HANSA_TEST_DEADLINE_S=600 python3 -B tests/integration/files/real_system.py
)

# every order of events in small worlds; needs 20 GB of memory
long_model() { build_optimised model_explore; "$build_dir/tests/model_explore" --long; }

# two whole controllers in each story, with a new sample of the pairs of faults
long_stories() { build_optimised model_whole; "$build_dir/tests/model_whole" --twists 2 --every 23 --offset $RANDOM; }

# real daemons under faults for 30 minutes, and for 10 more with centres between them
long_chaos() {
  build
  python3 tests/integration/chaos/chaos.py --minutes 30
  python3 tests/integration/chaos/chaos.py --minutes 10 --centres
}

# 1,000 jobs on a real Slurm whose daemons are killed
long_slurm() { setup_tests; build; python3 tests/integration/slurm/soak.py --jobs 1000 --kills 5; }

# Debian's apt in a development machine, with packages that add users and groups
long_apt() (
  setup_tests; setup mmdebstrap dpkg-dev; fetch_package_lists; build
  work=$(mktemp -d); trap 'as_root rm -rf "$work"' EXIT; chmod 755 "$work"
  # shellcheck disable=SC2016
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
  # shellcheck disable=SC2016
  as_root mmdebstrap --quiet --variant=apt --aptopt="$(apt-config dump Acquire::http Acquire::https) Acquire::Retries 3;" \
    --customize-hook='chroot "$1" apt-get install -y --download-only openssh-client dbus man-db &&
      cd "$1" && mkdir repository && mv var/cache/apt/archives/*.deb repository && rm -f etc/apt/sources.list.d/* &&
      (cd repository && dpkg-scanpackages . >Packages) && echo "deb [trusted=yes] copy:/repository ./" >etc/apt/sources.list' \
    bookworm "$work/debian.tar" "$mirror"
  as_root env HANSA_DEBIAN="$work/debian.tar" HANSA_PROGRAMS="$build_dir/bin" python3 -B tests/integration/sessions/real_packages.py
)

# real Jupyter runs a cell in Chromium, and finds its file at another site
long_notebook() { setup_tests; setup "${notebooks[@]}"; build; python3 -B tests/integration/sessions/test_notebook.py; }

# the manual's tutorial for companies with real JupyterLab and TensorBoard, in both languages; it makes the tutorial's pictures
long_tutorial() (
  needs_micromamba
  setup_tests; build
  jupyter=$(mktemp -d); trap 'rm -rf "$jupyter"' EXIT
  micromamba create -qy -p "$jupyter/env" --relocate-prefix /opt/conda -c conda-forge jupyterlab pip tensorboard \
    'setuptools<81'  # TensorBoard 2.20 imports pkg_resources
  as_root env HANSA_JUPYTERLAB="$jupyter/env" HANSA_PROGRAMS="$build_dir/bin" HANSA_TEST_DEADLINE_S=300 \
    python3 -B tests/integration/sessions/test_tutorial.py
  cp "$build_dir"/screenshots/machine-{form,row,result}-{en,zh}.png "$build_dir/screenshots/machine-notebook-en.png" docs/companies/pictures
)

# the planner's tutorial, which makes its pictures; a month of gossip between 35 sites beside its trace
long_planning() {
  setup_tests; build
  HANSA_PROGRAMS="$build_dir/bin" python3 -B tests/integration/page/test_plan_capacity.py
  cp "$build_dir/screenshots/city-en-desk.png" docs/operators/pictures/capacity-en.png
  cp "$build_dir/screenshots/city-zh-desk.png" docs/operators/pictures/capacity-zh.png
  python3 -B tests/bench/capacity_history.py
}

# a platform and a Slurm site lose their daemons in a day's work, and are restored from automatic backups
long_drill() { setup_tests; build; python3 -B tests/integration/slurm/drill.py; }

# the Slurm adapter, steps and mpirun with Slurm 22.05, and with 20.11 and 24.11 in roots of Debian 11 and 13
long_versions() {
  local version
  setup_tests
  setup mmdebstrap patchelf openmpi-bin python3-mpi4py
  build_optimised programs
  build_optimised slurm_contract_test
  python3 tests/integration/slurm/test_steps.py
  python3 tests/integration/slurm/test_ranks.py
  for version in 20.11 24.11; do deploy/slurm-testbed/with-version $version "$build_dir" tests/integration/slurm/all; done
}

# all ctests with a real Kubernetes, its slow failures, 300 jobs under faults, and speed beside bare pods
long_kubernetes() {
  local cluster=(tests/integration/kubernetes/cluster "$build_dir/kubernetes-cluster") script status=0
  setup_tests; setup_kubernetes
  build_optimised programs kubernetes_contract_test
  "${cluster[@]}" up
  for script in kubernetes/speed.py kubernetes/soak.py kubernetes/test_slowly.py kubernetes/test_training.py; do
    "${cluster[@]}" run python3 "tests/integration/$script" || status=1
  done
  HANSA_MIX_DRAWS=60 "${cluster[@]}" run python3 tests/integration/kubernetes/test_plans.py -k drawn_mix || status=1
  "${cluster[@]}" down
  run_ctest "$build_dir" 1 -L kubernetes
  return $status
}

# jobs in images with the Apptainer in PATH, in place of bubblewrap
long_apptainer() {
  HANSA_IMAGE_RUNTIME=$(command -v apptainer) || cannot_run "apptainer is not in PATH"
  setup_tests; build_optimised programs
  HANSA_IMAGE_RUNTIME=$HANSA_IMAGE_RUNTIME run_ctest "$build_dir" 1 -R '^(federation|slurm)[.]mounts$'
  HANSA_IMAGE_RUNTIME=$HANSA_IMAGE_RUNTIME HANSA_PROGRAMS="$build_dir/bin" python3 -B tests/integration/files/nested_apptainer.py
}

# every parser for 10 minutes
long_fuzz() { fuzz --seconds 600; }
