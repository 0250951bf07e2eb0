/* The databases as a table, and the choice of the one in which keys are looked up. */

/** Reports, one a second, over which a hit rate is taken. */
const HIT_RATE_REPORTS = 30;

const DATABASE_COLUMNS = [
    {title: 'Keys', text: database => count(database.keys), isNumber: true},
    {title: 'Data', text: database => bytes(database.bytes), isNumber: true, hint: 'What one copy takes of maxmemory'},
    {title: 'Limit', text: limitOf, isNumber: true, hint: 'Its own maxmemory, or that of the ring, which it shares'},
    {title: 'Hit rate', text: database => database.hitRate === null ? '–' : percent(database.hitRate), isNumber: true, hint: 'Of the last 30 seconds, or since the start if nothing was read in those'},
    {title: 'Evicted', text: database => count(database.evicted_keys), isNumber: true, hint: 'Keys, since each node started'},
    {title: 'Policy', text: database => database.maxmemory_policy},
    {title: 'Durability', text: database => database.durability},
    {title: 'Leader', text: database => database.leader ?? state.cluster.ring.leader ?? 'all nodes'},
];

function limitOf({maxmemory, shares_maxmemory: isShared}) { return maxmemory ? `${bytes(maxmemory)}${isShared ? ', shared' : ''}` : '–'; }

class DatabaseTable {
    /** - onChoice: hears the number of the database that somebody has chosen. */
    constructor(section, selector, onChoice) {
        this.section = section;
        this.body = section.querySelector('tbody');
        this.selector = selector;
        this.onChoice = onChoice;
        this.chosen = 0;
        /** By number: the latest counts of hits and misses. */
        this.lookups = new Map();
        section.querySelector('thead tr').append(make('th', {scope: 'col'}, 'Database'),
            ...DATABASE_COLUMNS.map(column => make('th', {scope: 'col', className: column.isNumber ? 'number' : '', title: column.hint ?? ''}, column.title)));
        selector.addEventListener('change', () => onChoice(Number(selector.value)));
    }

    /** A report has come. */
    update() {
        const databases = state.cluster?.databases ?? [];
        this.section.hidden = !databases.length;
        const numbers = databases.map(database => database.number).join();
        if (numbers !== this.numbers) this.body.replaceChildren(...databases.map(database => this.row(database.number)));
        this.numbers = numbers;
        databases.forEach((database, index) => {
            const shown = {...database, hitRate: this.hitRate(database)};
            DATABASE_COLUMNS.forEach((column, place) => write(this.body.children[index].cells[place + 1], column.text(shown)));
        });
        this.choose(this.chosen);
    }

    row(number) {
        const button = make('button', {type: 'button', value: number, title: 'Look keys up in this database', onclick: () => this.onChoice(number)}, `db${number}`);
        return make('tr', {}, make('th', {scope: 'row'}, button), ...DATABASE_COLUMNS.map(column => make('td', {className: column.isNumber ? 'number' : ''})));
    }

    hitRate({number, hits, misses}) {
        let past = this.lookups.get(number) ?? [];
        // The sums fall when a node dies, and jump when one that was silent answers again.
        if (past.length && (hits < past.at(-1).hits || misses < past.at(-1).misses)) past = [];
        this.lookups.set(number, past = [...past.slice(-HIT_RATE_REPORTS), {hits, misses}]);
        const recent = {hits: hits - past[0].hits, misses: misses - past[0].misses};
        const counts = recent.hits + recent.misses ? recent : {hits, misses};
        return counts.hits + counts.misses ? counts.hits / (counts.hits + counts.misses) : null;
    }

    choose(chosen) {
        this.chosen = chosen;
        const numbers = [...new Set([0, chosen, ...(state.cluster?.databases ?? []).map(database => database.number)])].sort((one, other) => one - other);
        // To rebuild the options would close a list that is open.
        if (numbers.join() !== this.options) this.selector.replaceChildren(...numbers.map(number => make('option', {value: number}, `db${number}`)));
        this.options = numbers.join();
        if (this.selector.value !== String(chosen)) this.selector.value = chosen;
        for (const button of this.body.querySelectorAll('button')) button.ariaPressed = String(button.value === String(chosen));
    }
}
