// The shell commands that install a downloaded full node as a systemd service. Its user, folders and
// unit have a name that no other installation has, and a second run changes only the program and the
// node's login. That line goes above all sections. The owner's logins have another name or salt.

/** @typedef {Api['SettingsDaemon']} Daemon */

/** @param {Daemon} daemon @returns {string} Such as shoal-bitcoincash. */
export function serviceName({ coin }) {
    return `shoal-${coin.toLowerCase().replace(/ /g, '')}`;
}

/** @param {Daemon} daemon @returns {string} A pattern that fits no other coin or processor. */
function archiveOf({ product }) {
    return `${product.toLowerCase().replace(/ core$/, '').replace(/ /g, '-')}-[0-9]*-$(uname -m)-linux-gnu.tar.gz`;
}

/**
 * The service must not take the ports of another program, which could then fail at the next boot.
 * The peer port follows the RPC port. Another coin's daemon with the same program name may be
 * stopped right now, so its data folder also counts as a sign that the ports are taken.
 * @param {Daemon} daemon
 */
function portsCheck({ usual_port: port, spare_port: spare, program, configuration_section: section }) {
    const isTaken = `ss -ltn | grep -qE ':(${port}|${port + 1}) '`;
    if (spare === null)
        return `if ${isTaken}; then
  echo "Port ${port} or ${port + 1} is in use. If that is your full node, connect it instead."
  exit 1
fi`;
    const network = section ? `${section}.` : '';
    return `if ${isTaken} || ls -d /home/*/.${program.slice(0, -1)} >/dev/null 2>&1; then
  ports="listen=0 ${network}rpcport=${spare}"
fi`;
}

/** One command, so that a password prompt of sudo cannot swallow a line. @param {Daemon} daemon */
export function serviceCommands(daemon) {
    const { product, program, configuration } = daemon;
    const login = configuration?.match(/^rpcauth=.*/m)?.[0];
    return `sudo sh -e <<'END'
name=${serviceName(daemon)}
conf=/var/lib/$name/${program.slice(0, -1)}.conf
unit=/etc/systemd/system/$name.service
program=/opt/$name/bin/${program}
archive=$(ls -v ${archiveOf(daemon)} | tail -n 1)
[ -n "$archive" ] || { echo "Download ${product} for $(uname -m) into this folder first."; exit 1; }
gzip -t "$archive" || { echo "$archive is damaged. Delete it, and download it again."; exit 1; }
ports=
[ -s $conf ] || ${portsCheck(daemon)}
umask 022
mkdir -p /opt/$name /var/lib/$name
before=$(cksum $program 2>/dev/null || true)
tar -xf "$archive" -C /opt/$name --strip-components=1 --no-same-owner
id $name >/dev/null 2>&1 || { useradd -rU -d /var/lib/$name -s /bin/false $name; chown -R $name: /var/lib/$name; }
install -d -o $name -g $name -m 700 /var/lib/$name
[ -s $conf ] || { cat; printf '%s\\n' $ports; } >$conf <<'CONF'
${configuration}CONF
[ -s $unit ] || cat >$unit <<UNIT
[Unit]
Description=${product} for shoal
Wants=network-online.target
After=network-online.target
RequiresMountsFor=/var/lib/$name
[Service]
Type=exec
User=$name
ExecStart=$program -datadir=/var/lib/$name -printtoconsole=0
Restart=on-failure
RestartSec=30
TimeoutStopSec=600
[Install]
WantedBy=multi-user.target
UNIT
systemctl enable $name
[ "$before" = "$(cksum $program)" ] || systemctl stop $name
new_login() { sed -e '1i ${login}' -e '/^\\s*${login?.split('$')[0]}[$]/d' "$@"; }
[ "$(new_login $conf)" = "$(cat $conf)" ] || { systemctl stop $name; new_login -i $conf; }
systemctl start $name
echo "The service $name has started, with the settings in $conf."
! grep -q rpcport $conf || echo "It has its own port: now press Save in the dashboard."
END
`;
}
