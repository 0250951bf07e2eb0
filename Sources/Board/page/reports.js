/* The tables under "Why is it slow?" and "What fills it?". The nodes sample and scan only while a table is in view. */

const REPORT_PATIENCE = 10000;

/** Fetches a report again and again, while the page is shown and `isWanted`. */
class Poller {
    /** - interval: in ms. - onError: gets the node's message. */
    constructor(path, interval, {onReport, onError = () => {}, isWanted = () => true}) {
        Object.assign(this, {path, interval, onReport, onError, isWanted, dueAt: 0});
    }

    async poll() {
        if (performance.now() < this.dueAt || document.hidden || login.isAsking || !state.cluster || state.lostAt !== null || !this.isWanted()) return;
        this.dueAt = Infinity;
        try {
            const answer = await login.fetch(this.path, {signal: AbortSignal.timeout(REPORT_PATIENCE)});
            const report = await answer.json();
            if (answer.ok) this.onReport(report);
            else this.onError(login.words(report.error));
            // Each refusal is an entry in the ACL log, so the page does not ask again.
            if (answer.status === 403) return;
        } catch {
            this.onError('The node does not answer.');
        }
        this.dueAt = performance.now() + this.interval;
    }
}

/** A table with a note under it. A column is {title, cell, isNumber, isLong}, and a cell is text or an element. */
class ReportTable {
    constructor(section, columns) {
        Object.assign(this, {section, columns, body: make('tbody'), note: make('p', {className: 'facts'}, 'Asking the nodes …')});
        const head = make('tr', {}, ...columns.map(column => make('th', {scope: 'col', className: ReportTable.classOf(column)}, column.title)));
        this.frame = make('div', {className: 'scroll', tabIndex: 0, role: 'region', ariaLabel: section.firstElementChild.textContent, hidden: true},
            make('table', {}, make('thead', {}, head), this.body));
        section.append(this.frame, this.note);
    }

    static classOf(column) { return column.isNumber ? 'number' : column.isLong ? 'wide' : ''; }

    get isInView() {
        const {top, bottom} = this.section.getBoundingClientRect();
        return top < innerHeight && bottom > 0;
    }

    show(items, note, missing = []) {
        this.frame.hidden = !items.length;
        write(this.note, missing.length ? `${note} No answer from ${list(missing)}.` : note);
        const content = JSON.stringify(items);
        if (content === this.content) return;
        this.content = content;
        const focused = this.body.contains(document.activeElement) ? document.activeElement.value : null;
        this.body.replaceChildren(...items.map(item => make('tr', {}, ...this.columns.map(column => make('td', {className: ReportTable.classOf(column)}, column.cell(item))))));
        if (focused) [...this.body.querySelectorAll('button')].find(button => button.value === focused)?.focus({preventScroll: true});
    }

    fail(text) { this.show([], text); }
}

/** Percent-encoded bytes as text. Invalid UTF-8 is shown as \xNN, and so are characters that are invisible or reorder the text. */
function printable(encoded) {
    const escape = text => text.replace(/%([0-9A-F]{2})/gi, (_, digits) => {
        const byte = parseInt(digits, 16);
        return byte > 31 && byte < 127 ? String.fromCharCode(byte) : `\\x${digits.toLowerCase()}`;
    });
    try { return decodeURIComponent(encoded).replace(/[\p{C}\p{Zl}\p{Zp}]/gu, character => escape(encodeURIComponent(character))); } catch { return escape(encoded); }
}

function nameCell(text, database, properties = null) {
    const name = make('bdi', {}, text);
    const shown = properties ? make('button', {type: 'button', ...properties}, name) : name;
    return make('span', {className: 'name', title: text}, database ? make('small', {}, `db${database}`) : null, shown);
}

/** - onKey: gets the database and the name of a key that was clicked. */
function makeReports(onKey) {
    const keyColumn = {
        title: 'Key', isLong: true,
        cell: ({key, database, truncated}) => nameCell(printable(key) + (truncated ? '…' : ''), database, truncated ? null : {value: `${database} ${key}`, onclick: () => onKey(database, key)}),
    };
    const rate = number => number > 0 && number < 1 ? '< 1' : count(number);
    const nodes = new ReportTable($('#links'), [
        {title: 'Node', cell: node => node.id},
        {title: 'Disk sync', cell: node => micros(node.sync_us), isNumber: true},
        {title: 'Round trip to', cell: node => node.round_trips.map(trip => `${trip.to} ${micros(trip.us)}`).join(' · ') || '–', isLong: true},
    ]);
    const hot = new ReportTable($('#hot'), [
        keyColumn,
        {title: 'Requests/s', cell: key => rate(key.estimated_requests_per_second), isNumber: true},
        {title: 'Writes/s', cell: key => rate(key.estimated_writes_per_second), isNumber: true},
    ]);
    const slow = new ReportTable($('#commands'), [
        {title: 'Time', cell: command => moment(command.time_ms)},
        {title: 'Took', cell: command => micros(command.duration_us), isNumber: true},
        {title: 'Command', cell: command => nameCell(command.arguments.map(printable).join(' '), command.database), isLong: true},
        {title: 'Node', cell: command => command.node},
        {title: 'Client', cell: command => command.client},
    ]);
    const largest = new ReportTable($('#largest'), [keyColumn, {title: 'Type', cell: key => key.type}, {title: 'Size', cell: key => bytes(key.bytes), isNumber: true}]);
    const prefixes = new ReportTable($('#prefixes'), [
        {title: 'Prefix', cell: item => nameCell(item.prefix ? `${printable(item.prefix)}*` : '(no prefix)', item.database), isLong: true},
        {title: 'Keys', cell: item => count(item.estimated_keys), isNumber: true},
        {title: 'Of all keys', cell: item => percent(item.keyShare), isNumber: true},
        {title: 'Size', cell: item => bytes(item.estimated_bytes), isNumber: true},
        {title: 'Of all data', cell: item => percent(item.byteShare), isNumber: true},
    ]);

    function onTimeline(name, report) {
        timeline.take(name, report);
        nodes.show(report.nodes, report.nodes.length ? 'Averages of the last few seconds. A round trip includes the wait for a busy node.' : 'The first figures take ten seconds.');
        showCharts();
    }

    function onHotKeys({keys, window_ms: window, missing_nodes: missing}) {
        const time = `the last ${span(window / 1000)}`;
        hot.show(keys, keys.length ? `Estimated from a sample of the requests to all nodes in ${time}.` : `No key stood out in ${time}.`, missing);
    }

    function onSlowCommands({commands, missing_nodes: missing}) {
        slow.show(commands.toSorted((one, other) => other.duration_us - one.duration_us), `${commands.length ? 'The latest entries of SLOWLOG at all nodes, the slowest first.' : 'SLOWLOG has nothing to show.'} Plain GET and SET are timed only if slowlog-log-slower-than is lowered.`, missing);
    }

    function onLargestKeys(report) {
        const {keys_scanned: scanned, keys_left: left, missing_nodes: missing} = report;
        const scope = report.complete ? `From a scan of ${many(scanned, 'key')}, ${span(report.age_ms / 1000)} ago.` : `Still scanning: ${percent(scanned / (scanned + left || 1))} of the keys so far.`;
        largest.show(report.keys, `${scope} Sizes count names and values of one copy.`, missing);
        const items = report.prefixes.map(item => ({...item, keyShare: item.estimated_keys / (scanned || 1), byteShare: item.estimated_bytes / (report.bytes_scanned || 1)}));
        prefixes.show(items, `Estimated from the ${report.complete ? 'same scan' : 'keys scanned so far'}. A prefix ends at the first or second colon.`, missing);
    }

    const tableOptions = (onReport, ...tables) => ({onReport, onError: text => tables.forEach(table => table.fail(text)), isWanted: () => tables.some(table => table.isInView)});
    return [
        new Poller('cluster/timeline/hour', 5000, {onReport: report => onTimeline('hour', report), onError: text => nodes.fail(text)}),
        new Poller('cluster/timeline', 60000, {onReport: report => onTimeline('day', report)}),
        new Poller('cluster/hot-keys', 2000, tableOptions(onHotKeys, hot)),
        new Poller('cluster/slow-commands', 2000, tableOptions(onSlowCommands, slow)),
        new Poller('cluster/largest-keys', 2000, tableOptions(onLargestKeys, largest, prefixes)),
    ];
}
