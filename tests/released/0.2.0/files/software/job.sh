# shellcheck shell=bash
export SCRATCH=/scratch/site
module() { echo "module $*"; }
export -f module
