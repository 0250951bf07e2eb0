/* The ring as a picture. Outside an arc for each node, as long as its part of the slots, with its load on top. The arc of a
   node that leads none is thin. Within them the slots in their order, each in the color of the node that leads it.
   What changes hands flies from one node to the other.

   Frames run only while something moves, and redraw only the layers in which it moves. */

const TAU = 2 * Math.PI;
/** Half of the gap at the top, where slot 0 begins and the last one ends: a torc is open. */
const OPENING = 0.07;
const NAMES_BESIDE_MAX = 14;
const NAME_SIZE_MIN = 7.5;
/** Of more nodes the colors of single slots would be a gray noise: the band has one for each CELLS'th part of the ring then. */
const COLORS_TOLD_APART = 24;
const SPARKS_MAX = 160;
/** Names are turned by one of so many angles, since the browser renders the glyphs again for each new one. */
const NAME_ANGLES = 72;
/** An arc of a smaller angle is drawn with straight edges, which looks the same and is quicker. */
const STRAIGHT_BELOW = 0.08;
/** An animation ends this close to its goal, where the rest would not be visible. */
const TOLERANCE = {share: 0.0008, load: 0.02, presence: 0.03};

/** Where a part of the ring stands, from 0 to 1. */
function angle(part) { return OPENING - TAU / 4 + part * (TAU - 2 * OPENING); }

/** Moves a property of an arc towards its goal by the fraction `nearing`. Returns false if it was already there. */
function approach(arc, property, nearing) {
    const goal = arc.goal[property], left = goal - arc[property];
    arc[property] = Math.abs(left) < TOLERANCE[property] ? goal : arc[property] + left * nearing;
    return left !== 0;
}

const stillness = matchMedia('(prefers-reduced-motion: reduce)');

class Ring {
    constructor(canvas, onPoint) {
        this.canvas = canvas;
        const nodes = new Layer(canvas), loads = Layer.above(canvas), slots = Layer.above(loads.canvas);
        /** `nodes` has the arcs and names, `traffic` the sparks and the way of a key. */
        this.layers = {nodes, loads, slots, traffic: Layer.above(slots.canvas)};
        this.band = new Band(slots);
        /** By the ids of nodes; `share`, `load` and `presence` move towards `goal`. */
        this.arcs = new Map();
        this.sparks = [];
        /** The node that is looked at, and the way of a key: {slot, entry, members}. */
        this.focus = null;
        this.way = null;
        this.frame = 0;
        new ResizeObserver(() => this.fit()).observe(canvas);
        canvas.addEventListener('pointermove', event => onPoint(this.nodeAt(event), false));
        canvas.addEventListener('pointerleave', () => onPoint(null, false));
        canvas.addEventListener('click', event => onPoint(this.nodeAt(event), true));
    }

    // What is shown

    update() {
        if (!state.cluster) return;
        const {nodes} = state.cluster, led = slotsLed();
        // In a ring of one shard, all nodes but one lead nothing. Their names and loads still need room.
        const least = Math.min(0.12, 0.4 / nodes.length);
        const shares = nodes.map(node => Math.max(least, (led.get(node.id) ?? 0) / SLOTS));
        const sum = shares.reduce((one, other) => one + other, 0);
        const busiest = Math.max(1, ...nodes.map(node => node.requests_per_second ?? 0));
        for (const arc of this.arcs.values()) arc.goal = {share: 0, load: 0, presence: 0};
        nodes.forEach((node, index) => {
            const load = isDead(node) ? 0 : (node.requests_per_second ?? 0) / busiest;
            const goal = {share: shares[index] / sum, load, presence: 1};
            const arc = this.arcs.get(node.id) ?? {share: this.arcs.size ? 0 : goal.share, load: 0, presence: 0};
            this.arcs.set(node.id, Object.assign(arc, {goal, node, slots: led.get(node.id) ?? 0}));
        });
        this.arcs = new Map([...this.arcs].sort(([one], [other]) => byName(one, other)));
        if (this.names !== (this.names = [...this.arcs.keys()].join())) this.fit();
        this.paintSlots();
        this.wake();
    }

    paintSlots() {
        const tints = state.leaderNames.map(name => {
            const node = this.arcs.get(name)?.node;
            const isDim = !node || isDead(node) || (this.focus && this.focus !== name);
            return [...colors.of(name), isDim ? 50 : 255];
        });
        if (state.leaders) this.band.set(state.leaders, tints, stillness.matches ? 0 : 500);
    }

    /** Slots have changed hands. */
    fly(moves) {
        if (stillness.matches || document.hidden) return;
        const all = moves.reduce((sum, move) => sum + move.slots, 0);
        for (const {from, to, slots} of moves) {
            const number = Math.min(40, Math.ceil(SPARKS_MAX * slots / Math.max(all, 1500)));
            for (let index = 0; index < number && this.sparks.length < 2 * SPARKS_MAX; index += 1) {
                this.sparks.push({from, to, begin: performance.now() + Math.random() * 700, places: [Math.random(), Math.random()]});
            }
        }
        this.wake();
    }

    look(focus) {
        if (focus === this.focus) return;
        this.focus = focus;
        this.band.isCoarse = this.arcs.size > COLORS_TOLD_APART && !focus;
        this.paintSlots();
        this.wake();
    }

    showWay(way) {
        this.way = way;
        this.wake();
    }

    nodeAt({offsetX, offsetY}) {
        const x = offsetX - this.width / 2, y = offsetY - this.height / 2, distance = Math.hypot(x, y) / this.radius;
        if (distance < 0.66 || distance > 1.5) return null;
        const turn = (Math.atan2(y, x) + TAU / 4 + TAU) % TAU;
        for (const [name, arc] of this.arcs) {
            if (turn >= arc.begin + TAU / 4 && turn <= arc.end + TAU / 4) return name;
        }
        return null;
    }

    // Time

    /** Redraws the ring in the next frame, and goes on until nothing moves. */
    wake() {
        const {nodes, loads, traffic} = this.layers;
        nodes.isStale = loads.isStale = traffic.isStale = true;
        if (this.frame) return;
        this.last = performance.now();
        this.frame = requestAnimationFrame(now => this.step(now));
    }

    step(now) {
        const nearing = stillness.matches ? 1 : 1 - Math.exp(-Math.min(100, Math.max(0, now - this.last)) / 140);
        this.last = now;
        const {nodes, loads, traffic} = this.layers;
        let hasMoved = false, hasLoadChanged = false;
        for (const [name, arc] of this.arcs) {
            hasMoved = approach(arc, 'share', nearing) || hasMoved;
            hasMoved = approach(arc, 'presence', nearing) || hasMoved;
            hasLoadChanged = approach(arc, 'load', nearing) || hasLoadChanged;
            if (arc.goal.presence === 0 && arc.presence === 0) this.arcs.delete(name);
        }
        nodes.isStale ||= hasMoved;
        loads.isStale ||= hasMoved || hasLoadChanged;
        // Before the filter, so that the last spark is erased.
        traffic.isStale ||= this.sparks.length > 0 || (hasMoved && Boolean(this.way));
        this.sparks = this.sparks.filter(spark => now < spark.begin + 1000);
        const isMoving = this.band.paint(now) || hasMoved || hasLoadChanged || this.sparks.length > 0;
        this.draw(now);
        this.frame = isMoving ? requestAnimationFrame(next => this.step(next)) : 0;
    }

    // Drawing

    fit() {
        const {width, height} = this.canvas.getBoundingClientRect();
        if (!width) return;
        const scale = devicePixelRatio || 1;
        this.width = width;
        this.height = height;
        for (const layer of Object.values(this.layers)) layer.fit(width, height, scale);
        const number = state.cluster?.nodes.length ?? 0;
        this.hasNamesBeside = number <= NAMES_BESIDE_MAX;
        this.font = Math.max(11, Math.min(20, height / 42));
        // Along the ring there is room for many names, but not for small ones.
        const inner = Math.min(width, height) / 2 - 5 * this.font;
        this.nameSize = Math.min(this.font, TAU * inner / number * 0.8);
        let side = this.font * (1.3 + this.longestName()), top = this.font * 2.8;
        if (!this.hasNamesBeside) side = top = this.nameSize < NAME_SIZE_MIN ? 4 : 5 * this.font;
        this.shortened = new Map();
        this.radius = Math.max(40, Math.min(width / 2 - side, height / 2 - top));
        this.band.isCoarse = number > COLORS_TOLD_APART;
        this.band.fit(this.radius * 0.70, this.radius * 0.79, scale);
        this.paintSlots();
        // At once: a canvas of another size is empty.
        const now = performance.now();
        this.band.paint(now);
        if (this.arcs.size) this.draw(now);
        this.wake();
    }

    /** In heights of a letter: what it takes of the width. */
    longestName() {
        const {pen} = this.layers.nodes;
        pen.font = `600 ${this.font}px system-ui, sans-serif`;
        const widths = [...this.arcs.keys()].map(name => pen.measureText(name).width / this.font);
        return Math.min(9, Math.max(3.5, ...widths));
    }

    draw(now) {
        const {nodes, loads, traffic} = this.layers;
        if (nodes.isStale) this.placeArcs();
        nodes.refresh(pen => this.drawNodes(pen));
        loads.refresh(pen => this.drawLoads(pen));
        traffic.refresh(pen => {
            if (this.way) this.drawWay(pen, this.way);
            for (const spark of this.sparks) this.drawSpark(pen, spark, (now - spark.begin) / 1000);
        });
    }

    placeArcs() {
        const gap = Math.min(0.018, 1 / this.arcs.size);
        let part = 0;
        for (const arc of this.arcs.values()) {
            arc.begin = angle(part) + gap / 2;
            part += arc.share;
            arc.end = Math.max(arc.begin + 0.002, angle(part) - gap / 2);
        }
    }

    drawNodes(pen) {
        pen.lineWidth = 1;
        pen.strokeStyle = colors.theme.line;
        pen.beginPath();
        pen.arc(0, 0, this.radius * 0.67, angle(0), angle(1));
        pen.stroke();
        for (const [name, arc] of this.arcs) this.drawArc(pen, name, arc);
        this.nameNodes(pen);
    }

    drawArc(pen, name, arc) {
        pen.globalAlpha = this.opacity(name, arc);
        if (isDead(arc.node)) {
            pen.strokeStyle = colors.theme.bad;
            pen.lineWidth = 1.5;
            pen.setLineDash([4, 3]);
            this.trace(pen, arc, 0.825, 0.885);
            pen.stroke();
            pen.setLineDash([]);
            return;
        }
        pen.fillStyle = colors.css(name);
        this.trace(pen, arc, arc.slots ? 0.82 : 0.875, 0.89);
        pen.fill();
    }

    drawLoads(pen) {
        for (const [name, arc] of this.arcs) {
            if (isDead(arc.node) || arc.load < 0.004) continue;
            pen.globalAlpha = 0.45 * this.opacity(name, arc);
            pen.fillStyle = colors.css(name);
            this.trace(pen, arc, 0.90, 0.90 + 0.10 * arc.load);
            pen.fill();
        }
    }

    opacity(name, arc) { return arc.presence * (this.focus && this.focus !== name ? 0.3 : 1); }

    trace(pen, {begin, end}, inner, outer) {
        const {radius} = this;
        pen.beginPath();
        if (end - begin < STRAIGHT_BELOW) {
            const x0 = Math.cos(begin) * radius, y0 = Math.sin(begin) * radius, x1 = Math.cos(end) * radius, y1 = Math.sin(end) * radius;
            pen.moveTo(x0 * inner, y0 * inner);
            pen.lineTo(x1 * inner, y1 * inner);
            pen.lineTo(x1 * outer, y1 * outer);
            pen.lineTo(x0 * outer, y0 * outer);
        } else {
            pen.arc(0, 0, radius * inner, begin, end);
            pen.arc(0, 0, radius * outer, end, begin, true);
        }
        pen.closePath();
    }

    nameNodes(pen) {
        pen.textBaseline = 'middle';
        pen.font = `400 ${this.nameSize}px system-ui, sans-serif`;
        for (const [name, arc] of this.arcs) {
            const isUnwell = condition(arc.node) !== 'well';
            pen.globalAlpha = arc.presence * (this.focus && this.focus !== name ? 0.35 : 1);
            if (this.hasNamesBeside) this.nameBeside(pen, name, arc, isUnwell);
            else if (this.nameSize >= NAME_SIZE_MIN) this.nameAlong(pen, name, arc, isUnwell);
        }
    }

    nameBeside(pen, name, arc, isUnwell) {
        const {font, radius} = this, middle = (arc.begin + arc.end) / 2, x = Math.cos(middle), y = Math.sin(middle);
        const reach = radius * 1.03 + font * 0.6;
        pen.textAlign = Math.abs(x) < 0.3 ? 'center' : x > 0 ? 'left' : 'right';
        const room = pen.textAlign === 'center' ? radius : this.width / 2 - Math.abs(x) * reach - 2;
        const [left, middleY] = [x * reach, y * (reach + font * 0.7)];
        pen.font = `600 ${font}px system-ui, sans-serif`;
        pen.fillStyle = colors.theme.ink;
        pen.fillText(this.shorten(name, room), left, middleY - font * 0.6);
        pen.font = `${font * 0.9}px system-ui, sans-serif`;
        pen.fillStyle = isUnwell ? colors.theme[isDead(arc.node) ? 'bad' : 'busy'] : colors.theme.muted;
        const {requests_per_second: requests} = arc.node;
        const figure = requests == null ? many(arc.slots, 'slot') : `${count(requests)}/s`;
        pen.fillText(this.shorten(isUnwell ? condition(arc.node).replace(/.*, (?=\d)/, '') : figure, room), left, middleY + font * 0.6);
    }

    /** Where there are many: as spokes. */
    nameAlong(pen, name, arc, isUnwell) {
        const middle = (arc.begin + arc.end) / 2, isLeft = Math.cos(middle) < 0;
        const reach = this.radius * 1.02 + 4, turn = Math.round(middle / TAU * NAME_ANGLES) / NAME_ANGLES * TAU;
        this.layers.nodes.setOrigin(Math.cos(middle) * reach, Math.sin(middle) * reach, isLeft ? turn + TAU / 2 : turn);
        pen.textAlign = isLeft ? 'right' : 'left';
        if (isUnwell) pen.font = `600 ${this.nameSize}px system-ui, sans-serif`;
        pen.fillStyle = isUnwell ? colors.theme[isDead(arc.node) ? 'bad' : 'busy'] : colors.theme.muted;
        pen.fillText(this.shortName(name, this.font * 4.8), 0, 0);
        if (isUnwell) pen.font = `400 ${this.nameSize}px system-ui, sans-serif`;
    }

    shorten(text, room) {
        const {pen} = this.layers.nodes;
        if (pen.measureText(text).width <= room) return text;
        let length = text.length;
        while (length > 1 && pen.measureText(`${text.slice(0, length)}…`).width > room) length -= 1;
        return `${text.slice(0, length)}…`;
    }

    /** The same of a name, measured once. */
    shortName(name, room) {
        if (!this.shortened.has(name)) this.shortened.set(name, this.shorten(name, room));
        return this.shortened.get(name);
    }

    // What goes from one node to another

    /** Three points: it bends round the middle, where words stand. */
    curve(from, to) {
        const inner = this.radius * 0.66;
        let turn = (to - from) % TAU;
        if (turn > TAU / 2) turn -= TAU;
        if (turn < -TAU / 2) turn += TAU;
        const reach = inner * (0.45 + 0.6 * Math.abs(turn) / (TAU / 2)), middle = from + turn / 2;
        return [[from, inner], [middle, reach], [to, inner]].map(([at, distance]) => [Math.cos(at) * distance, Math.sin(at) * distance]);
    }

    middleOf(name) {
        const arc = this.arcs.get(name);
        return arc ? (arc.begin + arc.end) / 2 : null;
    }

    drawSpark(pen, {from, to, places}, time) {
        const [one, other] = [this.arcs.get(from), this.arcs.get(to)];
        if (time <= 0 || time >= 1 || !one || !other) return;
        const [a, b, c] = this.curve(one.begin + (one.end - one.begin) * places[0], other.begin + (other.end - other.begin) * places[1]);
        const t = time * time * (3 - 2 * time), [x, y] = [0, 1].map(i => (1 - t) ** 2 * a[i] + 2 * t * (1 - t) * b[i] + t * t * c[i]);
        pen.globalAlpha = Math.min(1, 5 * time, 5 * (1 - time));
        pen.fillStyle = colors.css(t < 0.4 ? from : to);
        pen.beginPath();
        pen.arc(x, y, this.radius * 0.011 + 1, 0, TAU);
        pen.fill();
    }

    drawWay(pen, {slot, entry, members}) {
        const {radius} = this, [leader, ...copies] = members.map(name => this.middleOf(name));
        pen.globalAlpha = 1;
        const place = angle((slot + 0.5) / SLOTS);
        pen.strokeStyle = colors.theme.ink;
        pen.lineWidth = 2;
        pen.beginPath();
        pen.moveTo(Math.cos(place) * radius * 0.66, Math.sin(place) * radius * 0.66);
        pen.lineTo(Math.cos(place) * radius * 0.81, Math.sin(place) * radius * 0.81);
        pen.stroke();
        if (leader == null) return;
        pen.lineWidth = 1.5;
        pen.setLineDash([2, 5]);
        for (const copy of copies) if (copy != null) this.drawCurve(pen, leader, copy, colors.css(members[0]));
        pen.setLineDash([]);
        pen.lineWidth = 3;
        if (entry !== members[0] && this.middleOf(entry) != null) this.drawCurve(pen, this.middleOf(entry), leader, colors.theme.ink);
        pen.fillStyle = colors.css(members[0]);
        pen.beginPath();
        pen.arc(Math.cos(leader) * radius * 0.66, Math.sin(leader) * radius * 0.66, 6, 0, TAU);
        pen.fill();
    }

    drawCurve(pen, from, to, color) {
        const [a, b, c] = this.curve(from, to);
        pen.strokeStyle = color;
        pen.beginPath();
        pen.moveTo(...a);
        pen.quadraticCurveTo(...b, ...c);
        pen.stroke();
    }
}
