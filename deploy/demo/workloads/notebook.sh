#!/bin/sh
# Starts JupyterLab in the job's home, or the classic notebook where only that is installed.
# It listens on a socket that only this job's user reaches, so it needs no token of its own.
cd || exit
JUPYTER_RUNTIME_DIR=$(mktemp -d)
export PATH="$HOME/.local/bin:$PATH" JUPYTER_RUNTIME_DIR SHELL=/bin/bash
export PIP_BREAK_SYSTEM_PACKAGES=1  # pip then installs into the home
if command -v jupyter-lab >/dev/null; then
  set -- jupyter-lab --ServerApp.allow_remote_access=True --IdentityProvider.token= \
    --LabApp.news_url=None --LabApp.extension_manager=readonly
else
  set -- jupyter-notebook --NotebookApp.allow_remote_access=True --NotebookApp.token=
fi
exec "$@" --no-browser --sock "$HANSA_PORT_NOTEBOOK_SOCKET"
