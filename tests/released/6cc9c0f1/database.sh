#!/bin/sh
# The commands with which the manual of this release creates and loads a database.
psql -X -v ON_ERROR_STOP=1 <<'END'
CREATE TABLE payments (
    time timestamptz NOT NULL, coin text, height bigint NOT NULL, hash text,
    amount numeric(20, 8) NOT NULL, address text, is_mature boolean NOT NULL,
    txid text, PRIMARY KEY (coin, hash, address));
CREATE TABLE work (
    day date, address text, worker text, shares double precision NOT NULL,
    PRIMARY KEY (day, address, worker));
CREATE TABLE notes (note text);
END
set -eu
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
cd "$folder"
since=$(psql -XAtc "SELECT to_char(coalesce(max(day) - 2, 'epoch'), 'YYYY-MM-DD')
    FROM work WHERE day <= now()")
shoal payouts --csv --format plain >payments.csv 2>notes.txt ||
    { cat notes.txt >&2; exit 1; }
shoal work --from "$since" --format plain >work.csv
psql -Xq -v ON_ERROR_STOP=1 <<'END'
BEGIN;
CREATE TEMP TABLE new_payments (LIKE payments);
CREATE TEMP TABLE new_work (LIKE work);
\copy new_payments FROM 'payments.csv' (FORMAT csv, HEADER match, ENCODING 'UTF8')
\copy new_work FROM 'work.csv' (FORMAT csv, HEADER match, ENCODING 'UTF8')
DELETE FROM payments old WHERE NOT is_mature AND NOT EXISTS (SELECT FROM new_payments
    WHERE (coin, hash, address) = (old.coin, old.hash, old.address));
INSERT INTO payments SELECT * FROM new_payments ON CONFLICT (coin, hash, address)
    DO UPDATE SET is_mature = payments.is_mature OR excluded.is_mature,
        txid = coalesce(excluded.txid, payments.txid)
    WHERE NOT payments.is_mature OR payments.txid IS NULL;
INSERT INTO work SELECT day, address, ltrim(worker, ''''), shares FROM new_work
    ON CONFLICT (day, address, worker)
    DO UPDATE SET shares = excluded.shares WHERE excluded.shares > work.shares;
DELETE FROM notes;
\copy notes FROM 'notes.txt'
COMMIT;
END
