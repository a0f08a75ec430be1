#!/bin/sh
# Copies one node's database of an earlier release, whose tables lack the column "node", to the
# tables of schema.sql. It only reads the old database, and can be repeated.
#
# Usage: sh import.sh NAME OLD
#   NAME  the node's name, as for load.sh
#   OLD   name or URL of the old database
#
# PGHOST, PGDATABASE and ~/.pgpass select the new database.
set -eu
if [ $# -ne 2 ] || [ -z "$1" ]; then
    echo 'Usage: sh import.sh NAME OLD' >&2
    exit 2
fi
export PGCLIENTENCODING=UTF8 PGDATESTYLE=ISO
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
trap 'exit 1' HUP INT TERM
cd "$folder"

psql -Xq -v ON_ERROR_STOP=1 -d "$2" <<'END'
BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;
\copy payments TO 'payments' (HEADER)
\copy work TO 'work' (HEADER)
\copy notes TO 'notes'
COMMIT;
END

psql -Xq -v ON_ERROR_STOP=1 -v node="$1" <<'END'
BEGIN;
INSERT INTO nodes (node) VALUES (:'node') ON CONFLICT DO NOTHING;
CALL begin_rows();
CREATE TEMP TABLE new_notes (note text) ON COMMIT DROP;
\copy new_payments FROM 'payments' (HEADER match)
\copy new_work FROM 'work' (HEADER match)
\copy new_notes FROM 'notes'
-- A load has newer notes, and has removed the payments of replaced blocks.
SELECT isfinite(loaded_at) AS is_loaded FROM nodes WHERE node = :'node' FOR UPDATE \gset
\if :is_loaded
    DELETE FROM new_payments WHERE NOT is_mature;
\else
    INSERT INTO notes SELECT note, :'node' FROM new_notes EXCEPT TABLE notes;
\endif
CALL merge_rows(:'node');
COMMIT;
END
