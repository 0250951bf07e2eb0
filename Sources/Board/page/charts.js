/* The timeline as lines, with its failovers marked. */

const PLOT = 1000;

class Chart {
    /** - lines: names of figures in the timeline; a single line is filled. - format: writes a figure. - isSteep: a logarithmic scale.
        - isLive: the page has these figures for every second too. */
    constructor(figure, lines, format, {isSteep = false, isLive = false} = {}) {
        Object.assign(this, {figure, lines, format, isSteep, isLive, at: null});
        this.plot = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
        this.plot.setAttribute('viewBox', `0 0 ${PLOT} ${PLOT}`);
        this.plot.setAttribute('preserveAspectRatio', 'none');
        this.plot.setAttribute('aria-hidden', 'true');
        this.paths = ['fill', 'rule', 'failover', ...lines].map(name => {
            const path = document.createElementNS('http://www.w3.org/2000/svg', 'path');
            path.setAttribute('class', name);
            this.plot.append(path);
            return path;
        });
        this.scale = make('div', {className: 'scale', ariaHidden: 'true'});
        figure.append(make('div', {className: 'plot'}, this.plot, this.scale), make('p', {className: 'times', ariaHidden: 'true'}, this.start = make('span'), make('span', {}, 'now')));
        this.plot.addEventListener('pointermove', event => this.pointAt(event.offsetX / this.plot.clientWidth));
        this.plot.addEventListener('pointerleave', () => this.pointAt(null));
    }

    pointAt(part) {
        this.at = part;
        this.update(timeline.view());
    }

    update({end, seconds, stored, joined, failovers}) {
        const history = this.isLive ? joined : stored;
        const values = history.flatMap(item => this.lines.map(name => item[name])).filter(value => value !== null);
        const [low, high, marks] = this.bounds(values);
        const height = value => PLOT * (1 - (this.isSteep ? Math.log10(Math.max(value, low) / low) / Math.log10(high / low) : value / high));
        const place = item => PLOT * Math.max(0, 1 - (end - item.at) / seconds);
        write(this.start, `${span(seconds)} ago`);
        this.paths[2].setAttribute('d', failovers.map(failover => `M${Math.min(PLOT, place(failover)).toFixed(1)} 0V${PLOT}`).join(''));
        this.lines.forEach((name, index) => {
            const pieces = this.pieces(history, name, place, height);
            this.paths[index + 3].setAttribute('d', pieces.map(points => `M${points.join('L')}h.1`).join(''));
            if (this.lines.length === 1) this.paths[0].setAttribute('d', pieces.map(points => `M${points[0][0]} ${PLOT}L${points.join('L')}V${PLOT}Z`).join(''));
        });
        this.showScale(marks, height);
        if (history.length) this.say(history, end, place);
    }

    bounds(values) {
        const most = Math.max(...values, 0);
        if (!this.isSteep) {
            const unit = this.format === bytes ? 1024 ** Math.floor(Math.log2(Math.max(most, 1)) / 10) : 1, top = Math.max(most, 10) / unit;
            const step = 10 ** Math.floor(Math.log10(top)), high = Math.ceil(top / step * 2) / 2 * step * unit;
            return [0, high, [high]];
        }
        const least = Math.min(...values, most || 1000);
        const [from, to] = [Math.floor(Math.log10(Math.max(1, least || 1000))), Math.ceil(Math.log10((most || 1000) * 1.05))];
        const marks = Array.from({length: Math.max(1, to - from) + 1}, (_, index) => 10 ** (from + index));
        return [marks[0], marks.at(-1), marks];
    }

    /** The points of a line, in pieces: there is a gap where nothing was heard, or nothing was asked. */
    pieces(history, name, place, height) {
        const pieces = [];
        let before = null;
        for (const item of history) {
            if (item[name] !== null) {
                if (!before || item.at - before.at > item.reach) pieces.push([]);
                pieces.at(-1).push([place(item).toFixed(1), height(item[name]).toFixed(1)]);
            }
            before = item[name] === null ? null : item;
        }
        return pieces;
    }

    showScale(marks, height) {
        while (this.scale.children.length > marks.length) this.scale.lastChild.remove();
        marks.forEach((mark, index) => {
            const label = this.scale.children[index] ?? this.scale.appendChild(make('span'));
            write(label, this.format(mark));
            label.style.top = `${height(mark) / PLOT * 100}%`;
            label.classList.toggle('lowest', height(mark) === PLOT);
        });
    }

    /** The latest figures, or those that are pointed at. */
    say(history, end, place) {
        let item = history.at(-1);
        if (this.at !== null) item = history.reduce((best, next) => Math.abs(place(next) - this.at * PLOT) < Math.abs(place(best) - this.at * PLOT) ? next : best);
        this.paths[1].setAttribute('d', this.at === null ? '' : `M${place(item).toFixed(1)} 0V${PLOT}`);
        const output = this.figure.querySelector('output');
        if (!output.children.length) output.append(make('span'), ...this.lines.map(name => make('b', {className: name})));
        write(output.firstChild, this.at === null ? '' : `${span(end - item.at)} ago`);
        this.lines.forEach((name, index) => write(output.children[index + 1], `${this.lines.length > 1 ? `${name} ` : ''}${this.format(item[name])}`));
    }
}
