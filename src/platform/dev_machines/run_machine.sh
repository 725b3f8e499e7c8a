#!/bin/sh
# The program of a development machine. It serves JupyterLab, or the classic notebook, as soon as one is installed.
# Without one, it only keeps the machine running for its terminals.
trap 'exit 0' TERM
export PATH="$HOME/.local/bin:$PATH" JUPYTER_RUNTIME_DIR="$TMPDIR/jupyter"
[ ! -x /bin/bash ] || export SHELL=/bin/bash

# Jupyter lists only what lies in the home folder.
[ ! -d /hansa-data ] || [ -e "$HOME/hansa-data" ] || ln -s /hansa-data "$HOME/hansa-data"

# Only the machine's own user reaches the socket, so Jupyter needs no token of its own.
serve() {
  if command -v jupyter-lab >/dev/null; then
    set -- jupyter-lab --ServerApp.allow_remote_access=True --IdentityProvider.token= --ServerApp.token= \
      --LabApp.news_url=None --LabApp.extension_manager=readonly
  elif command -v jupyter-notebook >/dev/null; then
    set -- jupyter-notebook --NotebookApp.allow_remote_access=True --NotebookApp.token=
  else
    return 0
  fi
  rm -f "$HANSA_PORT_LAB_SOCKET"
  "$@" --no-browser --allow-root --sock "$HANSA_PORT_LAB_SOCKET" &
  wait $!
}

# The pause doubles after each failure. Otherwise a broken Jupyter would count as work, and the machine never be idle.
pause=2
while :; do
  if serve; then pause=2; else pause=$((pause * 2)); fi
  sleep "$pause" &
  wait $!
done
