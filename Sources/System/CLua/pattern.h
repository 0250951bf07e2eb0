// Lua's patterns. Lua's own matcher cannot be interrupted, takes exponential time for some, and recurses without a bound.
#pragma once

#include "internal.h"

typedef struct {
    lua_State *L;
    torc_lua *lua;
    const char *start, *end; // of the subject, which has a zero after it
    int capture_count;
    uint32_t open_captures; // a bit for each
    struct {
        const char *start, *end; // no end: it captures a position
    } captures[LUA_MAXCAPTURES];
} clua_matcher;

// Tries `*from` and, unless anchored, each later place. Returns the end of the match, and its start in `*from`; or NULL.
// As in Lua 5.1 a pattern ends at its first zero, and what is malformed is an error only once it is reached.
const char *clua_search(clua_matcher *matcher, const char **from, const char *pattern, bool is_anchored);
