/* A color for each node, far from those beside it, and the colors of the theme for what is drawn. */

/** Lightness, chroma and hue of the first ones; later ones are between them. */
const TINTS = [
    [0.61, 0.145, 256], [0.74, 0.145, 72], [0.66, 0.112, 180], [0.64, 0.175, 355],
    [0.57, 0.150, 294], [0.68, 0.140, 140], [0.70, 0.140, 42], [0.74, 0.095, 226],
];

const colors = {
    isDark: false,
    numbers: new Map(),
    /** By node, in the present theme. */
    known: new Map(),
    /** The same as CSS strings, which the ring needs in each frame. */
    strings: new Map(),
    theme: {},

    /** Reads the theme anew. */
    refresh() {
        const probe = make('i');
        document.body.append(probe);
        for (const name of ['ink', 'muted', 'line', 'paper', 'bad', 'busy']) {
            probe.style.color = `var(--${name})`;
            this.theme[name] = getComputedStyle(probe).color;
        }
        probe.remove();
        const chosen = document.documentElement.style.colorScheme;
        this.known.clear();
        this.strings.clear();
        this.isDark = chosen ? chosen === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
    },

    /** Red, green and blue. A node keeps its color while the page is open. */
    of(node) {
        if (!this.known.has(node)) this.known.set(node, this.make(node));
        return this.known.get(node);
    },

    make(node) {
        if (!this.numbers.has(node)) this.numbers.set(node, this.numbers.size);
        const number = this.numbers.get(node), round = Math.floor(number / TINTS.length);
        const [light, chroma, hue] = TINTS[number % TINTS.length];
        return fromOKLCH(light + (this.isDark ? 0.06 : 0) + [0, 0.07, -0.07][round % 3], chroma, hue + round * 19);
    },

    css(node) {
        if (!this.strings.has(node)) this.strings.set(node, `rgb(${this.of(node).join(' ')})`);
        return this.strings.get(node);
    },
};

/** Colors of equal lightness look equally light: https://bottosson.github.io/posts/oklab/ */
function fromOKLCH(lightness, chroma, hue) {
    const a = chroma * Math.cos(hue * Math.PI / 180), b = chroma * Math.sin(hue * Math.PI / 180);
    const l = (lightness + 0.3963377774 * a + 0.2158037573 * b) ** 3;
    const m = (lightness - 0.1055613458 * a - 0.0638541728 * b) ** 3;
    const s = (lightness - 0.0894841775 * a - 1.291485548 * b) ** 3;
    return [
        4.0767416621 * l - 3.3077115913 * m + 0.2309699292 * s,
        -1.2684380046 * l + 2.6097574011 * m - 0.3413193965 * s,
        -0.0041960863 * l - 0.7034186147 * m + 1.707614701 * s,
    ].map(part => {
        const light = Math.min(1, Math.max(0, part));
        return Math.round(255 * (light <= 0.0031308 ? 12.92 * light : 1.055 * light ** (1 / 2.4) - 0.055));
    });
}
