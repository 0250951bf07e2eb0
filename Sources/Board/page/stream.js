/* The word of the node, once a second. Where it stops, the page asks the other nodes too, and goes on with the first that answers.

       live ── no word for SILENCE ms, or the stream breaks ──▶ lost ── the same node answers ──▶ live
                                                                  └── only another one does ──▶ the page opens there

   Another node is another site for a browser: it may see whether that one answers, and no more. So the page itself goes there, and takes
   along what it knows. */

/** A node waits up to 3 s for others that have much to do. */
const SILENCE = 5000;
const PROBE_PATIENCE = 1500;
const PROBES_MAX = 6;
const REFUSAL_PAUSE = 5000;

class Stream {
    constructor(onChange) {
        this.onChange = onChange;
        this.source = null;
        /** How often it broke since the ring was heard of. */
        this.losses = 0;
        setInterval(() => this.onSecond(), 1000);
        document.addEventListener('visibilitychange', () => {
            // A browser has few connections to one node, and a page that nobody sees needs none.
            if (document.hidden) this.close();
            else this.open();
        });
    }

    open() {
        this.close();
        state.openedAt = performance.now();
        const source = this.source = new AbortController();
        const onEnd = () => { if (this.source === source) this.lose(); };
        this.listen(source.signal).then(onEnd, onEnd);
    }

    /** Until the stream ends. An EventSource could not say who asks. */
    async listen(signal) {
        const answer = await login.fetch('cluster/events', {signal});
        if (answer.status === 401) return this.close();
        if (answer.status === 403) return this.onRefusal((await answer.json()).error);
        if (!answer.ok) return;
        const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
        let rest = '';
        for (let step = await reader.read(); !step.done; step = await reader.read()) {
            const events = (rest + step.value).split('\n\n');
            rest = events.pop();
            for (const event of events) {
                const [name, data] = ['event: ', 'data: '].map(field => event.split('\n').find(line => line.startsWith(field))?.slice(field.length));
                if (data) this.onEvent(name, JSON.parse(data));
            }
        }
    }

    onEvent(name, data) {
        if (name === 'node') {
            // The program is another one: so is its page.
            if (state.version !== null && state.version !== data.version) location.reload();
            Object.assign(state, {node: data.id, version: data.version});
        } else if (name === 'cluster' || name === 'leaders') {
            Object.assign(state, {heardAt: performance.now(), lostAt: null, refusal: null});
            this.losses = 0;
            this.onChange(name, data);
        }
    }

    onRefusal(refusal) {
        this.close();
        Object.assign(state, {refusal, lostAt: null});
        this.onChange('lost');
        this.openAfter(REFUSAL_PAUSE);
    }

    openAfter(delay) { setTimeout(() => { if (!document.hidden && !this.source) this.open(); }, delay); }

    close() {
        this.source?.abort();
        this.source = null;
    }

    onSecond() {
        if (this.source && performance.now() - Math.max(state.heardAt ?? 0, state.openedAt) > SILENCE) this.lose();
        if (state.lostAt !== null) this.onChange('lost');
    }

    lose() {
        this.close();
        state.lostAt ??= performance.now();
        this.losses += 1;
        this.onChange('lost');
        this.search();
    }

    async search() {
        if (this.isSearching) return;
        this.isSearching = true;
        const others = (state.cluster?.nodes ?? []).filter(node => node.id !== state.node && node.liveness !== 'dead');
        // Of many each time others.
        const asked = others.sort(() => Math.random() - 0.5).slice(0, PROBES_MAX);
        const own = this.probe('').then(answers => answers && {address: ''});
        const other = Promise.any(asked.map(async node => {
            const address = `${location.protocol}//${node.addr}/`;
            if (await this.probe(address)) return {address};
            throw new Error('silent');
        })).catch(() => null);
        // One that answers and says nothing of the ring is no better than a dead one.
        const found = this.losses > 2 && await other || await own || await other;
        this.isSearching = false;
        if (document.hidden) return;
        if (!found) setTimeout(() => this.search(), 1000);
        else if (found.address) location.replace(found.address + farewell());
        // It may take no more clients: not at once again.
        else this.openAfter(this.losses > 1 ? 1000 : 0);
    }

    /** Whether anybody answers there. */
    async probe(address) {
        try {
            await fetch(`${address}livez`, {mode: address ? 'no-cors' : 'same-origin', cache: 'no-store', signal: AbortSignal.timeout(PROBE_PATIENCE)});
            return true;
        } catch { return false; }
    }
}

/** What the page takes along: whom it comes from, the key that is looked at, and the last minutes, a byte for each figure. */
function farewell() {
    const last = state.history.at(-1)?.at ?? 0;
    const figures = state.history.filter(item => last - item.at < 255).flatMap(item => [Math.round(last - item.at), ...[item.requests, item.p50, item.p99].map(pack)]);
    const past = btoa(String.fromCharCode(...figures)), key = keyInAddress(), database = databaseInAddress();
    return `#from=${encodeURIComponent(state.node ?? '')}&at=${Math.round(last)}&past=${past}${database ? `&db=${database}` : ''}${key ? `&key=${key}` : ''}`;
}

/** As it is written there: it may be no text. */
function keyInAddress() { return /[#&]key=([^&]*)/.exec(location.hash)?.[1] ?? ''; }

function databaseInAddress() {
    const number = Number(/[#&]db=(\d+)/.exec(location.hash)?.[1] ?? 0);
    return number <= 255 ? number : 0;
}

/** Four percent apart are the same. */
function pack(figure) { return figure === null ? 0 : 1 + Math.min(254, Math.round(Math.log(figure + 1) / Math.log(1.08))); }
function unpack(byte) { return byte ? Math.round(1.08 ** (byte - 1) - 1) : null; }

/** - Returns: the id of the node that the page was served by before; null: it begins here. */
function arrive() {
    const words = new URLSearchParams(location.hash.slice(1)), past = words.get('past');
    if (past === null) return null;
    const at = Number(words.get('at'));
    let raw = '';
    // An address may be anybody's.
    try { raw = atob(past.replaceAll(' ', '+')); } catch { return null; }
    if (!(Math.abs(Date.now() / 1000 - at) < HISTORY_SECONDS)) return words.get('from');
    for (let index = 0; index + 3 < raw.length; index += 4) {
        const [age, requests, p50, p99] = [0, 1, 2, 3].map(part => raw.charCodeAt(index + part));
        state.history.push({at: at - age, requests: unpack(requests), p50: unpack(p50), p99: unpack(p99)});
    }
    return words.get('from');
}
