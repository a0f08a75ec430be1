// A relay before a coin daemon that holds back block templates on demand, as a daemon does that
// needs long to choose the transactions.
import { DaemonRelay } from './daemon_relay.mjs';

export class SlowTemplates extends DaemonRelay {
    /** @type {(() => void)[] | null} answers that wait; null: none has to */
    held = null;
    hasLongpoll = true; // else long-polls and waits for a block get no answer

    async exchange(call, send) {
        if (!this.hasLongpoll && /longpollid|waitforblockheight/.test(call))
            return null;
        const reply = await send(call);
        if (this.held !== null && call.includes('getblocktemplate'))
            await new Promise((done) => { this.held.push(done); });
        return reply;
    }

    hold() {
        this.held = [];
    }

    release() {
        this.held.forEach((done) => done());
        this.held = null;
    }
}
