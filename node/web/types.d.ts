// Types that the dashboard's modules share, for the type checker of tests/lint/run. Those of the
// API's documents are made from build/openapi.json, so that pages read only what it describes.
import type { components } from 'api';

/** The documents of all pages by the names that the pages give them. */
interface Named {
    status: Api['Status'];
    daemons: Api['Daemons'];
    session: Api['Session'];
    accounts: Api['Accounts'];
    activity: Api['Activity'];
    addresses: Api['Addresses'];
    allPayments: Api['OwnPayments'];
    audit: Api['Audit'];
    auxHistory: Api['PayoutsHistory'];
    auxPayments: Api['Payments'];
    block: Api['Block'];
    blocks: Api['Blocks'];
    breakdown: Api['Breakdown'];
    chain: Api['Chain'];
    choices: Api['Addresses'];
    config: Api['Config'];
    dht: Api['Dht'];
    hashrates: Api['Hashrate'];
    history: Api['PayoutsHistory'];
    link: Api['Link'];
    links: Api['Links'];
    list: Api['Links'];
    luck: Api['Luck'];
    milestones: Api['Milestones'];
    miner: Api['Address'];
    miners: Api['Miners'];
    notifications: Api['Notifications'];
    notified: Api['Notified'];
    own: Api['Address'];
    ownPayments: Api['Payments'];
    ownBreakdown: Api['Breakdown'];
    payments: Api['Payments'];
    payouts: Api['Payouts'];
    peers: Api['Peers'];
    power: Api['Power'];
    publicNodes: Api['PublicNodes'];
    settings: Api['Settings'];
    share: Api['Share'];
    shares: Api['SharesPage'];
    standings: Api['Standings'];
    teams: Api['Teams'];
    template: Api['Template'];
    tokens: Api['Tokens'];
    worker: Api['WorkerPage'];
    workers: Api['Workers'];
}

declare global {
    type Api = components['schemas'];
    /** Documents of a page; null until they arrive. */
    type Known = { [Name in keyof Named]: Named[Name] | null };
    /** Documents that a page shows: the status has arrived. */
    type Shown = Known & { status: Api['Status'] };

    /** The paths of the documents that a page asks for. */
    type Paths = { [Name in keyof Named]?: string };

    interface Problem { status: number; detail: string; parameter?: string }

    /** What the frame (app.js) offers to a page. */
    interface Context {
        parameter: string;
        /** The query of the page address: choices, and positions in long lists (widgets/pager.js). */
        places: URLSearchParams;
        /** The node's clock, in seconds. */
        now(): number;
        problem(path: string): Problem | null;
        renew(...names: string[]): void;
        isAfter(path: string, time: number): boolean;
        role(): Api['Role'];
        csrf(): string;
        setSession(session: Api['Session']): void;
    }

    interface Page {
        /** Its tab, or its entry in the navigation of the tab Pool. */
        section?: string;
        /** It stays while its parameter changes. */
        keepsOpen?: boolean;
        /** It is shown also while the status is not available. */
        isAlwaysThere?: boolean;
        title(parameter: string, documents?: Known): string;
        documents(parameter: string, known: Known, places: URLSearchParams): Paths;
        /** Returns the function that runs on new data and every second. */
        make(root: HTMLElement, context: Context): (documents: Shown) => void;
    }

    type Tone = 'ok' | 'idle' | 'info' | 'warn' | 'bad' | 'none';
    interface Link { words: string; href: string }
    /** link: words of the text that lead to another page. */
    interface Sentence { tone: Tone; text: string; advice?: string; link?: Link }
    /** also: the value in the second coin; worth: both in money. */
    interface Figure { label: string; value: string; also?: string; worth?: string; note?: string }
    interface Fact {
        label: string;
        words: string;
        href?: string;
        time?: number | null;
        note?: string;
        tone?: Tone;
        problem?: string;
    }

    interface Action { action: string; label: string; about: string; data: string }
    /**
     * The content of a cell. main and note are its two lines; mainId and noteId are used instead for
     * addresses and hashes; tone colours the main line and href links it; time and noteTime are the
     * exact times of the two lines; bar is a fraction from 0 to 1; actions are buttons.
     */
    interface Cell {
        main?: string;
        mainId?: string;
        tone?: Tone;
        href?: string;
        time?: number | null;
        bar?: number;
        note?: string;
        noteId?: string;
        noteTime?: number | null;
        actions?: Action[];
    }
    interface Column<Row> {
        label: string;
        kind: 'text' | 'number' | 'wide';
        isMinor?: boolean;
        cell(row: Row): Cell;
    }
    /** What rows need to show ages: the node's clock, in seconds. */
    interface Now { now: number }
    /** The rights of the viewer. */
    interface Rights { mayAct: boolean }

    /** A table with its buttons and texts (makeTablePlace in widgets/table.js). */
    interface TablePlace<Row> {
        table: HTMLTableElement;
        body: HTMLElement;
        columns: Column<Row>[];
        after: HTMLElement;
        more: HTMLElement;
        details: HTMLElement | null;
        isOpen: boolean;
        refill(): void;
    }
    /** A card of a page (makeCard in widgets/parts.js). */
    interface Card { card: HTMLElement; body: HTMLElement; lead: HTMLElement }

    /** An input, or with `options` a choice (makeField in widgets/forms.js). */
    interface Field {
        name: string;
        label: string;
        /** Of an input; "lines" makes a text area. */
        type?: string;
        /** Words, or value and words. */
        options?: (string | string[])[];
        optional?: boolean;
        autocomplete?: string;
        /** A function gives a new value for each use of the form. */
        value?: string | number | (() => string);
        /** Of a number, which is then at least 0. */
        max?: number;
    }
    /** The text for success, or a function that makes it from the answer. */
    type Done = string | ((document: any) => string);
    type Values = Record<string, any>;
    /** A form that sends a request (makeForm in widgets/forms.js). */
    interface FormOptions extends Omit<DeedOptions, 'question' | 'path' | 'body'> {
        fields: Field[];
        path(values: Values): string;
        body?(values: Values): object;
    }
    /** A button that sends a request (makeDeed in widgets/forms.js). */
    interface DeedOptions {
        label: string;
        question?: string;
        method?: string;
        path: string;
        body?: object;
        csrf(): string;
        done: Done;
        onDone?(document: any): void;
    }
    /** What the buttons of one action do (followActions in widgets/forms.js); about: their data-about. */
    interface Deed {
        question(about: string): string;
        method?: string;
        path(about: string): string;
        body?(about: string): object;
        done: Done;
        onDone(): void;
    }
}
