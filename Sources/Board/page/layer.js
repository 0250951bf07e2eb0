/* The ring is a stack of canvases of one size. A frame redraws only those that changed, and the browser keeps the pixels of the rest. */

class Layer {
    /** Adds a layer directly above `canvas`. The pointer and screen readers ignore it. */
    static above(canvas) {
        const added = make('canvas', {className: 'layer', ariaHidden: 'true'});
        canvas.after(added);
        return new Layer(added);
    }

    constructor(canvas) {
        this.canvas = canvas;
        this.pen = canvas.getContext('2d');
        /** True if the pixels are out of date. */
        this.isStale = true;
    }

    /** Resizes the canvas, which clears it. `scale` is the number of device pixels per CSS pixel. */
    fit(width, height, scale) {
        const {canvas} = this;
        canvas.width = Math.round(width * scale);
        canvas.height = Math.round(height * scale);
        Object.assign(this, {width, height, scale, isStale: true});
    }

    /** If the layer is stale, clears it and calls `draw` with its pen, which counts CSS pixels from the center. */
    refresh(draw) {
        if (!this.isStale) return;
        const {pen, width, height} = this;
        this.setOrigin(0, 0, 0);
        pen.clearRect(-width, -height, 2 * width, 2 * height);
        pen.globalAlpha = 1;
        draw(pen);
        this.isStale = false;
    }

    /** Puts the pen's origin at (x, y) from the center, rotated by `turn` radians. Cheaper than `save` and `restore`. */
    setOrigin(x, y, turn) {
        const {canvas, pen, scale} = this, cos = Math.cos(turn) * scale, sin = Math.sin(turn) * scale;
        pen.setTransform(cos, sin, -sin, cos, canvas.width / 2 + x * scale, canvas.height / 2 + y * scale);
    }
}
