// The reply of a command, as a value of Lua.
#include <stdlib.h>

#include "internal.h"

typedef struct {
    torc_lua *lua;
    lua_State *L;
    const char *at, *end;
} reader;

static void push_next(reader *from, int depth);

static void require(reader *from, bool condition) {
    if (!condition) luaL_error(from->L, "the reply of the command cannot be read");
}

// Makes {name = value} of the value on top.
static void tag(lua_State *L, const char *name) {
    lua_createtable(L, 0, 1);
    lua_insert(L, -2);
    lua_setfield(L, -2, name);
}

// Pushes {err = line}. A single word is no code, and gets one.
void clua_push_error(lua_State *L, const char *line, size_t count) {
    const char *space = memchr(line, ' ', count), *text = space ? space + 1 : line, *end = line + count;
    if (space) lua_pushlstring(L, line, (size_t)(text - line));
    else lua_pushliteral(L, "ERR ");
    while (text < end && (*text == '\r' || *text == '\n')) text++;
    while (text < end && (end[-1] == '\r' || end[-1] == '\n')) end--;
    lua_pushlstring(L, text, (size_t)(end - text));
    lua_concat(L, 2);
    tag(L, "err");
}

static int64_t integer(const char *line) {
    bool is_negative = *line == '-';
    uint64_t number = 0;
    for (line += is_negative; *line != '\r'; line++) number = number * 10 + (uint64_t)(*line - '0');
    return (int64_t)(is_negative ? -number : number);
}

static void push_string(reader *from, char kind, int64_t count) {
    lua_State *L = from->L;
    const char *bytes = from->at;
    require(from, count <= from->end - bytes - 2 && (kind == '$' || count >= 4));
    from->at += count + 2;
    if (kind == '$') {
        lua_pushlstring(L, bytes, (size_t)count);
        return;
    }
    lua_pushlstring(L, bytes + 4, (size_t)count - 4);
    tag(L, "string");
    lua_pushlstring(L, bytes, 3);
    lua_setfield(L, -2, "format");
    tag(L, "verbatim_string");
}

static void push_collection(reader *from, char kind, int64_t count, int depth) {
    lua_State *L = from->L;
    require(from, count <= from->end - from->at && depth < CLUA_DEPTH_MAX && lua_checkstack(L, 6));
    lua_createtable(L, kind == '*' ? (int)count : 0, 0);
    for (int i = 1; i <= count; i++) {
        clua_spend(from->lua, CLUA_STEPS_OF_VALUE);
        push_next(from, depth + 1);
        if (kind == '%') push_next(from, depth + 1);
        if (kind == '~') lua_pushboolean(L, true);
        if (kind == '*') lua_rawseti(L, -2, i);
        else lua_rawset(L, -3);
    }
    if (kind != '*') tag(L, kind == '%' ? "map" : "set");
}

static void push_next(reader *from, int depth) {
    lua_State *L = from->L;
    const char *end = memchr(from->at, '\r', (size_t)(from->end - from->at)), *line = from->at + 1;
    require(from, end && end >= line && from->end - end >= 2);
    char kind = *from->at;
    from->at = end + 2;
    switch (kind) {
    case ':': lua_pushnumber(L, (double)integer(line)); break;
    case '_': lua_pushnil(L); break;
    case '#': lua_pushboolean(L, *line == 't'); break;
    case '+':
    case '(':
        lua_pushlstring(L, line, (size_t)(end - line));
        tag(L, kind == '+' ? "ok" : "big_number");
        break;
    case ',':
        lua_pushnumber(L, end > line ? strtod(line, NULL) : 0);
        tag(L, "double");
        break;
    case '-':
        clua_push_error(L, line, (size_t)(end - line));
        // It means nothing here, but scripts see it in Redis.
        lua_pushboolean(L, true);
        lua_setfield(L, -2, "ignore_error_stats_update");
        break;
    case '$':
    case '=':
    case '*':
    case '%':
    case '~': {
        int64_t count = integer(line);
        if (count < 0) lua_pushboolean(L, false);
        else if (kind == '$' || kind == '=') push_string(from, kind, count);
        else push_collection(from, kind, count, depth);
        break;
    }
    default: require(from, false);
    }
}

void clua_push_reply(lua_State *L, torc_lua_bytes reply) {
    const char *start = (const char *)reply.start;
    push_next(&(reader){clua_of(L), L, start, start + reply.count}, 0);
}
