#!/bin/sh
# The program of a development machine. It serves JupyterLab, or the classic notebook, as soon as one is installed.
# Without one, it only keeps the machine running for its terminals.
trap 'exit 0' TERM
export PATH="$HOME/.local/bin:$PATH" JUPYTER_RUNTIME_DIR="$TMPDIR/jupyter"
[ ! -x /bin/bash ] || export SHELL=/bin/bash

# Jupyter lists only what lies in the home folder.
[ ! -d /hansa-data ] || [ -e "$HOME/hansa-data" ] || ln -s /hansa-data "$HOME/hansa-data"

# The page shows these lines as events, and knows them by their first words (session_events.ts).
tell() { echo "hansa: $1 [$(date -u +%Y-%m-%dT%H:%M:%SZ)]"; }

# The machine goes on after a failure, so that its user can look for the cause.
if [ -n "${HANSA_MACHINE_SETUP:-}" ]; then
  tell "the setup line runs"
  DEBIAN_FRONTEND=noninteractive "${SHELL:-/bin/sh}" -ec "$HANSA_MACHINE_SETUP" </dev/null &
  if wait $!; then tell "the setup line has finished"; else tell "the setup line failed: exit code $?"; fi
fi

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
  { "$@" --no-browser --allow-root --sock "$HANSA_PORT_LAB_SOCKET" 2>&1 || echo $? >"$TMPDIR/jupyter-failed"; } |
    tee "$TMPDIR/jupyter.log" &
  server=$!
  while [ ! -S "$HANSA_PORT_LAB_SOCKET" ] && kill -0 $server 2>/dev/null; do sleep 1; done
  if [ -n "$is_broken" ] && [ -S "$HANSA_PORT_LAB_SOCKET" ]; then is_broken= && tell "Jupyter works again"; fi
  wait $server
  rm "$TMPDIR/jupyter-failed" 2>/dev/null || return 0
  last=$(grep . "$TMPDIR/jupyter.log" | tail -n 1 | cut -c 1-300)
  [ -n "$is_broken" ] || tell "Jupyter has failed: ${last:-it left no message, so the disk may be full}"
  is_broken=yes
  return 1
}

# The pause doubles after each failure. Otherwise a broken Jupyter would count as work, and the machine never be idle.
# The page's button Open ends the pause.
pause=2
is_broken=
while :; do
  if serve; then pause=2; else pause=$((pause * 2)); fi
  waited=0
  until [ $waited -ge $pause ] || rm "$TMPDIR/jupyter-wanted" 2>/dev/null; do
    sleep 2 &
    wait $!
    waited=$((waited + 2))
  done
done
