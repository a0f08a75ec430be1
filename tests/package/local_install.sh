# shellcheck shell=sh
# `sudo cmake --install`: what docs/reference/platforms.md says of an installation from source.
# Argument: the folder of the build.
build=$1
rm -rf /etc/shoal
cmake --install "$build" --prefix /usr/local
[ "$(command -v shoal)" = /usr/local/bin/shoal ]
man -w shoal shoal.conf

getent passwd shoal | grep -q "^shoal:.*:/var/lib/shoal:/usr/sbin/nologin$"
[ "$(stat -c "%a %G" /etc/shoal)" = "750 shoal" ]
[ "$(stat -c "%a %G" /etc/shoal/shoal.conf)" = "640 shoal" ]
runuser -u shoal -- shoal config --config /etc/shoal/shoal.conf | grep "^pool = /etc/shoal/pool$"
systemctl enable shoal
grep "^ExecStart=/usr/local/bin/shoal node --config /etc/shoal/shoal.conf$" \
    /etc/systemd/system/multi-user.target.wants/shoal.service

echo "#mine" >>/etc/shoal/shoal.conf
cmake --install "$build" --prefix /usr/local
grep "^#mine$" /etc/shoal/shoal.conf

# The service's node, as systemd starts it. Commands find it without flags.
"$build/bin/devchain" --port 8332 --no-auth &
tries=0
until shoal pool new --name local --chain devchain --hashrate 1M --daemon http://127.0.0.1:8332 \
    /etc/shoal/pool; do
    tries=$((tries + 1))
    [ "$tries" -lt 20 ]
    sleep 0.5
done
chmod a+r /etc/shoal/pool
sed -i "s/^#\(first-node\|pool\|daemon\) = \([1~/]\|http:.*:8332\)/\1 = \2/; 1i upnp = 0" \
    /etc/shoal/shoal.conf
install -d -o shoal -g shoal -m 700 /var/lib/shoal
rm -rf ~/.shoal
shoal status 2>&1 | grep "use: systemctl start shoal$"
runuser -u shoal -- shoal node --config /etc/shoal/shoal.conf &
tries=0
until shoal status; do
    tries=$((tries + 1))
    [ "$tries" -lt 40 ]
    sleep 0.5
done
shoal status | grep "^pool .*local on devchain"
shoal account list
runuser -u nobody -- env HOME=/nonexistent shoal status 2>&1 |
    grep "for the system service, use: sudo shoal status$"
# The own node of a user comes first.
mkdir ~/.shoal
shoal status 2>&1 | grep "use: shoal status --config /etc/shoal/shoal.conf$"
