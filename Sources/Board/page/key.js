/* One key: its value, and its way through the ring. A key is kept as it stands in a URL, so that it may have any bytes. */

const VALUE_SHOWN = 64 * 1024;
const ELEMENTS_SHOWN = 50;
const LOOK_INTERVAL = 2000;
/** A node reads the whole value to tell of it: one larger than this is looked at every 30 s. */
const LARGE = 1024 * 1024;

class KeyBox {
    constructor(section, onWay) {
        this.form = section.querySelector('form');
        this.input = section.querySelector('input');
        this.found = section.querySelector('#found');
        this.onWay = onWay;
        this.key = null;
        this.database = 0;
        this.nextLook = 0;
        this.form.addEventListener('submit', event => {
            event.preventDefault();
            this.open(encodeURIComponent(this.input.value));
        });
        this.form.querySelector('.quiet').addEventListener('click', () => this.list(encodeURIComponent(this.input.value), '0'));
        setInterval(() => { if (!document.hidden && !login.isAsking && state.lostAt === null && performance.now() > this.nextLook) this.look(); }, LOOK_INTERVAL);
    }

    /** What names the database in a query. */
    get scope() { return this.database ? `&database=${this.database}` : ''; }

    static readable(key) {
        try { return decodeURIComponent(key); } catch { return key; }
    }

    /** - key: empty: none. */
    open(key) {
        this.key = key || null;
        this.shown = null;
        const address = [this.database && `db=${this.database}`, key && `key=${key}`].filter(Boolean).join('&');
        history.replaceState(null, '', address ? `#${address}` : location.pathname);
        if (!key) return this.close();
        this.input.value = KeyBox.readable(key);
        // What somebody asked for is read out, what changes later is not.
        this.found.ariaLive = 'polite';
        this.look();
    }

    close() {
        this.onWay(null);
        this.found.replaceChildren();
    }

    /** What to begin with, where there is nothing. */
    invite() {
        const isEmpty = this.key === null && state.cluster && keysOfRing(state.cluster) === 0;
        if (!isEmpty || this.found.children.length) {
            if (!isEmpty) this.found.querySelector('.invitation')?.remove();
            return;
        }
        this.found.append(make('div', {className: 'invitation'}, make('p', {}, 'Nothing is stored yet. In a terminal:'),
            make('pre', {}, `curl ${login.session ? `-u ${shellWord(login.session.user)} ` : ''}-X PUT ${location.origin}/kv/greeting -d 'hello ring'`)));
    }

    /** Asks again; what has changed is shown. */
    async look() {
        if (this.key === null) return;
        const {key, scope} = this, query = key.replaceAll('+', '%2B') + scope;
        const isOutdated = () => key !== this.key || scope !== this.scope;
        try {
            const answer = await login.fetch(`cluster/explain?key=${query}`, {signal: AbortSignal.timeout(5000)});
            const told = await answer.json();
            if (isOutdated()) return;
            if (!answer.ok) return this.fail(told.error);
            this.nextLook = !isCollection(told) && told.bytes > LARGE ? performance.now() + 30000 : 0;
            const name = JSON.stringify([told.version, told.leader, told.members, told.error, told.what]);
            if (name === this.shown) return;
            const value = !told.version ? null : isCollection(told) ? await this.readElements(query) : await this.read(query);
            if (isOutdated()) return;
            if (this.shown) this.found.ariaLive = 'off';
            this.shown = name;
            this.show(told, value);
        } catch (error) {
            if (!isOutdated() && !this.shown) this.fail(error.message.startsWith('NOPERM') ? error.message : `no answer from ${state.node ?? 'the node'}: ${error.message}`);
        }
    }

    fail(text) {
        this.onWay(null);
        this.found.replaceChildren(make('p', {className: 'fault'}, login.words(text)));
    }

    /** The beginning of the value: no more of it is fetched than is shown. */
    async read(query) {
        const answer = await login.fetch(`get?key=${query}`, {signal: AbortSignal.timeout(20000)});
        if (answer.status === 404) return null;
        if (!answer.ok) throw new Error((await answer.json()).error);
        const reader = answer.body.getReader(), pieces = [];
        let length = 0;
        for (let step = await reader.read(); !step.done; step = await reader.read()) {
            pieces.push(step.value);
            length += step.value.length;
            if (length >= VALUE_SHOWN) { reader.cancel(); break; }
        }
        return new Uint8Array(await new Blob(pieces).arrayBuffer()).subarray(0, VALUE_SHOWN);
    }

    /** The first ones of a collection. */
    async readElements(query) {
        const answer = await login.fetch(`collections/?key=${query}&limit=${ELEMENTS_SHOWN}`, {signal: AbortSignal.timeout(20000)});
        if (answer.status === 404) return null;
        const page = await answer.json();
        if (!answer.ok) throw new Error(page.error);
        return page;
    }

    show(told, value) {
        const members = told.members.map(member => member.id);
        this.onWay({slot: told.slot, entry: state.node, members});
        const facts = [];
        if (value) {
            const {text, form} = isCollection(told) ? listed(value) : legible(value);
            facts.push(make('pre', {tabIndex: 0, dir: 'auto', ariaLabel: 'Value'}, text));
            const isCut = !isCollection(told) && told.bytes > value.length;
            facts.push(make('p', {className: 'facts'}, [
                `${bytes(told.bytes)} ${form}${isCut ? `, of which the first ${bytes(value.length)} are shown` : ''}`,
                `last written ${moment(told.written)}`,
                told.expires ? `expires ${moment(told.expires)}` : 'no expiry',
            ].join(' · ')));
        } else {
            facts.push(make('p', {}, told.error ? `Its value cannot be read now: ${told.error}.` : 'There is no such key.'));
        }
        if (told.what) facts.push(make('p', {}, `Its slot waits: ${told.what}, for ${told.waiting_for}.`));
        this.found.replaceChildren(...facts, this.way(told));
    }

    way(told) {
        const [leader, ...copies] = told.members;
        const node = member => make('b', {}, member.id);
        const standing = member => !member.alive ? ' (dead)' : member.error ? ' (does not say what it has)' : member.version === undefined || member.version === told.version ? '' : member.version ? ` (has version ${member.version})` : ' (has it not)';
        const steps = [make('li', {}, 'Any node takes the request, here ', make('b', {}, state.node), '.')];
        if (leader) steps.push(make('li', {}, `The key is in slot ${count(told.slot)}, which `, node(leader), ` leads${standing(leader)}: it answers.`));
        if (copies.length) steps.push(make('li', {}, 'Copies are on ', ...copies.flatMap((copy, index) => [index ? ' and ' : '', node(copy), standing(copy)]), '.'));
        return make('ol', {ariaLabel: 'Its way through the ring'}, ...steps);
    }

    /** Some keys that begin with what is written there. */
    async list(prefix, cursor) {
        this.open('');
        const {scope} = this;
        const answer = await login.fetch(`kv?prefix=${prefix.replaceAll('+', '%2B')}&limit=40&cursor=${cursor}${scope}`).then(answer => answer.json()).catch(error => ({error: error.message}));
        if (this.key !== null || scope !== this.scope) return;
        if (answer.error) return this.fail(answer.error);
        const items = answer.keys.map(key => make('li', {}, make('button', {type: 'button', className: 'quiet', onclick: () => this.open(key)}, make('bdi', {}, KeyBox.readable(key)))));
        const more = answer.cursor && make('button', {type: 'button', onclick: () => this.list(prefix, answer.cursor)}, 'More');
        const nothing = prefix ? 'No key begins so.' : 'This database has no keys.';
        this.found.replaceChildren(items.length ? make('ul', {className: 'keys'}, ...items) : make('p', {}, answer.cursor ? 'None so far.' : nothing), ...(more ? [more] : []));
    }
}

function isCollection(told) { return told.type !== undefined && told.type !== 'string'; }

/** Elements of a collection, one a line. */
function listed(page) {
    const escaped = word => atob(word).replace(/[^ -~]/g, byte => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
    const rows = page.type === 'hash' ? Object.entries(page.items) : page.items;
    const lines = rows.map(row => [row].flat(2).map(word => page.encoding && typeof word === 'string' ? escaped(word) : word).join('  '));
    const cut = rows.length < page.length ? `, of which ${count(rows.length)} are shown` : '';
    return {text: lines.join('\n').slice(0, VALUE_SHOWN), form: `in a ${page.type === 'zset' ? 'sorted set' : page.type} of ${count(page.length)}${cut}`};
}

/** Text where it is text, else its bytes in hexadecimal. */
function legible(value) {
    try {
        // The last character may be cut.
        const text = new TextDecoder('utf-8', {fatal: true}).decode(value, {stream: value.length === VALUE_SHOWN});
        if (!/[\0-\x08\x0e-\x1f\x7f]/.test(text)) return {text, form: 'of text'};
    } catch { /* It is no text. */ }
    const lines = [];
    for (let at = 0; at < Math.min(value.length, 4096); at += 16) {
        const row = [...value.subarray(at, at + 16)];
        const numbers = row.map(byte => byte.toString(16).padStart(2, '0')).join(' ');
        lines.push(`${at.toString(16).padStart(6, '0')}  ${numbers.padEnd(47)}  ${row.map(byte => byte > 31 && byte < 127 ? String.fromCharCode(byte) : '·').join('')}`);
    }
    if (value.length > 4096) lines.push('…');
    return {text: lines.join('\n'), form: 'of data'};
}
