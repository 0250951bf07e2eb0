/* What is known of the ring, as the stream tells it. */

const HISTORY_SECONDS = 300;

const state = {
    /** The node that this page is served by. */
    node: null,
    version: null,
    /** As GET /cluster has it; null: nothing has come yet. */
    cluster: null,
    /** Why the node cannot say how the ring is. */
    error: null,
    /** Why this user is not told how the ring is. */
    refusal: null,
    /** Who leads each slot: a place in `leaderNames`, or -1. */
    leaders: null,
    leaderNames: [],
    /** When the last word came, by `performance.now()`; null: none yet. */
    heardAt: null,
    /** Since when the stream is broken; null: it is not. */
    lostAt: null,
    /** What says that the page came from another node, until all are well again. */
    former: null,
    /** Since when slots have nobody who leads them; null: all have. */
    leaderlessSince: null,
    /** One a second: {at, requests, p50, p99}, `at` in seconds of the day's clock. */
    history: [],
};

const byName = new Intl.Collator('en', {numeric: true}).compare;

function takeCluster(cluster) {
    if (cluster.error) { state.error = cluster.error; return; }
    state.error = null;
    cluster.nodes.sort((one, other) => byName(one.id, other.id));
    for (const node of cluster.nodes) if (!isDead(node)) fill(node, state.cluster?.nodes.find(other => other.id === node.id));
    state.cluster = cluster;
    // While nodes come and go a few are being closed at any time.
    state.leaderlessSince = closedSlots(cluster) <= SLOTS * 0.01 ? null : state.leaderlessSince ?? performance.now();
    remember(cluster);
}

/** A node that has much to do may not say in time how it is: then it is as it was. */
function fill(node, former) {
    if (node.leads !== null || !former) return;
    for (const [name, figure] of Object.entries(former)) node[name] ??= figure;
}

function takeLeaders({nodes, runs}) {
    const leaders = new Int16Array(SLOTS);
    for (let index = 0, slot = 0; index < runs.length; index += 2) {
        leaders.fill(runs[index], slot, slot += runs[index + 1]);
    }
    const moves = state.leaders ? movesBetween(state.leaders, state.leaderNames, leaders, nodes) : [];
    state.leaders = leaders;
    state.leaderNames = nodes;
    return moves;
}

/** Which slots went from whom to whom: [{from, to, slots}]. */
function movesBetween(old, oldNames, leaders, names) {
    const moves = new Map();
    for (let slot = 0; slot < SLOTS; slot += 1) {
        const from = oldNames[old[slot]], to = names[leaders[slot]];
        if (from === to || !from || !to) continue;
        const name = `${from} ${to}`;
        const move = moves.get(name) ?? {from, to, slots: 0};
        move.slots += 1;
        moves.set(name, move);
    }
    return [...moves.values()];
}

/** Slots that take no requests, as far as all living nodes have said what they lead. */
function closedSlots(cluster) {
    if (cluster.nodes.some(node => node.leads === null && !isDead(node))) return 0;
    return Math.max(0, SLOTS - cluster.nodes.reduce((sum, node) => sum + (node.leads ?? 0), 0));
}

/** How many slots each node leads, by its id. */
function slotsLed() {
    const led = new Uint32Array(state.leaderNames.length);
    for (const place of state.leaders ?? []) if (place >= 0) led[place] += 1;
    return new Map(state.leaderNames.map((name, place) => [name, led[place]]));
}

function isDead(node) { return node.liveness === 'dead' || node.status === 'down'; }

/** How much of what it should hold it has: 0 to 1. */
function completeness(node) { return node.targets ? Math.min(1, (node.holds ?? 0) / node.targets) : 1; }

/** In a word or two. */
function condition(node) {
    if (isDead(node)) return node.status === 'down' ? 'dead, replaced' : 'dead';
    if (node.liveness === 'suspect') return 'silent';
    if (node.status === 'leaving') return 'leaves';
    if (node.holds !== null && completeness(node) < 1) {
        return `${node.status === 'joining' || !node.leads ? 'joins' : 'catches up'}, ${percent(completeness(node))}`;
    }
    return node.status === 'joining' ? 'joins' : 'well';
}

/** Keys of all databases, each once. Null if none is counted while slots lack a leader: those may hold them all. */
function keysOfRing(cluster) {
    const sum = field => cluster.nodes.reduce((total, node) => total + (node[field] ?? 0), 0);
    return sum('keys_led') || (sum('leads') < SLOTS ? null : 0);
}

function remember(cluster) {
    const busy = cluster.nodes.filter(node => node.requests_per_second > 0);
    const measures = cluster.nodes.some(node => node.requests_per_second != null);
    const requests = busy.reduce((sum, node) => sum + node.requests_per_second, 0);
    const at = Date.now() / 1000;
    state.history.push({
        at, requests: measures ? requests : null,
        p50: median(busy), p99: busy.reduce((most, node) => Math.max(most, node.p99_us ?? 0), 0) || null,
    });
    while (state.history[0].at < at - HISTORY_SECONDS - 2) state.history.shift();
}

/** Of the nodes' medians the one in the middle, each counted as often as it was asked. */
function median(nodes) {
    const sorted = nodes.filter(node => node.p50_us != null).sort((one, other) => one.p50_us - other.p50_us);
    let left = sorted.reduce((sum, node) => sum + node.requests_per_second, 0) / 2;
    return sorted.find(node => (left -= node.requests_per_second) <= 0)?.p50_us ?? null;
}
