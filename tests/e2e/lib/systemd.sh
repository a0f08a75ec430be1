# shellcheck shell=sh
# Runs systemd as process 1 of a machine of its own: new namespaces, an empty root with the system's
# /usr read-only, and a cgroup below that of the caller.
#
# Usage: unshare -mnpuiCf --kill-child sh systemd.sh FOLDER
#   FOLDER  has the directories etc, opt and var of the machine, and an empty one named root;
#           the files of a directory usr are added to the system's
set -eu
[ $$ -eq 1 ] # else these mounts would change the real machine
root=$1/root
mount -t tmpfs -o mode=755 machine "$root"
cd "$root"
mkdir usr etc opt var run tmp dev proc sys old
for name in bin sbin lib lib64; do
    [ ! -e "/usr/$name" ] || ln -s "usr/$name" "$name"
done
if [ -d "$1/usr" ]; then
    mount -t overlay -o "lowerdir=$1/usr:/usr" overlay usr
else
    mount --bind -o ro /usr usr
fi
for name in etc opt var; do
    mount --bind "$1/$name" "$name"
done
mount -t tmpfs -o mode=755 run run
mount -t tmpfs -o mode=755 dev dev
for name in null zero full random urandom tty; do
    cp -a "/dev/$name" dev
done
mkdir dev/pts dev/shm
mount -t devpts -o newinstance devpts dev/pts
ln -s pts/ptmx dev/ptmx
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys # most settings of the kernel are not in a namespace
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
pivot_root . old
umount -l /old
# Only the units of the test exist.
exec env -i container=shoal-e2e SYSTEMD_UNIT_PATH=/etc/systemd/system \
    SYSTEMD_GENERATOR_PATH=/none SYSTEMD_ENVIRONMENT_GENERATOR_PATH=/none \
    /lib/systemd/systemd --system --unit=multi-user.target --log-target=null
