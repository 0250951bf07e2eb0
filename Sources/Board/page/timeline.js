/* The ring's history as the nodes keep it, joined with what the page has seen live. */

const HOUR = 3600, DAY = 86400;

const timeline = {
    /** The seconds that the charts cover at most. */
    range: DAY,
    /** Points as in `state.history`, with more figures. `reach` is the longest gap before a point that a line may bridge. */
    hour: [],
    day: [],
    /** {at, node}, the oldest first. */
    failovers: [],
    /** The latest sync time and round trips of each node. */
    nodes: [],

    /** Takes an answer of /cluster/timeline, and moves its times to the browser's clock. */
    take(name, report) {
        const local = time => Date.now() / 1000 - Math.max(0, report.time_s - time);
        this[name] = report.points.map(point => ({
            at: local(point.time_s), reach: report.step_s * 1.5, requests: point.requests_per_second, p50: point.p50_us, p99: point.p99_us,
            roundTrip: point.round_trip_us, sync: point.sync_us, keyCount: point.keys, bytes: point.bytes,
        }));
        const failovers = report.failovers.map(failover => ({at: local(failover.time_s), node: failover.node}));
        const since = local(report.time_s - (name === 'day' ? DAY : HOUR));
        this.failovers = [...this.failovers.filter(failover => failover.at < since && failover.at > since - DAY), ...failovers];
        this.nodes = report.nodes;
    },

    /** What to draw: {end, seconds, stored, joined, failovers}. `joined` continues `stored` with the live figures. */
    view() {
        const end = Math.max(state.history.at(-1)?.at ?? 0, this.hour.at(-1)?.at ?? 0);
        // The finer steps are better for as long as they cover everything.
        const isCoarse = this.range > HOUR && this.day.length > 0 && this.day[0].at < end - HOUR;
        const isInRange = item => item.at >= end - this.range;
        const stored = (isCoarse ? this.day : this.hour).filter(isInRange);
        const live = (isCoarse ? state.history.slice(-1) : state.history).filter(isInRange);
        const before = stored.filter(item => !live.length || item.at < live[0].at);
        const joined = [...before, ...live.map((item, index) => ({...item, reach: index ? 3.5 : before.at(-1)?.reach ?? 0}))];
        const seconds = Math.min(this.range, Math.max(60, end - (joined[0]?.at ?? end)));
        return {end, seconds, stored, joined, failovers: this.failovers.filter(failover => failover.at >= end - seconds)};
    },
};

function showFailovers({failovers}) {
    const latest = failovers.slice(-3).reverse().map(failover => `${failover.node} at ${moment(failover.at * 1000)}`);
    const more = failovers.length > latest.length ? `, and ${failovers.length - latest.length} earlier` : '';
    write($('#failovers'), failovers.length ? `${failovers.length === 1 ? 'Failover' : 'Failovers'} from ${latest.join(', ')}${more}` : 'No failover in this time');
    $('#failovers').classList.toggle('marked', failovers.length > 0);
}

function showBackup() {
    const {backup_age_s: backup, archive_age_s: archive} = state.cluster?.ring ?? {};
    const last = backup === undefined ? 'No backup has been recorded.' : `The last backup is ${span(backup)} old.`;
    write($('#backup p'), archive === undefined ? last : `${last} The archive is ${span(archive)} behind.`);
}
