#!/bin/bash
#SBATCH --job-name=train --partition=cpu
#SBATCH --nodes=2 --ntasks-per-node=1 --cpus-per-task=3 --mem=4G
#SBATCH --time=00:30:00
set -e
# shellcheck source=/dev/null
source ~/miniforge3/etc/profile.d/conda.sh
conda activate train

export OMP_NUM_THREADS=1
head_node=$(hostname)
mkdir -p ../runs
srun bash -c "torchrun --nnodes=2 --nproc-per-node=1 --node-rank=\$SLURM_NODEID --master-addr=$head_node --master-port=29500 \
  train.py --data /scratch/ana/digits --runs ../runs"
