#!/bin/sh
# Copies the records of one node to the tables of schema.sql. A run that fails changes nothing.
#
# Usage: sh load.sh NAME [COMMAND...]
#   NAME     the node's name in the database
#   COMMAND  runs shoal at that node, such as: ssh node1 sudo shoal. Default: shoal
#
# PGHOST, PGDATABASE and ~/.pgpass select the database.
set -eu
case ${1-} in '' | -*)
    echo 'Usage: sh load.sh NAME [COMMAND...]' >&2
    exit 2
    ;;
esac
node=$1
shift
[ $# -gt 0 ] || set -- shoal
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
trap 'exit 1' HUP INT TERM

sql() {
    PGCLIENTENCODING=UTF8 psql -XAtq -v ON_ERROR_STOP=1 -v node="$node" "$@"
}

start=$(sql <<'END'
SELECT extract(epoch FROM now()), to_char(coalesce(max(day) - 2, 'epoch'), 'YYYY-MM-DD')
    FROM work WHERE node = :'node' AND day <= now();
END
)
"$@" dht --json >"$folder/dht.json"
"$@" work --from "${start#*|}" --format plain >"$folder/work.csv"
# Each node supplies the payments of the whole site: blocks still pay the miners of a dead node.
if ! { "$@" payouts --csv --format plain >"$folder/own.csv" &&
    "$@" payouts --csv --format plain --all >"$folder/all.csv"; } 2>"$folder/notes.txt"; then
    cat "$folder/notes.txt" >&2
    exit 1
fi

cd "$folder"
sql -v started="${start%|*}" <<'END'
\set dht `cat dht.json`
\set notes `cat notes.txt`
BEGIN;
CALL register_node(:'node', :'dht'::json #>> '{own,node_id}');
CALL begin_rows();
CREATE TEMP TABLE own_payments (LIKE new_payments) ON COMMIT DROP;
\copy own_payments FROM 'own.csv' (FORMAT csv, HEADER match)
\copy new_payments FROM 'all.csv' (FORMAT csv, HEADER match)
\copy new_work FROM 'work.csv' (FORMAT csv, HEADER match)
CREATE INDEX ON new_payments (hash);
ANALYZE new_payments, new_work;
UPDATE nodes SET loaded_at = to_timestamp(:started),
    addresses = ARRAY(SELECT DISTINCT address FROM own_payments) WHERE node = :'node';

DELETE FROM new_payments WHERE address IN (
    SELECT address FROM (SELECT address FROM new_payments
        EXCEPT SELECT unnest(addresses) FROM nodes EXCEPT SELECT address FROM new_work) stranger
    WHERE NOT EXISTS (SELECT FROM work WHERE address = stranger.address));
DELETE FROM payments old WHERE node = :'node' AND NOT is_mature AND NOT EXISTS (
    SELECT FROM new_payments WHERE (coin, hash, address) = (old.coin, old.hash, old.address));
CALL merge_rows(:'node');
DELETE FROM notes WHERE node = :'node';
INSERT INTO notes SELECT DISTINCT note, :'node' FROM string_to_table(:'notes', E'\n') note;
COMMIT;
END
