// Instances of Debian's PostgreSQL and Redis that belong to one script. They listen only on Unix
// sockets, and use no file of a system service.
import { chownSync, mkdtempSync, readdirSync, realpathSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { WAIT_S, waitFor } from './checks.mjs';
import { lendClock } from './clock.mjs';
import { Process, TOP, findProgram, runCommand } from './processes.mjs';

const RELEASES = '/usr/lib/postgresql';
const NOBODY = 65534;

// Debian keeps the server's programs out of PATH.
function postgresFolder() {
    const initdb = findProgram('initdb');
    if (initdb !== undefined)
        return dirname(realpathSync(initdb));
    return join(RELEASES, String(Math.max(...readdirSync(RELEASES).map(Number))), 'bin');
}

// The script's own folder can be closed to other users, and too long for the path of a socket.
function socketFolder() {
    const path = mkdtempSync('/tmp/shoal-e2e-database.');
    process.on('exit', () => rmSync(path, { recursive: true, force: true, maxRetries: 5 }));
    return path;
}

async function outputOf(command, args, options) {
    const { code, out, error } = await runCommand(command, args, options);
    if (code !== 0)
        throw new Error(`${command} ${args.join(' ')}: ${error}`);
    return out;
}

export class Postgres {
    static async start() {
        const server = new Postgres();
        const home = socketFolder();
        const data = join(home, 'data');
        const bin = postgresFolder();
        // PostgreSQL refuses to run as root.
        const isRoot = process.getuid() === 0;
        if (isRoot)
            chownSync(home, NOBODY, NOBODY);
        const [wrapper, ...flags] = !isRoot ? ['env']
            : ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'];
        const options = { cwd: home, env: lendClock(home) };
        await outputOf(wrapper, [...flags, join(bin, 'initdb'), '--no-sync', '--no-locale', '-E',
                                 'UTF8', '-A', 'trust', '-U', 'test', data], options);
        server.process = new Process('postgres', wrapper, [...flags, join(bin, 'postgres'),
            '-D', data, '-k', home, '-p', '5432', '-h', '', '-F'], options);
        // The zone and the style of dates must not matter. /usr/bin/psql is a slow Perl script.
        server.env = { PGHOST: home, PGPORT: '5432', PGUSER: 'test', PGDATABASE: 'postgres',
                       PGTZ: 'Pacific/Auckland', PGDATESTYLE: 'SQL, MDY',
                       PATH: `${bin}:${process.env.PATH}` };
        await waitFor('PostgreSQL', WAIT_S, () => server.lists('SELECT 1'));
        return server;
    }

    /** Runs commands of the shell with this database, in the folder of the shipped scripts. */
    run(commands, env = {}) {
        return runCommand('sh', ['-ec', commands],
                          { cwd: join(TOP, 'docs/site'), env: { ...this.env, ...env } });
    }

    /** @returns {Promise<object[][]>} the rows of each query */
    async lists(...queries) {
        const lists =
            queries.map((rows) => `(SELECT coalesce(json_agg(q), '[]') FROM (${rows}) q)`);
        return JSON.parse(await outputOf('psql', ['-XAtc', `SELECT json_build_array(${lists})`],
                                         { env: this.env }));
    }
}

export class Redis {
    static async start() {
        const server = new Redis();
        const home = socketFolder();
        server.socket = join(home, 'socket');
        server.process = new Process('redis', 'redis-server',
            ['--port', '0', '--unixsocket', server.socket, '--dir', home, '--save', '']);
        await waitFor('Redis', WAIT_S, () => server.call('PING'));
        return server;
    }

    async call(...words) {
        return JSON.parse(await outputOf('redis-cli',
                                         ['-s', this.socket, '-e', '--json', ...words]));
    }
}
