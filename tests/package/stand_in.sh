#!/bin/sh
# Plays the system's program whose name it is called by, for tests/package/scripts.
#
# The machine is the folder DPKG_ROOT:
#   server, lists     lines "PACKAGE VERSION" at the package source, and in apt's copy of it
#                     A renamed package has the version "(none)", a missing one has no line.
#   packages/NAME     status and version of a package
#   enabled, running  a file for each such unit
#   calls             each call of sudo and apt-get
# Every package has a service, which apt enables and starts as Debian's scripts do.
set -eu
program=${0##*/}
root=$DPKG_ROOT
names=
for word in "$@"; do
    case $word in -* | *=* | \$* | install | policy) ;; *) names="$names $word" ;; esac
done

install_package() {
    [ "$1" != "${FAIL_AT-}" ] || { echo "half-configured 99" >"$root/packages/$1"; exit 100; }
    [ "$1" != "${INTERRUPT_AT-}" ] || kill -s INT -- "-$(cat "$root/group")"
    echo "Setting up $1"
    echo "installed 99" >"$root/packages/$1"
    : >"$root/enabled/$1.service"
    policy=$root/usr/sbin/policy-rc.d
    if [ ! -x "$policy" ] || "$policy" "$1" start; then
        : >"$root/running/$1.service"
        echo "started $1" >>"$root/calls"
    fi
}

plan_package() {
    [ "$1" = "${DEPENDENCY-}" ] || grep -q "^$1 " "$root/lists" ||
        { echo "E: Unable to locate package $1" >&2; exit 100; }
    [ "$1" = "${PROVIDED-}" ] || echo "Inst $1 (99)"
}

case $program in sudo | apt-get) echo "$program $*" >>"$root/calls" ;; esac
case "$program $*" in
'getconf LONG_BIT') echo "${LONG_BIT-64}" ;;
'id -u') echo 1000 ;;
sudo*)
    cut -d ' ' -f 5 /proc/$$/stat >"$root/group"
    exec "$@"
    ;;
'apt-get -q update'*Error-Mode=any) cat "$root/server" >"$root/lists" ;;
'apt-get indextargets') cat "$root/lists" ;;
apt-get*--download-only*) [ -e "$root/server" ] ;;
apt-get*--simulate*--no-remove*" ${CONFLICT-none}") echo "E: $CONFLICT conflicts" && exit 100 ;;
apt-get*--simulate*) for name in $names ${DEPENDENCY-}; do plan_package "$name"; done ;;
'apt-get install'*) for name in $names ${DEPENDENCY-}; do install_package "$name"; done ;;
'apt-cache policy'*) sed 's/ /:\n  Installed: (none)\n  Candidate: /' "$root/lists" ;;
'dpkg-query -W'*Version*) cat "$root/packages/$4" ;;
'dpkg-query -W'*) for name in $names; do sed "s/ .*/ $name/" "$root/packages/$name" || :; done ;;
'dpkg-query -L'*) for name in $names; do echo "/lib/systemd/system/$name.service"; done ;;
'dpkg --remove'*) rm "$root/packages/$2" ;;
'dpkg --print-architecture') echo amd64 ;;
'systemctl is-enabled'*) [ -e "$root/enabled/$2" ] && echo enabled ;;
'systemctl is-active'*) [ -e "$root/running/$2" ] && echo active ;;
'systemctl disable'*) rm "$root/enabled/$2" ;;
'systemctl stop'*) rm "$root/running/$2" ;;
'pkg-config '*) [ "$2" = libsodium ] ;;
'python3 --version') echo "Python ${PYTHON-3.13.5}" ;;
'python3 '*) [ -z "${PYTHON-}" ] ;;
*) exit 1 ;;
esac
