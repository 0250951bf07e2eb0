#include "board.h"

/* C has this since 2023; clang knows it in all its modes. */
#pragma clang diagnostic ignored "-Wc23-extensions"

/* In this order; all scripts are one module, so each may use what the others declare. Tests/Clients/stage.py reads these lines too. */
static const unsigned char page[] = {
#embed "page/head.html" suffix(,)
#embed "page/style.css" suffix(,)
#embed "page/body.html" suffix(,)
#embed "page/words.js" suffix(,)
#embed "page/state.js" suffix(,)
#embed "page/login.js" suffix(,)
#embed "page/verdict.js" suffix(,)
#embed "page/colors.js" suffix(,)
#embed "page/layer.js" suffix(,)
#embed "page/band.js" suffix(,)
#embed "page/ring.js" suffix(,)
#embed "page/timeline.js" suffix(,)
#embed "page/charts.js" suffix(,)
#embed "page/reports.js" suffix(,)
#embed "page/nodes.js" suffix(,)
#embed "page/databases.js" suffix(,)
#embed "page/key.js" suffix(,)
#embed "page/stream.js" suffix(,)
#embed "page/main.js" suffix(,)
#embed "page/end.html" suffix(,)
};

const unsigned char *torc_board_page(size_t *bytes) {
    *bytes = sizeof page;
    return page;
}
