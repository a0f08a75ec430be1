-- The books of a site, for PostgreSQL 15 or later: psql -X -f schema.sql
-- It prepares an empty database, or migrates that of an earlier release, and can be repeated.
-- load.sh fills the tables. Each node has rows of its own; site_* joins them. See README.md.
\set ON_ERROR_STOP on
BEGIN;
SET LOCAL client_min_messages = warning;

DO $$ BEGIN
    IF to_regclass('work') IS NOT NULL AND to_regclass('nodes') IS NULL THEN
        RAISE 'This database has tables of shoal that lack the column "node".'
            USING HINT = 'Create a new database, and copy them with import.sh.';
    END IF;
END $$;

CREATE TABLE IF NOT EXISTS nodes (
    node text PRIMARY KEY,
    id text UNIQUE,                                     -- as in `shoal dht`
    loaded_at timestamptz NOT NULL DEFAULT '-infinity', -- start of the last complete load
    addresses text[] NOT NULL DEFAULT '{}',             -- in its own tax file at that time
    counts_from date NOT NULL DEFAULT '-infinity',      -- earlier work is a copy of another node's
    is_retired boolean NOT NULL DEFAULT false);         -- no further load is expected
-- The node's last restore as of that load. '-infinity': none; null: unknown.
-- The lock of this statement also makes loads and other migrations wait.
ALTER TABLE nodes ADD IF NOT EXISTS restored_at timestamptz;
-- All values that restored_at has had, so that no restore counts twice.
ALTER TABLE nodes ADD IF NOT EXISTS restores timestamptz[] NOT NULL DEFAULT '{}';

CREATE TABLE IF NOT EXISTS payments (
    time timestamptz NOT NULL, coin text, height bigint NOT NULL, hash text,
    amount numeric(20, 8) NOT NULL, address text, is_mature boolean NOT NULL, txid text,
    node text REFERENCES nodes ON UPDATE CASCADE,
    PRIMARY KEY (coin, hash, address, node));

CREATE TABLE IF NOT EXISTS work (
    day date, address text, worker text COLLATE "C", shares numeric NOT NULL,
    node text REFERENCES nodes ON UPDATE CASCADE,
    PRIMARY KEY (address, day, worker, node));
CREATE INDEX IF NOT EXISTS work_node_day_idx ON work (node, day);

CREATE TABLE IF NOT EXISTS notes (
    note text NOT NULL, node text NOT NULL REFERENCES nodes ON UPDATE CASCADE);

-- The part of `work` that a node has lost by its last restore.
CREATE TABLE IF NOT EXISTS lost_work (
    LIKE work, PRIMARY KEY (node, address, day, worker),
    FOREIGN KEY (node) REFERENCES nodes ON UPDATE CASCADE ON DELETE CASCADE);

CREATE TABLE IF NOT EXISTS addresses (
    address text, is_guest boolean, -- null: the node has not reported it
    node text REFERENCES nodes ON UPDATE CASCADE ON DELETE CASCADE,
    PRIMARY KEY (node, address));
INSERT INTO addresses (address, node)
    SELECT address, node FROM work UNION SELECT unnest(addresses), node FROM nodes
    ON CONFLICT DO NOTHING;

-- Loading

-- A node under two names would count twice, and two nodes under one name would hide work.
-- load.sh sets restored_at again; that of an earlier release leaves it unknown.
CREATE OR REPLACE PROCEDURE register_node(name text, node_id text) LANGUAGE plpgsql AS $$
DECLARE
    other text := (SELECT node FROM nodes WHERE id = node_id AND node <> name);
BEGIN
    IF coalesce(node_id, '0') ~ '^0+$' THEN
        RAISE 'The node has no id yet. Repeat the load when it has started.';
    ELSIF other IS NOT NULL THEN
        RAISE 'This node is already loaded as "%".', other;
    END IF;
    INSERT INTO nodes (node, id) VALUES (name, node_id) ON CONFLICT (node)
        DO UPDATE SET id = node_id, restored_at = NULL WHERE coalesce(nodes.id, node_id) = node_id;
    IF NOT FOUND THEN
        RAISE 'The name "%" belongs to a node with another id.', name
            USING HINT = 'A node with a new data directory needs a new name.';
    END IF;
END $$;

-- Tables with the columns of the plain CSV files, for one transaction.
CREATE OR REPLACE PROCEDURE begin_rows() LANGUAGE plpgsql AS $$ BEGIN
    CREATE TEMP TABLE new_payments ON COMMIT DROP AS
        SELECT time, coin, height, hash, amount, address, is_mature, txid FROM payments LIMIT 0;
    CREATE TEMP TABLE new_work ON COMMIT DROP AS
        SELECT day, address, worker, shares FROM work LIMIT 0;
END $$;

-- Maturity and work never go back, even if the node returns to a backup.
CREATE OR REPLACE PROCEDURE merge_rows(name text) LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO payments SELECT *, name FROM new_payments ON CONFLICT (coin, hash, address, node)
        DO UPDATE SET is_mature = payments.is_mature OR excluded.is_mature,
            txid = coalesce(excluded.txid, payments.txid)
        WHERE NOT payments.is_mature OR payments.txid IS NULL;
    INSERT INTO work SELECT day, address, ltrim(worker, ''''), shares, name FROM new_work
        ON CONFLICT (address, day, worker, node)
        DO UPDATE SET shares = excluded.shares WHERE excluded.shares > work.shares;
    INSERT INTO addresses (address, node) SELECT DISTINCT address, name FROM new_work
        ON CONFLICT DO NOTHING;
END $$;

-- A restored node counts on from its backup, whose days from first_day on are in restored_work.
-- Loaded work above that is added to its totals from now on.
CREATE OR REPLACE PROCEDURE note_restore(name text, first_day date) LANGUAGE plpgsql AS $$ BEGIN
    DELETE FROM lost_work WHERE node = name;
    INSERT INTO lost_work SELECT day, address, worker, sum(shares), name FROM (
        SELECT day, address, worker, shares FROM work WHERE node = name AND day >= first_day
        UNION ALL SELECT day, address, ltrim(worker, ''''), -shares FROM restored_work) parts
    GROUP BY day, address, worker HAVING sum(shares) > 0;
END $$;

-- An address that was once the operator's stays so, even if the node forgets it.
CREATE OR REPLACE PROCEDURE note_guests(name text, scope jsonb) LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO addresses SELECT address, false, name FROM (
        SELECT address FROM own_payments
        UNION SELECT jsonb_array_elements(scope -> 'own_addresses') ->> 'address') own
    WHERE address IS NOT NULL ON CONFLICT (node, address)
        DO UPDATE SET is_guest = false WHERE addresses.is_guest IS NOT false;
    INSERT INTO addresses (address, node) SELECT unnest(addresses), node FROM nodes
        WHERE node = name ON CONFLICT DO NOTHING;
    UPDATE addresses SET is_guest = (scope -> 'has_guests')::boolean
        WHERE node = name AND is_guest IS NULL;
END $$;

-- The whole site

CREATE OR REPLACE VIEW site_work AS
    SELECT day, address, worker, sum(shares) AS shares FROM work JOIN nodes USING (node)
    WHERE day >= counts_from GROUP BY day, address, worker;

-- A dead node cannot take back a block that was replaced. So the newest load decides whether an
-- immature payment is confirmed.
CREATE OR REPLACE VIEW reported_payments AS
    SELECT min(time) AS time, coin, min(height) AS height, hash, min(amount) AS amount, address,
        bool_or(is_mature) AS is_mature, min(txid) AS txid,
        bool_or(is_mature) OR max(loaded_at) = (SELECT max(loaded_at) FROM nodes) AS is_confirmed
    FROM payments JOIN nodes USING (node) GROUP BY coin, hash, address;

CREATE OR REPLACE VIEW site_payments AS
    SELECT time, coin, height, hash, amount, address, is_mature, txid
    FROM reported_payments WHERE is_confirmed;

CREATE OR REPLACE VIEW site_guests AS
    SELECT address FROM addresses GROUP BY address HAVING every(is_guest IS true);

-- Names the nodes, and warns of those whose records end too early. Days are in the caller's zone.
CREATE OR REPLACE PROCEDURE state_scope(first_day date, last_day date) LANGUAGE plpgsql AS $$
DECLARE
    needed timestamptz :=
        CASE WHEN last_day + 1 <= now() THEN last_day + 1 ELSE now() - interval '2 hours' END;
    late record;
BEGIN
    IF (first_day <= last_day) IS NOT TRUE THEN
        RAISE 'The period needs a first and a last day, in that order.';
    END IF;
    RAISE NOTICE 'Nodes covered: %.',
        (SELECT coalesce(string_agg(node, ', ' ORDER BY node), 'none') FROM nodes);
    FOR late IN SELECT * FROM nodes WHERE loaded_at < needed AND NOT is_retired ORDER BY node LOOP
        RAISE WARNING 'Records of node % may be missing. Last load: %.', late.node,
            coalesce(to_char(late.loaded_at, 'YYYY-MM-DD HH24:MI TZ'), 'never');
    END LOOP;
END $$;

-- The work of an address by worker or group, and the part of it that is among the last shares.
-- The steps use no join: with the statistics from before a load, its plan would be quadratic.
CREATE OR REPLACE FUNCTION counted_work(payee text, first_day date, last_day date, last numeric,
                                        groups boolean)
RETURNS TABLE (name text, shares numeric, counted numeric) LANGUAGE sql STABLE AS $$
    WITH period AS (
        SELECT worker, shares, sum(shares) OVER (ORDER BY day DESC RANGE CURRENT ROW) AS of_day,
            sum(shares) OVER (ORDER BY day DESC) AS from_day_on
        FROM site_work WHERE address = payee AND day BETWEEN first_day AND last_day AND shares > 0),
    workers AS (
        SELECT worker, sum(shares) AS shares,
            sum(CASE WHEN last IS NULL OR from_day_on <= last THEN shares
                ELSE shares * greatest(0, last - from_day_on + of_day) / of_day END) AS counted
        FROM period GROUP BY worker),
    -- A group's name ends at the first separator after the words that all names share.
    common AS (
        SELECT coalesce(max(i), 0) AS size
        FROM (SELECT min(worker) AS low, max(worker) AS high FROM workers) ends,
            generate_series(1, length(low)) i
        WHERE low <> high AND left(low, i) = left(high, i) AND substr(low, i, 1) ~ '[-_./:# ]')
    SELECT CASE WHEN groups THEN substring(worker FROM '^.{' || (TABLE common) || '}[^-_./:# ]*')
        ELSE worker END, sum(shares), sum(counted)
    FROM workers GROUP BY 1
$$;

-- `shoal statement` for the site. `last` selects the method pplns, and `price` the method fixed.
CREATE OR REPLACE FUNCTION site_statement(
    payee text, first_day date, last_day date, total numeric DEFAULT 0, decimals integer DEFAULT 8,
    groups boolean DEFAULT false, last numeric DEFAULT NULL, price numeric DEFAULT NULL)
RETURNS TABLE (worker text, shares numeric, percent numeric, amount numeric)
LANGUAGE plpgsql SET timezone = 'UTC' AS $$
DECLARE
    units numeric := total * 10::numeric ^ decimals;
BEGIN
    IF (decimals BETWEEN 0 AND 8 AND units >= 0 AND units = trunc(units)) IS NOT TRUE THEN
        RAISE 'The sum must be 0 or more, and fit into "decimals", which is 0 to 8.';
    ELSIF last <= 0 OR price < 0 OR num_nonnulls(last, price) = 2 THEN
        RAISE 'Give either "last" or "price", as a positive number.';
    END IF;
    CALL state_scope(first_day, last_day);
    RETURN QUERY
    WITH parts AS (
        SELECT *, counted / sum(counted) OVER () AS part,
            div(units * counted, sum(counted) OVER ()) AS whole,
            mod(units * counted, sum(counted) OVER ()) AS remainder
        FROM counted_work(payee, first_day, last_day, last, groups)),
    -- The units that are left go to the rows that lost most by rounding.
    rounded AS (
        SELECT *, whole + (row_number() OVER (ORDER BY remainder DESC, name COLLATE "C")
            <= units - sum(whole) OVER ())::integer AS due
        FROM parts)
    -- The apostrophe keeps a spreadsheet from calculating a name that a miner has chosen, or
    -- from converting one such as 007, 1-2 or 1e5. Whole numbers of up to 15 digits need none.
    SELECT CASE WHEN name ~ '^([-=+@]|[0-9][-0-9.,:/+eE ]*$)' AND name !~ '^(0|[1-9][0-9]{0,14})$'
            THEN '''' || name ELSE name END,
        rounded.shares, round(100 * part, 4),
        trunc(coalesce(counted * price * 0.000001, due * 0.1 ^ decimals), decimals)
    FROM rounded ORDER BY name COLLATE "C";
    IF NOT FOUND THEN
        RAISE 'The address "%" has no work in this period.', payee
            USING HINT = 'Write the address as `shoal work` does.';
    END IF;
END $$;

-- `shoal payouts --csv --no-guests` for the site. The SET clause restores the caller's zone.
CREATE OR REPLACE FUNCTION site_tax_file(first_day date, last_day date, zone text DEFAULT 'UTC')
RETURNS TABLE (date text, coin text, block bigint, hash text, amount numeric, address text,
               txid text)
LANGUAGE plpgsql SET timezone = 'UTC' AS $$
DECLARE
    warning text;
BEGIN
    -- PostgreSQL would read an offset such as +01:00 as west of Greenwich.
    IF NOT EXISTS (SELECT FROM pg_timezone_names WHERE lower(name) = lower(zone)) THEN
        RAISE 'The zone "%" is unknown. Use a name such as Europe/London.', zone;
    END IF;
    PERFORM set_config('timezone', zone, true);
    CALL state_scope(first_day, last_day);
    FOR warning IN
        SELECT format('%s: %s', string_agg(node, ', ' ORDER BY node), note) FROM notes GROUP BY note
        UNION
        SELECT format('Payments to these guests are left out: %s. To add a rented address, run: '
                      'UPDATE addresses SET is_guest = false WHERE address = ''ADDRESS''',
                      string_agg(DISTINCT p.address, ', '))
        FROM site_payments p JOIN site_guests USING (address)
        WHERE p.time::date BETWEEN first_day AND last_day HAVING count(*) > 0
        UNION
        SELECT format('Block %s of %s is left out: the node loaded last lacks its payment to %s.',
                      p.height, p.coin, p.address)
        FROM reported_payments p
        WHERE NOT is_confirmed AND p.time::date BETWEEN first_day AND last_day ORDER BY 1
    LOOP
        RAISE WARNING '%', warning;
    END LOOP;
    RETURN QUERY
    SELECT to_char(p.time, 'YYYY-MM-DD HH24:MI:SS'), p.coin, p.height, p.hash, p.amount, p.address,
        p.txid
    FROM site_payments p WHERE p.time::date BETWEEN first_day AND last_day
        AND NOT EXISTS (SELECT FROM site_guests guest WHERE guest.address = p.address)
    ORDER BY p.time, p.coin, p.height, p.address;
END $$;

COMMIT;
