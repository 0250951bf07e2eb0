/* What is seen is wired here to what is known. */

let chosen = null;

function point(node, isClick) {
    if (isClick) chosen = node === chosen ? null : node;
    table.look(chosen);
    ring.look(node ?? chosen);
    showReadout();
}

const ring = new Ring($('#ring canvas'), point);
const table = new NodeTable($('#nodes table'), point);
const charts = [
    new Chart($('#requests'), ['requests'], count, {isLive: true}),
    new Chart($('#latency'), ['p50', 'p99'], micros, {isSteep: true, isLive: true}),
    new Chart($('#round-trip'), ['roundTrip'], micros, {isSteep: true}),
    new Chart($('#sync'), ['sync'], micros, {isSteep: true}),
    new Chart($('#data'), ['bytes'], bytes),
    new Chart($('#key-count'), ['keyCount'], count),
];
const keys = new KeyBox($('#find'), way => ring.showWay(way));
const databases = new DatabaseTable($('#databases'), $('#find select'), number => openKey(number, keys.key ?? ''));
const reports = makeReports((database, key) => {
    openKey(database, key);
    $('#find').scrollIntoView({block: 'center'});
});

function showCharts() {
    const view = timeline.view();
    for (const chart of charts) chart.update(view);
    showFailovers(view);
}

function chooseRange(seconds) {
    timeline.range = seconds;
    for (const button of $('#range').children) button.ariaPressed = String(Number(button.value) === seconds);
    showCharts();
}

function pollReports() { for (const report of reports) report.poll(); }

function openKey(database, key) {
    databases.choose(database);
    keys.database = database;
    keys.open(key);
}

/** In the middle of the ring: the node that is pointed at, or all of them. */
function showReadout() {
    const {cluster} = state;
    if (!cluster) return;
    const node = cluster.nodes.find(other => other.id === ring.focus);
    const requests = state.history.at(-1)?.requests ?? null;
    const words = node ? [node.id, condition(node), `${many(node.leads ?? 0, 'slot')} · ${bytes(node.bytes)}`] :
        requests === null ? [count(keysOfRing(cluster)), 'keys', ''] :
            [count(requests), 'requests a second', many(keysOfRing(cluster), 'key')];
    [...$('#ring figcaption').children].forEach((element, index) => write(element, words[index]));
    $('#ring figcaption').classList.toggle('name', Boolean(node));
    $('#ring canvas').ariaLabel = `The ring: ${cluster.nodes.map(other => `${other.id} ${condition(other)}`).slice(0, 20).join(', ')}. The table of nodes has all of it.`;
}

function show() {
    showVerdict();
    keys.invite();
    showReadout();
    write($('#through'), state.node ? `${state.lostAt === null ? 'live from' : 'lost'} ${state.node}${state.version ? ` · ${state.version}` : ''}` : '');
}

function onChange(kind, data) {
    if (kind === 'cluster') {
        takeCluster(data);
        table.update();
        databases.update();
        showWaiting();
        showBackup();
        showCharts();
        pollReports();
    }
    if (kind === 'leaders') {
        const moves = takeLeaders(data);
        ring.fly(moves);
        if (moves.length) keys.look();
    }
    if (kind !== 'lost') ring.update();
    show();
}

// The theme is the system's until somebody chooses another.

function setTheme(theme) {
    document.documentElement.style.colorScheme = theme ?? '';
    colors.refresh();
    write($('#theme'), colors.isDark ? 'Light' : 'Dark');
    $('#theme').ariaLabel = `${$('#theme').textContent} theme`;
    table.recolor();
    ring.paintSlots();
    ring.wake();
}

$('#theme').addEventListener('click', () => {
    const theme = colors.isDark ? 'light' : 'dark';
    localStorage.setItem('theme', theme);
    setTheme(theme);
});
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => setTheme(localStorage.getItem('theme')));
setTheme(localStorage.getItem('theme'));

for (const button of $('#range').children) button.addEventListener('click', () => chooseRange(Number(button.value)));
addEventListener('scrollend', pollReports);

const former = arrive();
if (former) $('#verdict').append(state.former = make('p', {}, `${former} does not answer any more: this page comes from another node now.`));
openKey(databaseInAddress(), keyInAddress());
addEventListener('hashchange', () => openKey(databaseInAddress(), keyInAddress()));
new Stream(onChange).open();
