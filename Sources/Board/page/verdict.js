/* How the ring is, in a sentence or two: the first thing that is read here. */

/** So long a takeover may take before the page says that it fails, in ms. */
const TAKEOVER_PATIENCE = 3000;
/** So long the others may take to notice that a node is dead, in ms: until then all seem well. */
const NOTICE_PATIENCE = 20000;

/** {tone, title, text}: tone is good, busy, bad or lost. */
function verdict() {
    const {cluster, error, node} = state;
    if (state.lostAt !== null) return lostVerdict();
    if (state.refusal) return {tone: 'busy', title: 'This user may not look at the ring.', text: `${login.words(state.refusal)}. The page goes on when that is allowed.`};
    if (error) return {tone: 'busy', title: `${node ?? 'This node'} is not in a ring yet.`, text: `It says: ${error}.`};
    if (!cluster) return {tone: 'busy', title: 'Looking at the ring …', text: ''};
    return troubleVerdict(cluster) ?? degradedVerdict(cluster) ?? changeVerdict(cluster) ?? calmVerdict(cluster);
}

function lostVerdict() {
    const last = state.history.at(-1), time = last && new Date(last.at * 1000).toLocaleTimeString();
    const others = (state.cluster?.nodes ?? []).filter(other => other.id !== state.node).map(other => other.id);
    return {
        tone: 'lost', title: `No word from ${state.node ?? 'this node'}.`,
        text: (last ? `What you see is as it was at ${time}. ` : '') +
            (others.length ? `This page asks ${list(others)} too, and goes on with the first that answers.` : 'This page goes on when it answers.'),
    };
}

/** Without readers: the ring does not count on them. */
function membersOf(cluster) {
    return cluster.nodes.filter(node => node.weight !== 0);
}

/** The part of the keys that is affected. It speaks of slots if the nodes could not count the keys. */
function share({affected_keys: keys}, name, slots) {
    if (slots === SLOTS) return '100 % of the keys';
    return keys ? `${percent(keys[name] / keys.total)} of the keys` : `${percent(slots / SLOTS)} of the slots`;
}

function troubleVerdict(cluster) {
    const dead = membersOf(cluster).filter(isDead);
    const names = list(dead.map(node => node.id)), are = dead.length === 1 ? 'is' : 'are';
    const closed = closedSlots(cluster), blocked = cluster.slots.without_majority;
    if (blocked) {
        const title = blocked === SLOTS ? 'All keys are unavailable.' : `${share(cluster, 'without_majority', blocked)} are unavailable.`;
        if (!dead.length) return {tone: 'bad', title, text: 'Their slots have no majority. If disks are lost for good, REPAIR lets them go on.'};
        return {tone: 'bad', title: `${names} ${are} down. ${title}`, text: `A key needs more than half of its nodes. Start ${dead.length === 1 ? 'it' : 'them'} again.`};
    }
    const part = share(cluster, 'leaderless', closed);
    if (dead.length && closed) return {tone: 'busy', title: `${names} ${are} down. ${part} are failing over.`, text: 'The other nodes are taking them over. All other keys are served.'};
    if (state.leaderlessSince !== null) {
        if (performance.now() - state.leaderlessSince < TAKEOVER_PATIENCE) return {tone: 'busy', title: 'A failover is under way.', text: `Requests for ${part} wait for a moment.`};
        return {tone: 'bad', title: `${part} have no leader.`, text: 'Requests for them fail. Run torc doctor to find the cause.'};
    }
    if (!dead.length) return null;
    const isReplaced = dead.every(node => node.status === 'down') && !cluster.slots.under_replicated;
    const them = dead.length === 1 ? 'it' : 'them';
    const risk = cluster.slots.failures_tolerated === 0 ? 'One more failure stops writes.' : 'Some keys have fewer copies.';
    return {
        tone: 'busy', title: `${names} ${are} down. All keys are served.`,
        text: isReplaced ? `The copies are complete again without ${them}.` : `${risk} Start ${them}, or check the network.`,
    };
}

/** The node's summary has the cause, the risk and the advice. Its first sentence names a node. */
function degradedVerdict(cluster) {
    const nodes = membersOf(cluster).filter(node => node.degraded || node.drained);
    if (!nodes.length) return null;
    const [title, ...rest] = cluster.summary.split(/(?<=\.) /);
    return {tone: nodes.some(node => node.degraded) ? 'bad' : 'busy', title, text: rest.join(' ')};
}

function changeVerdict(cluster) {
    const silent = cluster.nodes.filter(node => node.liveness === 'suspect');
    if (silent.length) return {tone: 'busy', title: `${list(silent.map(node => node.id))} did not answer just now.`, text: 'If it is gone, the others take over.'};
    const leaving = cluster.nodes.filter(node => node.status === 'leaving');
    if (leaving.length) return {tone: 'busy', title: `${list(leaving.map(node => node.id))} ${leaving.length === 1 ? 'leaves' : 'leave'} the ring.`, text: 'The other nodes take over its keys first. All keys are served.'};
    const coming = cluster.nodes.filter(node => node.status === 'joining' || (node.holds !== null && completeness(node) < 0.995));
    if (!coming.length) return null;
    const part = coming.reduce((sum, node) => sum + completeness(node), 0) / coming.length;
    const isNew = coming.some(node => !node.leads), names = list(coming.map(node => node.id)), isOne = coming.length === 1;
    return {
        tone: 'busy', title: `${names} ${isNew ? isOne ? 'joins the ring' : 'join the ring' : isOne ? 'fetches what it lacks' : 'fetch what they lack'}.`,
        text: `${isOne ? 'It has' : 'They have'} ${percent(part)} of the data. All keys are served.`,
    };
}

function calmVerdict(cluster) {
    const number = membersOf(cluster).length, copies = Math.min(number, cluster.ring.replicas);
    const warnings = cluster.warnings?.length ?? 0;
    const well = number === 1 ? 'One node, and it is well' : `All ${count(number)} nodes are well`;
    if (cluster.slots.under_replicated) return shortageVerdict(cluster, well, number);
    if (warnings) return {tone: 'busy', title: `${well}, but ${warnings === 1 ? 'one thing needs' : 'some things need'} a look.`, text: 'The warnings below say what to do.'};
    const text = [safety(copies), sharding(cluster)].join(' ').trim();
    if (number === 1) return {tone: 'good', title: `${well}.`, text: 'It has the only copy of each key, as -replicas 1 asks.'};
    if (keysOfRing(cluster) === 0) return {tone: 'good', title: 'The ring is ready, and empty.', text: `All ${count(number)} nodes are well. ${text}`};
    return {tone: 'good', title: `${well}.`, text};
}

/** All nodes are well, but keys have fewer copies than `replicas`. */
function sharding({ring}) {
    if (!ring.shards) return '';
    return ring.shards > 1 ? `The keys are in ${count(ring.shards)} shards.` : `The ring is one shard${ring.leader ? `, led by ${ring.leader}` : ''}.`;
}

function shortageVerdict({ring, slots}, well, number) {
    const keys = slots.under_replicated === SLOTS ? 'all keys' : `${percent(slots.under_replicated / SLOTS)} of the slots`;
    const missing = ring.replicas - number;
    return {
        tone: 'busy', title: `${well}, but ${keys} have fewer than ${ring.replicas} copies.`,
        text: missing > 0 ? `${safety(number)} Add ${many(missing, 'node')}.` : 'The missing copies are being made.',
    };
}

function safety(copies) {
    const spare = Math.ceil(copies / 2) - 1;
    if (copies === 1) return 'Each key is on one node alone: while that is away, its keys wait.';
    if (copies === 2) return 'Two nodes need each other: keys take writes while both live. With a third, one may die.';
    return `Each key is on ${copies} nodes, and ${spare === 1 ? 'any one of them' : `any ${spare} of them`} may die.`;
}

function showVerdict() {
    const {tone, title, text} = verdict();
    const element = $('#verdict');
    element.dataset.tone = tone;
    document.body.classList.toggle('lost', tone === 'lost');
    document.body.classList.toggle('refused', state.refusal !== null);
    write(element.querySelector('h1'), title);
    write(element.querySelector('p'), text);
    // Read out when it is another, not whenever a figure in the text changes.
    if (element.querySelector('.spoken').title !== title) Object.assign(element.querySelector('.spoken'), {title, textContent: `${title} ${text}`});
    if (state.former && tone === 'good' && performance.now() > NOTICE_PATIENCE) { state.former.remove(); state.former = null; }
    if (!login.isAsking) document.title = tone === 'good' ? 'Torc' : `${title} Torc`;
}
