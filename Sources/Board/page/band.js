/* The inner ring: the slots in their order, each in the color of its leader. */

/** A coarse band has this many cells, each in the color of its middle slot. */
const CELLS = 400;
const CELL_SLOTS = Uint16Array.from({length: CELLS}, (_, cell) => Math.floor((cell + 0.5) / CELLS * SLOTS));
const BLEND_MS = 250;

/** Two views of the same colors: a word to copy or compare one, and its bytes red, green, blue and opacity to blend it. */
function colorViews(bytes) { return {bytes, words: new Uint32Array(bytes.buffer)}; }

/** The slots, in a band of pixels of which each knows its slot: so 16,384 of them change color within a frame. */
class Band {
    constructor(layer) {
        this.layer = layer;
        /** The color of each slot: what it had, has, and is to have, from when on. `now` lags for slots that are not shown. */
        [this.old, this.now, this.next] = [0, 1, 2].map(() => colorViews(new Uint8ClampedArray(4 * SLOTS)));
        this.begin = new Float64Array(SLOTS);
        /** When the last blend ends. */
        this.end = 0;
        this.isDone = true;
    }

    fit(inner, outer, scale) {
        const [least, most] = [inner * scale, outer * scale], size = 2 * Math.ceil(most + 1), pixels = [], slots = [], cells = [], covers = [];
        for (let y = 0; y < size; y += 1) {
            for (let x = 0; x < size; x += 1) {
                const [right, down] = [x + 0.5 - size / 2, y + 0.5 - size / 2], distance = Math.hypot(right, down);
                const cover = Math.min(1, distance - least + 0.5, most - distance + 0.5);
                if (cover <= 0) continue;
                const turn = (Math.atan2(down, right) + TAU / 4 + TAU) % TAU, part = (turn - OPENING) / (TAU - 2 * OPENING);
                if (part < 0 || part >= 1) continue;
                pixels.push(y * size + x);
                slots.push(Math.floor(part * SLOTS));
                cells.push(CELL_SLOTS[Math.floor(part * CELLS)]);
                covers.push(cover);
            }
        }
        Object.assign(this, {pixels: new Uint32Array(pixels), slots: new Uint16Array(slots), cells: new Uint16Array(cells), covers: new Float32Array(covers)});
        this.image = this.layer.pen.createImageData(size, size);
        this.isDone = false;
    }

    /** - tints: of the leaders' places. */
    set(leaders, tints, patience) {
        const time = performance.now(), {old, now, next, begin} = this;
        // The first is for slots without a leader, whose index is -1.
        const palette = colorViews(new Uint8ClampedArray([[128, 128, 128, 50], ...tints].flat())).words;
        for (let slot = 0; slot < SLOTS; slot += 1) {
            const tint = palette[leaders[slot] + 1] ?? palette[0];
            if (next.words[slot] === tint) continue;
            this.blend(slot, time);
            old.words[slot] = now.words[slot];
            next.words[slot] = tint;
            // Not all at once, and not in their order: each goes by itself.
            begin[slot] = time + (slot * 7919 % 97) / 97 * patience;
            this.end = Math.max(this.end, begin[slot] + BLEND_MS);
            this.isDone = false;
        }
    }

    /** Brings the slot's color in `now` up to date. */
    blend(slot, time) {
        const {old, now, next} = this, progress = (time - this.begin[slot]) / BLEND_MS;
        if (progress <= 0 || now.words[slot] === next.words[slot]) return;
        if (progress >= 1) { now.words[slot] = next.words[slot]; return; }
        for (let at = 4 * slot; at < 4 * slot + 4; at += 1) now.bytes[at] = old.bytes[at] + (next.bytes[at] - old.bytes[at]) * progress;
    }

    /** Whether something still changes. */
    paint(time) {
        if (this.isDone || !this.image) return false;
        this.isDone = time >= this.end || stillness.matches;
        if (this.isDone) this.now.words.set(this.next.words);
        else if (this.isCoarse) for (const slot of CELL_SLOTS) this.blend(slot, time);
        else for (let slot = 0; slot < SLOTS; slot += 1) this.blend(slot, time);
        this.draw();
        return !this.isDone;
    }

    draw() {
        const {pixels, covers, image} = this, slots = this.isCoarse ? this.cells : this.slots;
        const {bytes, words} = colorViews(image.data), shown = this.now.words;
        for (let index = 0; index < pixels.length; index += 1) {
            words[pixels[index]] = shown[slots[index]];
            if (covers[index] < 1) bytes[4 * pixels[index] + 3] *= covers[index];
        }
        const {canvas, pen} = this.layer;
        pen.putImageData(image, Math.floor((canvas.width - image.width) / 2), Math.floor((canvas.height - image.height) / 2));
    }
}
