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

fail() {
    cat "$folder/notes.txt" >&2
    exit 1
}

is_old=$(sql -c "SELECT to_regclass('nodes') IS NOT NULL AND to_regclass('lost_work') IS NULL")
if [ "$is_old" = t ] && ! sql -f "$(dirname "$0")/schema.sql"; then
    echo 'The database needs a migration. As its owner, run: psql -X -f schema.sql' >&2
    exit 1
fi

start=$(sql <<'END'
SELECT extract(epoch FROM now()), to_char(coalesce(max(day) - 2, 'epoch'), 'YYYY-MM-DD')
    FROM work WHERE node = :'node' AND day <= now();
END
)
"$@" dht --json >"$folder/dht.json"
# The scope comes before the work, so that the totals are never older than the restore it names.
"$@" work --scope >"$folder/scope.json" 2>"$folder/notes.txt" || fail
"$@" work --from "${start#*|}" --format plain --restored >"$folder/restored.csv"
"$@" work --from "${start#*|}" --format plain >"$folder/work.csv"
# Each node supplies the payments of the whole site: blocks still pay the miners of a dead node.
"$@" payouts --csv --format plain >"$folder/here.csv" 2>"$folder/notes.txt" || fail
"$@" payouts --csv --format plain --all >"$folder/all.csv" 2>>"$folder/notes.txt" || fail
"$@" payouts --csv --format plain --no-guests >"$folder/own.csv" 2>>"$folder/notes.txt" || fail

cd "$folder"
sql -v started="${start%|*}" -v from="${start#*|}" <<'END'
\set dht `cat dht.json`
\set notes `cat notes.txt`
\set scope `cat scope.json`
BEGIN;
SELECT coalesce((:'scope'::json ->> 'restored_at_ms')::float / 1000, '-inf') AS restored_s \gset
SELECT count(*) AS locked FROM (SELECT FROM nodes WHERE node = :'node' FOR UPDATE) own \gset
-- Clocks decide only if the last load has not recorded the node's restore.
SELECT count(*) > 0 AS is_restored FROM nodes, to_timestamp(:'restored_s') restore
    WHERE node = :'node' AND isfinite(restore) AND isfinite(loaded_at) AND restore <> ALL (restores)
        AND (restored_at IS NOT NULL OR restore > loaded_at) \gset
SELECT count(*) > 0 AS has_other_data FROM nodes
    WHERE node = :'node' AND restored_at <> to_timestamp(:'restored_s') \gset
CALL register_node(:'node', :'dht'::json #>> '{own,node_id}');
CALL begin_rows();
CREATE TEMP TABLE own_payments (LIKE new_payments) ON COMMIT DROP;
CREATE TEMP TABLE here_payments (LIKE new_payments) ON COMMIT DROP;
\copy here_payments FROM 'here.csv' (FORMAT csv, HEADER match)
\copy own_payments FROM 'own.csv' (FORMAT csv, HEADER match)
\copy new_payments FROM 'all.csv' (FORMAT csv, HEADER match)
\copy new_work FROM 'work.csv' (FORMAT csv, HEADER match)
CREATE INDEX ON new_payments (hash);
ANALYZE new_payments, new_work;
UPDATE nodes SET loaded_at = to_timestamp(:started),
    restored_at = CASE WHEN :'scope' <> '{}' THEN to_timestamp(:'restored_s') END,
    restores = ARRAY(SELECT unnest(restores) UNION SELECT to_timestamp(:'restored_s')),
    addresses = ARRAY(SELECT DISTINCT address FROM here_payments) WHERE node = :'node';

\if :is_restored
    CREATE TEMP TABLE restored_work (LIKE new_work) ON COMMIT DROP;
    \copy restored_work FROM 'restored.csv' (FORMAT csv, HEADER match)
    CALL note_restore(:'node', greatest(:'from', (:'scope'::json ->> 'restored_from')::date));
\elif :has_other_data
    -- The node is back on an earlier data directory, and counts on from its present totals.
    CREATE TEMP TABLE restored_work ON COMMIT DROP AS TABLE new_work;
    CALL note_restore(:'node', :'from');
\endif
-- No join: with the statistics from before a restore, its plan would be quadratic.
WITH reported AS (
    DELETE FROM new_work WHERE day <= (SELECT max(day) FROM lost_work WHERE node = :'node')
    RETURNING day, address, ltrim(worker, '''') worker, shares)
INSERT INTO new_work SELECT day, address, worker, sum(shares) FROM (TABLE reported UNION ALL
    SELECT day, address, worker, shares FROM lost_work
        WHERE node = :'node' AND day >= :'from') parts
GROUP BY day, address, worker;

DELETE FROM new_payments WHERE address IN (
    SELECT address FROM (SELECT address FROM new_payments
        EXCEPT SELECT unnest(addresses) FROM nodes EXCEPT SELECT address FROM new_work) stranger
    WHERE NOT EXISTS (SELECT FROM work WHERE address = stranger.address));
DELETE FROM payments old WHERE node = :'node' AND NOT is_mature AND NOT EXISTS (
    SELECT FROM new_payments WHERE (coin, hash, address) = (old.coin, old.hash, old.address));
CALL merge_rows(:'node');
CALL note_guests(:'node', :'scope');
DELETE FROM notes WHERE node = :'node';
INSERT INTO notes SELECT DISTINCT note, :'node' FROM string_to_table(:'notes', E'\n') note;
COMMIT;
END
