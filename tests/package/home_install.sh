# shellcheck shell=sh
# An ordinary user's installation into the home directory, and a miner's share on it.
# Argument: the folder of the build, which this user has made.
build=$1
if [ "$(id -u)" = 0 ]; then
    useradd --create-home --shell /bin/sh ana
    chown -R ana "$build"
    install -m 644 /dev/null "$build/install_manifest.txt" # as left by sudo cmake --install
    folder=$build
    while [ "$folder" != / ]; do # the tree may be in a directory of root's own
        folder=$(dirname "$folder")
        chmod a+rx "$folder"
    done
    tools=$(dirname "$(command -v cmake)") # may be in build/toolchain
    exec su --login ana -c "PATH='$tools':\$PATH sh -eu '$0' '$build'"
fi

cmake --install "$build" --prefix ~/.local
PATH=~/.local/bin:$PATH
[ "$(command -v shoal)" = ~/.local/bin/shoal ]
man -w shoal shoal.conf

"$build/bin/devchain" --port 8332 --no-auth &
conf=~/.local/etc/shoal/shoal.conf
pool=~/.local/etc/shoal/pool
tries=0
until shoal pool new --name home --chain devchain --hashrate 1M --daemon http://127.0.0.1:8332 \
    "$pool"; do
    tries=$((tries + 1))
    [ "$tries" -lt 20 ]
    sleep 0.5
done
sed -i "s/^#\(first-node\|pool\|daemon\) = \([1~/]\|http:.*:8332\)/\1 = \2/; 1i upnp = 0" "$conf"
unit=~/.local/share/systemd/user/shoal.service
XDG_RUNTIME_DIR=~ systemd-analyze --user --man=no verify "$unit"
command=$(sed -n "s/^ExecStart=//p" "$unit")
[ "$command" = "$HOME/.local/bin/shoal node --config $conf" ]
$command &
"$build/bin/miner" --url 127.0.0.1:3333 --user bcrt1qwjrgsg0ha6qrwqvxyaannl7ls7wwrlpvwdk7k7 \
    --hashrate 1M --shares 1 --seconds 60
shoal status
