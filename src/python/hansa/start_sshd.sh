# shellcheck shell=sh disable=SC2016
# Serves one ssh connection on its standard streams, inside a job. $1 is the user's public key, and $2 the message for a job
# without sshd. sshd drops the job's variables and starts in the home, so a forced command brings back both.
sshd=$(PATH=$PATH:/usr/sbin:/usr/local/sbin:/sbin; command -v sshd) || { echo "$2" >&2; exit 127; }
own=$(mktemp -d "${TMPDIR:-/tmp}/.sshd-XXXXXX") || exit
trap 'rm -rf "$own"' EXIT; trap exit HUP
ssh-keygen -q -t ed25519 -N '' -f "$own/key" >&2 </dev/null || exit
echo "$1" >"$own/allowed"
for sftp in "${sshd%/*}/.."/lib*/sftp-server /usr/lib*/openssh/sftp-server /usr/lib*/ssh/sftp-server; do
  [ ! -x "$sftp" ] || break
done
(
  unset TERM DISPLAY SSH_AUTH_SOCK SSH_CLIENT SSH_CONNECTION SSH_ORIGINAL_COMMAND SSH_TTY
  export PWD; export -p
  echo 'cd "$PWD"; exec "$SHELL" ${SSH_ORIGINAL_COMMAND:+-c "$SSH_ORIGINAL_COMMAND"}'
) >"$own/enter"
"$sshd" -i -e -f /dev/null -h "$own/key" -o "AuthorizedKeysFile \"$own/allowed\"" -o StrictModes=no -o LogLevel=FATAL \
  -o AuthenticationMethods=publickey -o "Subsystem sftp $sftp" -o "ForceCommand exec /bin/sh '$own/enter'"
